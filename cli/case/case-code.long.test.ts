// The code of a case loads in a CommonJS project that has not installed etcdsim, and errors name the user's line.
// `npm run tool -- newcomer` does the same on older versions of Node.
import {spawnSync} from 'node:child_process';
import {mkdtempSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';

const PROGRAM = join(import.meta.dirname, '../../bin/etcdsim');
const cwd = mkdtempSync(join(tmpdir(), 'etcdsim-'));
writeFileSync(join(cwd, 'package.json'), '{"type": "commonjs"}');
writeFileSync(join(cwd, 'one.ts'), 'export const one: number = 1;');

const caseWith = (before, body) => `import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
${before}
export default defineCase('a', {members: 1}, async () => {
  ${body};
});`;

test.each([
  ['a.case.ts', "import {one} from './one';", 'assert.equal(one, 2)', 1, 'a.case.ts:5:10: expected 2, received 1\n'],
  [
    'b.case.ts',
    "import {one} from './one.js';\nenum E {A, B}",
    'assert.equal(E.A, one)',
    1,
    'b.case.ts:6:10: expected 1, received 0',
  ],
  ['f.case.ts', '', 'assert.ok(Number(0))', 1, 'f.case.ts:5:10: '],
  ['g.case.ts', '', 'Promise.resolve().kill()', 2, 'etcdsim: g.case.ts:5:21: TypeError'],
  ['h.case.ts', '', 'undefinedName()', 2, 'record etcdsim-out/h-1/run.json'],
  ['i.case.ts', '', 'assert.fail("no")', 1, '> 5 |   assert.fail("no");'],
  ['c.case.js', '', 'assert.ok(true)', 0, 'seed 1'],
  ['d.case.ts', 'const a: = 1;', '', 2, 'd.case.ts:3)'],
  ['e.case.ts', "import {Client} from 'etcdsim';", '', 2, '(e.case.ts:3); if it is a type, write `import type`'],
])('%s', (file, before, body, exitCode, text) => {
  writeFileSync(join(cwd, file), caseWith(before, body));
  const {status, stdout, stderr} = spawnSync(PROGRAM, ['run', file, '--no-explain'], {cwd, encoding: 'utf8'});
  expect(stdout + stderr).toContain(text);
  expect(status).toBe(exitCode);
});

test.each([
  ['utf16le', 0, 'seed 1'],
  ['latin1', 2, 'UTF-8'],
] as const)('a case that is saved as %s', (encoding, exitCode, text) => {
  const file = `${encoding}.case.ts`;
  const mark = encoding === 'utf16le' ? '\ufeff' : '';
  writeFileSync(join(cwd, file), mark + caseWith('', "assert.notEqual('café', 'cafè')"), encoding);
  const {status, stdout, stderr} = spawnSync(PROGRAM, ['run', file, '--no-explain'], {cwd, encoding: 'utf8'});
  expect(stdout + stderr).toContain(text);
  expect(status).toBe(exitCode);
});
