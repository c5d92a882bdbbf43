// Every mutant fits the current code. `npm run mutants` runs them.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {Random} from '../../base/random.ts';
import {SCENARIOS} from '../../scenarios/catalog.ts';
import {ROOT} from '../source-files.ts';
import {MUTANTS} from './all.ts';
import {chosenMutants, fitted, NAMED_MUTANTS} from './choose.ts';
import {type Mutant, mutated, mutatedFiles} from './mutant.ts';
import {REGRESSIONS} from './regressions/all.ts';
import {KEPT_ASIDE} from './regressions-kept-aside.ts';

/** It was not known when the list of the draw was written. */
const KEPT_ASIDE_SEED = 0x0c41aa1b;
/** The other regressions that took part in the draw. */
const NOT_DRAWN = ['logged-put-exits', 'old-version-metric-stays', 'storage-update-blocks-apply'];

const read = (file: string) => readFileSync(join(ROOT, 'server-core', file), 'utf8');
const namesOf = (mutants: readonly Mutant[] = []) => mutants.map(({name}) => name);

test('each mutant changes the server, and names a scenario of `run all`', () => {
  const scenarios = SCENARIOS.map(({name}) => name);
  for (const mutant of NAMED_MUTANTS) {
    for (const [file, text] of mutatedFiles(mutant, read)) expect(text === read(file), mutant.name).toBe(false);
    expect(scenarios, mutant.name).toContain(mutant.scenario);
  }
});

test('names are unique, and there are at least 80', () => {
  expect(new Set(namesOf(NAMED_MUTANTS)).size).toBe(NAMED_MUTANTS.length);
  expect(MUTANTS.length).toBeGreaterThanOrEqual(80);
});

test('there are at least 40 regressions', () => {
  expect([...REGRESSIONS, ...KEPT_ASIDE].length).toBeGreaterThanOrEqual(40);
});

test('the seed draws the regressions that are kept aside, and no sample has them', () => {
  const all = [...NOT_DRAWN, ...namesOf(KEPT_ASIDE)].sort();
  const drawn = Random.fromSeed(KEPT_ASIDE_SEED).shuffle(all).slice(0, 10);
  expect(namesOf(chosenMutants({'kept-aside': true})).sort()).toEqual(drawn.sort());
  const others = namesOf(chosenMutants({regressions: true, sample: {count: MUTANTS.length, seed: 1}}));
  expect(all.filter((name) => others.includes(name))).toEqual(NOT_DRAWN.toSorted());
});

test('only code that differs, or a missing file, is reported as a mutant that does not fit', async () => {
  const [mutant] = MUTANTS;
  if (mutant === undefined) throw new Error('no mutants');
  const changed = (change: Partial<Mutant>) => fitted([{...mutant, name: 'x', ...change}], ROOT);
  await expect(changed({before: 'other code'})).rejects.toThrow('mutant x does not fit');
  await expect(changed({file: 'missing.ts'})).rejects.toThrow('mutant x does not fit');
  await expect(changed({file: 'raft'})).rejects.toThrow('EISDIR');
});

test('a mutant whose text has changed is an error', () => {
  const [mutant] = MUTANTS;
  if (mutant === undefined) throw new Error('no mutants');
  expect(() => mutated(mutant, 'other code')).toThrow(`mutant ${mutant.name}: its text occurs 0 times`);
  expect(() => mutated(mutant, mutant.before.repeat(2))).toThrow('occurs 2 times');
});

test('a mutant can change several places and files, and import what it needs', () => {
  const more = [
    {file: 'a.ts', before: 'two', after: '2'},
    {file: 'b.ts', before: 'one', after: 'I'},
  ];
  const mutant = {name: 'x', file: 'a.ts', before: 'one', after: '1', more, imports: 'import x;'};
  expect(Object.fromEntries(mutatedFiles(mutant, () => 'one two\n'))).toEqual({
    'a.ts': '1 2\nimport x;\n',
    'b.ts': 'I two\n',
  });
});
