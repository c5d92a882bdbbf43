// Each kind of finding is detected. `npm run tidy` checks the tree itself.
import {expect, test} from 'vitest';
import {CODE_NUMBERS} from '../server-core/rpctypes/code.ts';
import {errorCopies} from './error-copies.ts';
import {layerBreaches} from './layers.ts';
import {stripLiterals, tidy} from './tidy.ts';

const header = '// a file\n';
const messages = (path: string, text: string) => tidy([{path, text: header + text}]).map(({message}) => message);

test.each([
  ['sim/a.ts', "import {x} from '../server-core/raft/node.ts';", 'sim/ must not import server-core/'],
  ['base/a.ts', "import type {Env} from '../base/env/env.ts';", 'base/ must not import base/env/'],
  ['server-core/wal/a.ts', "import {x} from '../mvcc/store.ts';", 'server-core/wal must not import server-core/mvcc'],
  ['checkers/a.ts', "import {\n  x,\n} from '../server-core/a.ts';", 'checkers/ must not import server-core/'],
  [
    'sim/linux/a.ts',
    "import {x} from './processors/arm64/abi.ts';",
    'only sim/linux/processors/processors.ts imports from sim/linux/processors/arm64/',
  ],
  ['base/env/a.ts', "import {x} from './fiber';", 'imports name the file with its ending'],
])('a breach of layers is found: %s imports %s', (path, text, reason) => {
  expect(layerBreaches(path, text).map((breach) => breach.reason)).toEqual([reason]);
});

test('imports that point down are fine, and tests of server-core may run on sim', () => {
  expect(layerBreaches('sim/a.ts', "import {x} from '../base/env/fiber.ts';")).toEqual([]);
  expect(layerBreaches('server-core/wal/a.test.ts', "import {x} from '../../sim/disk.ts';")).toEqual([]);
});

test.each([
  ['const now = Date.now();', 'Date is banned here; use env.clock'],
  ['const x = Math.random();', 'Math.random is banned here; use a named stream of base/random.ts'],
  ['export async function f() {}', 'async is banned here; use a fiber'],
  ["import fs from 'node:fs';", 'imports node:fs: nothing of Node in a deterministic layer'],
  ['const y = `${process.env}`;', 'process.env is banned here; use an option of the caller'],
])('in a deterministic layer, this is found: %s', (text, message) => {
  expect(messages('sim/a.ts', text)).toContain(message);
  expect(messages('cli/a.ts', text)).not.toContain(message);
});

test('test support is in testing/, and the product does not import it', () => {
  const convention = 'test support has one convention: a plain name, in a folder testing/';
  for (const path of ['sim/test-a.ts', 'sim/testing.ts', 'sim/lab/a.ts'])
    expect(messages(path, '')).toContain(convention);
  const use = "import {a} from './testing/a.ts';";
  expect(messages('sim/b.ts', use)).toContain('imports ./testing/a.ts: only tests and tools use test support');
  expect([...messages('sim/b.test.ts', use), ...messages('sim/testing/a.ts', '')]).toEqual([]);
});

test.each([
  ['m1.release', '<', "'3.4'"],
  ["'3.5.9'", '>=', 'next'],
  ['m1.release', '>', 'm2.release'],
])('releases that are compared as strings are found, also in cases: %s %s %s', (...parts) => {
  expect(messages('scenarios/cases/a.case.ts', parts.join(' '))).toEqual([
    'compares releases as strings; use isSince(), or isAtLeast() in cases',
  ]);
});

test('words in comments and texts are not code', () => {
  expect(stripLiterals("a; // Date\nb('Date'); /* await\n */ c(`Date ${d}`);").match(/Date|await/g)).toBeNull();
});

test('a file of 501 lines and a file without a purpose are found', () => {
  expect(messages('sim/a.ts', 'x;\n'.repeat(500))).toContain('501 lines; split it: at most 500');
  expect(tidy([{path: 'sim/b.ts', text: 'x;'}]).map(({message}) => message)).toContain(
    'the first line does not say what the file is for',
  );
});

test('a behaviour that no code reads is found', () => {
  const files = [
    {
      path: 'sim/behaviours.ts',
      text: '// a\ninterface B {\n  readonly isRead: boolean;\n  readonly isForgotten: boolean;\n}',
    },
    {path: 'sim/a.ts', text: '// isForgotten\nuse((b: B) => b.isRead);'},
    {path: 'sim/a.test.ts', text: 'use((b) => b.isForgotten);'},
  ];
  expect(tidy(files)).toEqual([
    {file: 'sim/behaviours.ts', line: 4, message: 'nothing reads the behaviour isForgotten'},
  ]);
});

test.each([
  ["const a = 'etcdserver: no leader';", 1],
  ["const a = text.includes('has been compacted');", 1],
  ['const a = `${x}: raft proposal dropped`;', 1],
  ["const a = 'permission denied'; // etcdserver: no leader", 0],
  [`const codes = [${Object.keys(CODE_NUMBERS).map((code) => `'${code}'`)}];`, 1],
])('copies of error messages and codes of etcd are found: %s', (text, count) => {
  expect(errorCopies([{path: 'cluster/a.ts', text}]).length).toBe(count);
  for (const path of ['cluster/a.test.ts', 'server-core/rpctypes/a.ts'])
    expect(errorCopies([{path, text}])).toEqual([]);
});
