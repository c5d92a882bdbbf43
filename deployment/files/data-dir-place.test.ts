// What users name in place of a data directory: each command says what it is and what to use, and accepts what it can work with.
import {mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {dirname, join} from 'node:path';
import {gunzipSync} from 'node:zlib';
import {afterAll, expect, test, vi} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import {dataDirImportCommand} from '../../cli/data-dir/data-dir-import.ts';
import {dataDirInspectCommand} from '../../cli/data-dir/data-dir-inspect.ts';
import {realFiles} from '../../server-core/datadir/testing/files.ts';
import {readUserInputs} from '../data/user-inputs.ts';

const REAL = realFiles(
  (name) =>
    new Uint8Array(gunzipSync(readFileSync(new URL(`../../server-core/datadir/testdata/${name}.gz`, import.meta.url)))),
);
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-place-'));
afterAll(() => rmSync(folder, {recursive: true}));

const put = (name: string, bytes: Uint8Array): void => {
  mkdirSync(dirname(join(folder, name)), {recursive: true});
  writeFileSync(join(folder, name), bytes);
};

for (const [path, bytes] of REAL.dataDir('3.5.16', 'm0')) put(path, bytes);
put('backup.db', REAL.snapshot('3.5.16'));
put('etcd.yaml', Buffer.from('apiVersion: v1\nkind: Pod\n'));
put('no-log/member/snap/db', REAL.snapshot('3.5.16').subarray(0, -32));
put('mysql/ibdata1', new Uint8Array(10));
for (const name of ['empty', 'm0/lost+found', 'new/member/snap']) mkdirSync(join(folder, name), {recursive: true});

/** The message without the folder; 'ok' if the path was accepted. */
async function messageOf(act: () => unknown): Promise<string> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  try {
    await act();
    return 'ok';
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.message.replaceAll(`${folder}/`, '').replaceAll(folder, '.');
  } finally {
    log.mockRestore();
  }
}

const USUAL = 'use the folder that a member has as --data-dir: it contains member/';
const NO_HASH = 'offset 24576: snapshot missing hash: a database taken from a data directory needs --skip-hash-check';

test.each([
  ['m0/member', 'ok', 'ok', 'ok'],
  ['m0/member/snap/db', 'ok', `m0/member/snap/db: ${NO_HASH}`, 'a database without the log of the member; use m0'],
  ['m0/member/wal', 'ok', 'WAL, without the database of the member; use m0'],
  ['backup.db', 'ok', 'ok', 'a snapshot file, not a data directory; use --snapshot backup.db'],
  ['etcd.yaml', 'a text file, not data of etcd; `etcdsim upgrade` takes a manifest or a configuration with --config'],
  [
    'no-log',
    'its log is not in member/wal. If the member runs with --wal-dir, give a copy of that folder with --wal-dir',
  ],
  ['empty', `the folder is empty; ${USUAL}`],
  ['m0/lost+found', 'the folder is empty; use m0'],
  ['new', `a data directory without files of etcd; ${USUAL}`],
  ['mysql', `not a data directory of etcd; ${USUAL}`],
  ['.', 'not a data directory of etcd; it contains the data directories m0, new and no-log'],
])('%s', async (name, inspect, imported = inspect, upgrade = imported) => {
  const path = join(folder, name);
  const shown = [
    await messageOf(() => dataDirInspectCommand(path, {})),
    await messageOf(() => dataDirImportCommand([path], {seed: '1'})),
    await messageOf(() => readUserInputs({dataDirs: [path]}, undefined, ['3.6.14'])),
  ];
  for (const [i, expected] of [inspect, imported, upgrade].entries()) {
    const isWhole = expected === 'ok' || expected.startsWith(name);
    expect(shown[i]).toContain(isWhole ? expected : `${name}: ${expected}`);
  }
});
