// Commands, options, schemas and the library still have everything in released.txt. outputs.long.test.ts checks the
// JSON outputs.
import {expect, test} from 'vitest';
import {makeProgram} from '../../cli/program.ts';
import {PLANTS} from '../../cluster/plants.ts';
import {ROOT} from '../source-files.ts';
import {commandEntries, declaredIn} from './declared.ts';
import {ADVICE, missingEntries, readList} from './list.ts';
import {fieldsOf, PROBES, REAL_PROBES, titlesOf} from './outputs.ts';

const promised = readList();
const declared = declaredIn(ROOT, makeProgram(), PLANTS);

test('nothing that a release declared was removed', () => {
  expect(missingEntries(promised, declared), ADVICE).toEqual([]);
});

test('every section of the list is checked', () => {
  const probed = [...PROBES, ...REAL_PROBES].flatMap(titlesOf);
  const checked = ['accepted values', ...declared.keys(), ...probed];
  expect([...promised.keys()].filter((title) => !checked.includes(title))).toEqual([]);
  for (const title of declared.keys()) expect(promised.get(title)?.length, title).toBeGreaterThan(0);
});

test('a removed option is noticed, and an added one is not', () => {
  const program = makeProgram().option('--brand-new');
  const demo = program.commands.find((command) => command.name() === 'demo');
  demo.options = [];
  expect(missingEntries(promised, new Map([['commands', commandEntries(program, 'etcdsim')]]))).toEqual([
    'commands | etcdsim demo: --jobs <>',
  ]);
});

test('a field that was removed or has another type is noticed, and an added one is not', () => {
  const listOf = (document) => new Map([['x', fieldsOf(document, '$', '')]]);
  expect(missingEntries(listOf({runs: [{id: 1, gone: true}]}), listOf({runs: [{id: '1', added: 2}]}))).toEqual([
    'x | $.runs[]: id number',
    'x | $.runs[]: gone boolean',
  ]);
});
