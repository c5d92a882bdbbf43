// When a defect is found, and which defects the options name. The copy here prints given results instead of running campaigns.
import {mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {MUTANTS} from './all.ts';
import {checkoutAt, chosenMutants, fitted, patchIn} from './choose.ts';
import {applyPatch, CRASH, type Failure} from './search.ts';
import {type Copy, medianSeconds, Waiter} from './until-found.ts';

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-until-found-'));
afterAll(() => rmSync(folder, {recursive: true}));

const violation = (seed: number): Failure => ({
  verdict: 'violation',
  check: 'watch',
  message: 'm',
  scenario: 's',
  seed,
});

/** With the defect, seed N fails after N seconds if it is in `failures`. Without it, those of `known` fail. */
async function waitFor(failures: readonly Failure[], known: readonly number[] = []) {
  const commands: string[] = [];
  let hasDefect = false;
  const printed = (args: readonly string[]) => {
    const numberAfter = (option: string) => Number(args[args.indexOf(option) + 1]);
    if (!hasDefect) return {verdict: known.includes(numberAfter('--seed')) ? 'violation' : 'ok'};
    const seconds = failures[numberAfter('--max-failures') - 1]?.seed ?? 61;
    const seen = failures.filter(({seed = 0}) => seed <= seconds);
    return {cpuSeconds: seconds, scenarios: [{runCount: seconds}], failures: seen};
  };
  const copy: Copy = {
    folder,
    run: async (args) => {
      commands.push(args.join(' '));
      return {output: JSON.stringify(printed(args)), errors: '', cpuSeconds: 0, isCut: false};
    },
    with: (_, act) => {
      hasDefect = true;
      return act().finally(() => (hasDefect = false));
    },
  };
  const waiter = new Waiter({release: '3.6.14', firstSeed: 1, threadCount: undefined, cpuSecondsMax: 60});
  return {...(await waiter.wait(copy, {name: 'x', patch: ''}, () => false)), commands};
}

test('the figure is that of `run all` up to its first failure', async () => {
  expect(await waitFor([violation(7), violation(9)])).toEqual({
    cpuSeconds: 7,
    runCount: 7,
    found: {check: 'watch', run: 's seed 7', message: 'm'},
    ignored: [],
    commands: [
      'run all --release 3.6.14 --seeds 1..100001 --max-failures 1 --json --no-explain',
      'run s --seed 7 --release 3.6.14 --json --no-explain',
    ],
  });
});

test('a run that also fails without the defect does not count, but its time does', async () => {
  const ignored = ['s seed 7 also fails without the mutant'];
  expect(await waitFor([violation(7), violation(9)], [7])).toMatchObject({
    cpuSeconds: 9,
    found: {run: 's seed 9'},
    ignored,
  });
  expect(await waitFor([violation(7)], [7])).not.toHaveProperty('found');
});

test('a member that crashes counts; an error of etcdsim and a failure after the limit do not', async () => {
  const error = {...violation(3), verdict: 'error'} as const;
  expect((await waitFor([{...error, rule: 'program-failed', member: 'm1'}])).found?.check).toBe(CRASH);
  expect(await waitFor([error])).not.toHaveProperty('found');
  expect(await waitFor([violation(61)])).not.toHaveProperty('found');
});

test('in the median, a defect that was not found is the slowest', () => {
  const missed = {cpuSeconds: 1, runCount: 1, ignored: []};
  const found = (cpuSeconds: number) => ({...missed, cpuSeconds, found: {check: '', run: '', message: ''}});
  expect(medianSeconds([missed, found(30), found(4)])).toBe(30);
  expect(medianSeconds([found(30), found(4), found(10), missed])).toBe(20);
  expect(medianSeconds([found(4), missed])).toBeUndefined();
});

test('options add up, and a sample depends only on its seed', () => {
  expect(chosenMutants({})).toBeUndefined();
  expect(chosenMutants({only: 'vote-term', sample: {count: 5, seed: 1}})).toHaveLength(6);
  const sample = (seed: number) => chosenMutants({sample: {count: 5, seed}});
  expect(sample(1)).toHaveLength(5);
  expect(sample(1)).toEqual(sample(1));
  expect(sample(1)).not.toEqual(sample(2));
});

test('another checkout uses its own text of a mutant, and patches that fit it', async () => {
  const mutant = {...(MUTANTS[0] as (typeof MUTANTS)[number]), file: 'a.ts', before: 'new'};
  const file = join(folder, 'server-core', 'a.ts');
  for (const path of ['server-core', 'tools/mutants']) mkdirSync(join(folder, path), {recursive: true});
  writeFileSync(file, 'old\n');
  await expect(fitted([mutant], folder)).rejects.toThrow(`mutant ${mutant.name} does not fit`);
  const own = {...mutant, before: 'old'};
  writeFileSync(join(folder, 'tools/mutants/all.ts'), `export const MUTANTS = ${JSON.stringify([own])};`);
  expect(await fitted([mutant], folder)).toEqual([own]);

  const path = join(folder, 'x.patch');
  writeFileSync(path, '--- a/server-core/a.ts\n+++ b/server-core/a.ts\n@@ -1 +1 @@\n-old\n+broken\n');
  applyPatch(folder, patchIn(path, folder));
  expect(readFileSync(file, 'utf8')).toBe('broken\n');
  expect(() => patchIn(path, folder)).toThrow('--patch x.patch: ');
  expect(() => checkoutAt(folder)).toThrow('is no checkout of etcdsim');
});
