// No kind of printed command is left untested without a reason.
import {expect, test} from 'vitest';
import {sourceFiles} from '../source-files.ts';
import {kindsOfCommands} from './kinds.ts';
import {ON_BINARY, ON_MODEL, ON_QUEUE, OTHERS} from './treatments.ts';

const files = sourceFiles();

test('each kind of command in the sources has one entry in treatments.ts', () => {
  const listed = [ON_MODEL, ON_BINARY, ON_QUEUE, OTHERS].flatMap(Object.keys);
  expect(listed.sort()).toEqual(kindsOfCommands(files).sort());
});

test('the tests that the entries name exist', () => {
  const named = Object.values(OTHERS).flatMap(({executedBy}) => executedBy ?? []);
  expect(files.map(({path}) => path)).toEqual(expect.arrayContaining(named));
});

// `#` stands for the dollar sign of a template.
test.each([
  ['`#{programName()} logs #{path} --member m1`', ['logs --member']],
  ["[program, 'check', '--json'].join(' ')", ['check --json']],
  ['`See etcdsim known-bugs show #{id}`', ['known-bugs']],
  ['`#{replayLine(place)} --last 5`', ['replayLine --last']],
  ['const again = replayLine(place);\n`#{again} --json`', ['again --json']],
  ['`#{program} is a program`, `not an etcdsim run #{what}`', []],
  ['// `#{programName()} logs`', []],
])('the kinds in %s', (code, kinds) => {
  const builders = {path: 'reports/reproduce.ts', text: 'export function replayLine('};
  const found = kindsOfCommands([builders, {path: 'cli/a.ts', text: code.replaceAll('#', '$')}]);
  expect(found).toEqual(kinds.map((kind) => `cli/a.ts: ${kind}`));
});
