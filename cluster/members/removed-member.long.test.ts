// The panic of etcd #21966 is tolerated only in a member that was removed, and only in a release that has the bug.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {BLACK_BOX} from '../../history/engine.ts';
import {runCase} from '../../library/run/simulate.ts';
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
