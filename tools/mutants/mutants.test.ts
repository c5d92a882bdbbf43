// Every mutant fits the current code. `npm run tool -- mutants` runs them.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {SCENARIOS} from '../../scenarios/catalog.ts';
import {ROOT} from '../source-files.ts';
import {MUTANTS} from './all.ts';
import {fitted} from './choose.ts';
import {diffLines, type Mutant, mutated} from './mutant.ts';
import {nextSeeds} from './search.ts';

const read = (file: string) => readFileSync(join(ROOT, 'server-core', file), 'utf8');
const namesOf = (mutants: readonly Mutant[] = []) => mutants.map(({name}) => name);

test('each mutant changes the server, and names a scenario of `run all`', () => {
  const scenarios = SCENARIOS.map(({name}) => name);
  for (const mutant of MUTANTS) {
    expect(mutated(mutant, read(mutant.file)) === read(mutant.file), mutant.name).toBe(false);
    expect(scenarios, mutant.name).toContain(mutant.scenario);
  }
});

test('names are unique, and there are at least 80', () => {
  expect(new Set(namesOf(MUTANTS)).size).toBe(MUTANTS.length);
  expect(MUTANTS.length).toBeGreaterThanOrEqual(80);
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

test('a change is shown as a diff', () => {
  const defect = {name: 'x', file: 'a.ts', before: 'c\n', after: 'C\nD\n'};
  expect(diffLines(defect, 'a\nb\nc\nd\n')).toEqual([
    '--- server-core/a.ts',
    '+++ server-core/a.ts (x)',
    '@@ -1,5 +1,6 @@',
    ' a',
    ' b',
    '-c',
    '+C',
    '+D',
    ' d',
    ' ',
  ]);
});

test('each seed runs in all scenarios, and a search continues after its last whole seed', () => {
  expect(nextSeeds(['a'], 50, 500)).toEqual({scenarios: ['a'], first: 51, last: 300});
  expect(nextSeeds(['a', 'b'], 0, 500)).toEqual({scenarios: ['a', 'b'], first: 1, last: 125});
  expect(nextSeeds(['a', 'b'], 19, 40)).toMatchObject({first: 10, last: 20});
  expect(nextSeeds(['a', 'b'], 8, 9)).toMatchObject({first: 5, last: 6});
});
