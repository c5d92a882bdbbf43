// A computer with little room for the files of real members.
import {mkdtempSync, rmSync, statfsSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test, vi} from 'vitest';
import type {MemberEnd} from '../../port.ts';
import {RealCluster} from './real-cluster.ts';
import {temporaryRoot} from './temporary-root.ts';

vi.mock('node:fs', {spy: true});

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-test-'));
afterAll(() => rmSync(folder, {recursive: true}));

test.runIf(process.platform === 'linux').each([
  [64, tmpdir()],
  [8_192, '/dev/shm'],
])('with %i MB in /dev/shm, members keep their files in %s', (megabytes, root) => {
  vi.mocked(statfsSync).mockReturnValueOnce({bavail: megabytes, bsize: 2 ** 20});
  expect(temporaryRoot()).toBe(root);
});

test('a full disk is no failure of etcd', async () => {
  const path = join(folder, 'etcd');
  const version = 'if [ "$1" = --version ]; then echo "etcd Version: 3.5.9"; exit 0; fi';
  writeFileSync(path, `#!/bin/sh\n${version}\necho "panic: no space left on device"; exit 2\n`, {mode: 0o755});
  const cluster = await RealCluster.open({'3.5.9': path}, {seed: 1});
  try {
    const ended = new Promise<MemberEnd>((resolve) => cluster.onMemberEnd((_, end) => resolve(end)));
    const initialCluster = [{name: 'm1', peerUrl: cluster.urls('m1').peerUrl}];
    cluster.start('m1', {release: '3.5.9', flags: {}, initialCluster, initialClusterState: 'new'});
    expect(await ended).toMatchObject({cause: 'tester', finding: {rule: 'no-room-for-member', kind: 'error'}});
  } finally {
    cluster.close();
  }
});
