// The panic of etcd #21966 is tolerated only in a member that was removed, and only in a release that has the bug.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {BLACK_BOX, MODEL} from '../../../history/engine.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {RealCluster} from '../../engines/real/real-cluster.ts';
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

const REMOVALS = [
  ['the operator', (member) => member.remove()],
  [
    'a client',
    async ({name}, client) =>
      client.memberRemove({id: (await client.memberList()).members.find((one) => one.name === name).id}),
  ],
];

const removing =
  (remove, asks: boolean) =>
  async ({cluster}) => {
    await cluster.sleep('6s');
    const [member] = await cluster.followers();
    await member.client.status();
    const removal = remove(member, (await cluster.leader()).client);
    for (let count = 0; asks && count < 10; count++) {
      await member.client
        .with({timeout: '100ms'})
        .status()
        .catch(() => undefined);
      await cluster.sleep('100ms');
    }
    await removal;
    await cluster.sleep('2s');
  };

const TOLERATED = {kind: 'excuse', name: 'panic-after-removal', bugs: ['#21966']};

test.each(REMOVALS)('etcdsim does not ask a member for its status after %s has removed it', async (_who, remove) => {
  const run = await runCase({release: '3.5.16', engine: BLACK_BOX, exemptions: false}, removing(remove, false));
  expect([run.failure, run.findings]).toEqual([undefined, []]);
});

test.each(REMOVALS.flatMap(([who, remove]) => [MODEL, BLACK_BOX].map((engine) => [who, engine.view, remove, engine])))(
  'a member that %s has removed may panic, unless that exemption is off (%s)',
  async (_who, _view, remove, engine) => {
    const run = await runCase({release: '3.5.16', engine}, removing(remove, true));
    expect([run.failure, run.findings]).toEqual([undefined, []]);
    expect(run.leftOut).toContainEqual(TOLERATED);
    const exemptions = {'panic-after-removal': false};
    const strict = await runCase({release: '3.5.16', engine, exemptions}, removing(remove, true));
    expect(strict.findings[0]).toMatchObject({
      rule: 'member-exited',
      error: expect.stringContaining(REMOVED_DURING_STATUS),
    });
    expect(strict.leftOut).not.toContainEqual(TOLERATED);
  },
);

test('an exemption that does not exist is a mistake in the case', async () => {
  const run = runCase({exemptions: {'panic-after-remove': false}}, async () => undefined);
  await expect(run).rejects.toThrow(/there is no exemption.*panic-after-removal/);
});
