// Every JSON output still has the fields in released.txt. With real binaries, also those of the
// commands that need them.
import {spawnSync} from 'node:child_process';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries, realEtcdFolder} from '../../base/testing/outside.ts';

const binaries = findRealBinaries();
const real = binaries.has('3.4.23') && binaries.has('3.5.16') ? ['--etcd', realEtcdFolder()] : [];

test('no field that a release printed was removed or has another type', {timeout: 600_000}, () => {
  const main = join(import.meta.dirname, 'main.ts');
  const {status, stdout, stderr} = spawnSync(process.execPath, [main, ...real], {encoding: 'utf8'});
  expect(stdout).toBe('');
  expect(status, stderr).toBe(0);
});
