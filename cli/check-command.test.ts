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
