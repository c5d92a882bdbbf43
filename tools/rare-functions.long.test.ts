// The tables of rare functions are not measured with a set-up that would leave them incomplete.
import {spawnSync} from 'node:child_process';
import {copyFileSync, mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';

const FOLDER = findRealBinaries().get('3.5.16');

test.runIf(FOLDER !== undefined).for([
  ['seeds', "the seeds need etcd's Go client"],
  ['scenarios', 'needs etcdutl'],
])('a binary that is alone in its folder gives no table of %s', ([table, message], {onTestFinished}) => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-rare-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  copyFileSync(join(FOLDER, 'etcd'), join(folder, 'etcd'));
  const tool = join(import.meta.dirname, 'rare-functions.ts');
  // The limit ends a measurement that has begun, before it writes the table.
  const options = {encoding: 'utf8', timeout: 120_000} as const;
  const {status, stdout, stderr} = spawnSync(process.execPath, [tool, join(folder, 'etcd'), table], options);
  expect({status, stdout, stderr}).toEqual({status: 2, stdout: '', stderr: expect.stringContaining(message)});
});
