// `etcdsim check` with several inputs: one that cannot be used hides no result of the others.
import {mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, afterEach, expect, test, vi} from 'vitest';
import {checkCommand} from './check-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-check-'));
afterAll(() => rmSync(folder, {recursive: true}));
afterEach(() => vi.restoreAllMocks());

const readOf = (value: string): string =>
  ['0\t:invoke\t:read\tnil', `0\t:ok\t:read\t${value}`].map((line) => `INFO  jepsen.util - ${line}\n`).join('');

mkdirSync(join(folder, 'all'));
const FILES = {'bad.log': readOf('3'), 'empty.log': '', 'server-1.log': readOf('nil')};
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, 'all', name), text);
symlinkSync('loop', join(folder, 'loop'));

function check(names: readonly string[], json = false) {
  const [out, errors] = [vi.spyOn(console, 'log'), vi.spyOn(console, 'error')];
  for (const spy of [out, errors]) spy.mockImplementation(() => undefined);
  const paths = names.map((name) => join(folder, name));
  const code = checkCommand(paths, {format: 'auto', json});
  return {code, out: out.mock.calls.join('\n'), errorCount: errors.mock.calls.length};
}

test.each([
  [['all/bad.log', 'all/empty.log', 'all/server-1.log'], 1, ['violation', 'ok']],
  [['all'], 1, ['violation', 'ok']],
  [['nothing', 'all/server-1.log'], 2, ['ok']],
  [['loop', 'all/server-1.log'], 2, ['ok']],
])('%j', (names, expected, verdicts) => {
  const {code, out, errorCount} = check(names);
  expect([code, out.match(/(?<=log: )\w+/g), errorCount]).toEqual([expected, verdicts, 1]);
});

test('--json has the results of the usable inputs', () => {
  expect(JSON.parse(check(['all'], true).out)).toMatchObject([{verdict: 'violation'}, {verdict: 'ok'}]);
});

test('a store of Jepsen gives one result for each test, from its most exact file', () => {
  const edn = '{:process 0, :type :invoke, :f :read}\r\n{:process 0, :type :ok, :f :read, :value nil}';
  const files = {
    '1/history.edn': Buffer.from(`\ufeff${edn}`, 'utf16le'),
    '1/history.txt': readOf('3'),
    '1/results.edn': '{:valid? true}',
    '2/jepsen.log': readOf('3'),
  };
  for (const name of ['1', '2']) mkdirSync(join(folder, 'store/etcd', name), {recursive: true});
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, 'store/etcd', name), text);
  symlinkSync('etcd/2', join(folder, 'store/latest'));
  const {out, errorCount} = check(['store', 'store/etcd/1']);
  expect([out.match(/\d\/[\w.]+: \w+/g), errorCount]).toEqual([
    ['1/history.edn: ok', '2/jepsen.log: violation', '1/history.edn: ok'],
    0,
  ]);
});
