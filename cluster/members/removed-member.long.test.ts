// Exits of members that join or leave. The panic of etcd #21966 is tolerated only in a member that was removed, and only in a release that has the bug.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {BLACK_BOX, onBuilds} from '../../history/engine.ts';
import {runCase} from '../../library/run/simulate.ts';
import {passUntil} from '../../scenarios/testing/plans.ts';
import {findBuilds} from '../binary/find-builds.ts';
import {RealCluster} from '../real/real-cluster.ts';
import {isPanicOfRemovedMember, REMOVED_DURING_STATUS} from './process-failure.ts';

test.each([
  ['3.3.25', false],
  ['3.4.23', true],
  ['3.5.16', true],
  ['3.6.14', true],
])('%s has the bug: %s', (release, hasBug) => {
  const end = {how: 'panic', message: `${REMOVED_DURING_STATUS} 8e9e05c52164694d in cluster`, hadStarted: true};
  expect(isPanicOfRemovedMember(release, end)).toBe(hasBug);
});

test('a real member that panics like this without being removed is a finding', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-test-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const version = 'if [ "$1" = --version ]; then echo "etcd Version: 3.5.9"; exit 0; fi';
  const path = join(folder, 'etcd');
  writeFileSync(path, `#!/bin/sh\n${version}\necho "panic: ${REMOVED_DURING_STATUS}" >&2; exit 2\n`, {mode: 0o755});
  const port = await RealCluster.open({'3.5.9': path}, {seed: 1});
  onTestFinished(() => port.close());
  const ended = new Promise((resolve) => port.onMemberEnd((_member, end) => resolve(end)));
  port.start('m1', {
    release: '3.5.9',
    flags: {},
    initialCluster: [],
    initialClusterState: 'new',
    forceNewCluster: false,
  });
  expect(await ended).toMatchObject({how: 'panic', finding: {rule: 'member-exited', kind: 'violation'}});
});

test.each([
  ['the operator', (member) => member.remove()],
  [
    'a client',
    async ({name}, client) =>
      client.memberRemove({id: (await client.memberList()).members.find((one) => one.name === name).id}),
  ],
])('a member that %s has removed may panic at our own request for its status', async (_who, remove) => {
  const run = await runCase({release: '3.5.16', engine: BLACK_BOX}, async ({cluster, client}) => {
    await cluster.sleep('6s');
    await remove(cluster.members[2], client);
    await cluster.sleep('2s');
  });
  expect([run.failure, run.findings]).toEqual([undefined, []]);
  expect(run.leftOut).toContainEqual({kind: 'excuse', name: 'panic-after-removal', bugs: ['#21966']});
});

const current = findCurrentBinaries().get('3.7.5');
const START = {kind: 'start', member: 'm2'};
const wait = (us) => ({kind: 'wait', us});

test.runIf(current).each([
  [
    'is removed before it is ready',
    [START, wait(9_000), {kind: 'remove', member: 'm2'}, wait(1_500_000)],
    'server is stopping',
  ],
  [
    'finds no peer, and verifies a WAL that it lacks',
    [{kind: 'kill', member: 'm1'}, START, wait(100_000), {...START, member: 'm1'}],
    'readWALNames',
  ],
])('a new member may exit if it %s', (_, steps, words) => {
  const plan = {
    cluster: {memberCount: 1, release: '3.7.5', binaryFlags: {ETCD_VERIFY: 'all'}},
    traffic: {clientCount: 1, operationsPerSecond: 1},
    safetyUs: 1_000_000,
    steps: [{kind: 'wait-healthy'}, {kind: 'add', member: 'm2', release: '3.7.5', learner: true}, ...steps],
  };
  const engine = onBuilds(findBuilds([{path: current, place: current}]));
  passUntil(plan, ({timeline}) => timeline.some(({lastWords}) => lastWords?.includes(words)), engine);
});
