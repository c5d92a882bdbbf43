// Each of Jepsen's files gives the same verdict for the same history, and no operation is lost on the way.
import {describe, expect, test} from 'vitest';
import {checkHistory} from './check-history.ts';

/** process | type | f | value | error */
const rows = (text: string) =>
  text
    .trim()
    .split('\n')
    .map((row) => row.split('|').map((cell) => cell.trim()));
const columns = (row: string[]) => row.join('\t');
const map = ([process, type, f, value, error]: string[], index: number) =>
  `{:index ${index}, :time ${index}000, :type ${type}, :process ${process}, :f ${f}, :value ${value}${error ? `, :error ${error}` : ''}}`;
const TIME = '2025-03-04 10:11:12,130';

const FILES: Record<string, (rows: string[][]) => string[]> = {
  'history.edn': (all) => all.map(map),
  'history.edn with tags': (all) => all.map((row, i) => `#jepsen.history.Op${map(row, i)}`),
  'one indented vector': (all) => [
    '; a comment',
    '[',
    ...all.map((row, i) => map(row, i).replaceAll(', :', ',\n  :')),
    ']',
  ],
  'history.txt': (all) => all.map(columns),
  'history.txt with spaces and blank lines': (all) => all.map((row) => `\n${row.join('   ')} `),
  'jepsen.log': (all) => [
    `${TIME}{GMT}\tINFO\t[main] jepsen.core: Running test:\n{:concurrency 2\n :name "etcd"}`,
    ...all.map((row) => `${TIME}{GMT}\tINFO\t[jepsen worker ${row[0]}] jepsen.print: ${columns(row)}`),
    `${TIME}{GMT}\tWARN\t[main] jepsen.db: failed\njava.io.IOException: closed\n\tat a.b(c.clj:3)`,
  ],
  'the console without times': (all) =>
    all.map((row) => `INFO\t[jepsen worker ${row[0]}] jepsen.print: ${columns(row)}`),
  'the console': (all) => [
    '$ lein run test',
    ...all.map((row) => `\x1b[34mINFO\x1b[0m [${TIME}] jepsen worker ${row[0]} - jepsen.util ${columns(row)}`),
    `INFO [${TIME}] jepsen test runner - jepsen.core {:valid? true}\n\nEverything looks good!`,
  ],
};

const KEYS = `
  0 | :invoke | :write | [1 3]
  0 | :ok | :write | [1 3]
  :nemesis | :info | :start | [:isolated {"n1" #{"n2"}}]
  1 | :invoke | :read | [2 nil]
  1 | :ok | :read | [2 nil]
  1 | :invoke | :cas | [1 [3 4]]
  1 | :fail | :cas | [1 [3 4]] | [:unavailable "no leader ]"]
  1 | :invoke | :read | [1 nil]
  1 | :info | :read | [1 nil] | :timeout
  2 | :invoke | :write | [2 5]
  2 | :info | :write | [2 5] | :timeout
  0 | :invoke | :read | [2 nil]
  0 | :ok | :read | [2 5]
  0 | :invoke | :read | [1 nil]
  0 | :ok | :read | [1 3]`;

const VERSIONS = `
  0 | :invoke | :read | [7 [nil nil]]
  0 | :ok | :read | [7 [nil nil]]
  0 | :invoke | :write | [7 [nil 3]]
  0 | :ok | :write | [7 [1 3]]
  0 | :invoke | :cas | [7 [nil [3 3]]]
  0 | :ok | :cas | [7 [2 [3 3]]]
  0 | :invoke | :cas | [7 [nil [1 2]]]
  0 | :fail | :cas | [7 [nil [1 2]]] | :did-not-succeed
  1 | :invoke | :write | [7 [nil 3]]
  1 | :info | :write | [7 [nil 3]] | [:timeout nil]
  0 | :invoke | :read | [7 [nil nil]]
  0 | :ok | :read | [7 [3 3]]`;

describe.each(Object.entries(FILES))('%s', (_name, write) => {
  const check = (history: string) => checkHistory(`${write(rows(history)).join('\n')}\n`, {place: 'f'});

  test('independent keys; what is not used is counted', () => {
    expect(check(KEYS)).toMatchObject({
      verdict: 'ok',
      operationCount: 5,
      notes: [expect.stringContaining('failed operations: 1, reads without a response: 1, lines of the nemesis: 1')],
    });
    // The cas that failed with an error had no effect.
    expect(check(KEYS.replace(/3]$/, '4]')).findings).toMatchObject([{kind: 'violation', key: '1'}]);
  });

  test('versions show a stale read of an equal value, with and without keys', () => {
    for (const history of [VERSIONS, VERSIONS.replace(/\[7 (\[.*?\]+)\]/g, '$1')]) {
      expect(check(history)).toMatchObject({verdict: 'ok', operationCount: 6});
      expect(check(history.replace(/(:ok \| :read .*)\[3 3\]/, '$1[1 3]')).findings[0]?.message).toContain(
        'read -> 3 at version 1',
      );
      expect(check(history.replaceAll('[1 2]', '[3 2]')).verdict).toBe('violation');
    }
  });

  test.each([
    ['0 | :invoke | :txn | [[:append 1 2]]', ':txn is not an operation of a register'],
    ['0 | :invoke | :write | 4', ':write cannot take "4"'],
    ['0 | :invoke | :write | [1 9007199254740993]', ':write cannot take'],
    ['0 | :invoke | :read | [1 nil]\n0 | :ok | :read | [2 5]', 'does not match the request'],
    [':final | :invoke | :read | [1 nil]', /not a line of a Jepsen log|not an operation of Jepsen/],
    ['0 | :invoke | :write | [1 2', /has no end|closes nothing/],
  ])('an operation that cannot be judged is an error: %s', (more, message) => {
    expect(() => check(`${KEYS}\n${more}`)).toThrow(message);
  });

  test('a history without any response is not ok', () => {
    expect(check('0 | :invoke | :write | 1\n0 | :fail | :write | 1 | :timeout').verdict).toBe('unknown');
  });
});

const log = FILES['jepsen.log'](rows(KEYS)).join('\n');
const edn = FILES['history.edn'](rows(KEYS)).join('\n');

test.each([
  [`${log}\n${log}`, 'a second test begins'],
  [`${log}\n10:11 worker> 0\t:invoke\t:write\t[1 1]\n`, 'not a line of a Jepsen log'],
  [`${log}\n${TIME}{GMT}\tINFO\t[w] jepsen.util: 0\t:inv`, 'not a line of a Jepsen log'],
  ['0\t:invoke\t:write\t1\n:nemesis\t:info\t:start\tnil\n0\t:o', 'line 3: not a line of a Jepsen log'],
  [edn.slice(0, -1), 'f: line 15: the file is cut: the operation of line 15 has no end'],
  [`[${edn}`, 'the brackets around the operations do not match'],
  [`{:value ${'['.repeat(700)}`, 'nested deeper than the limit'],
])('a damaged file is an error: %#', (text, message) => {
  expect(() => checkHistory(text, {place: 'f'})).toThrow(message);
});

test('the last line needs no line end', () => {
  for (const text of [edn, rows(KEYS).map(columns).join('\n')])
    expect(checkHistory(text, {place: 'f'}).operationCount).toBe(5);
});
