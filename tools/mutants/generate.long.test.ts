// Generated mutants: equal seeds give equal lists, and one mutant passes through the unit tests and a campaign.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {ROOT} from '../source-files.ts';
import {generateMutants} from './generate.ts';
import {diffLines, mutated} from './mutant.ts';
import {countAt, measureReach, reachIn} from './reach.ts';
import {CRASH, MutantCopy, NOT_STARTED, nextSeeds} from './search.ts';
import {runUnitTests} from './unit-tests.ts';

// One for all tests: the first start of a copy must compile all its code.
const copy = new MutantCopy();
afterAll(() => copy.remove());

test('equal seeds give equal mutants, a longer list begins with the shorter one, and another seed gives others', () => {
  const mutants = generateMutants(12, 7);
  expect(mutants).toHaveLength(12);
  expect(generateMutants(7, 7)).toEqual(mutants.slice(0, 7));
  expect(generateMutants(12, 8)).not.toEqual(mutants);
  expect(new Set(mutants.map(({part}) => part)).size).toBe(6);
  for (const mutant of mutants) {
    const text = readFileSync(join(ROOT, 'server-core', mutant.file), 'utf8');
    expect(mutated(mutant, text), mutant.name).not.toBe(text);
  }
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

test('the innermost block counts, and threads are added', () => {
  const url = 'file:///copy/server-core/raft/log.ts';
  const outer = {startOffset: 0, endOffset: 100, count: 1};
  const thread = (count: number) => ({
    result: [
      {
        url,
        functions: [
          {ranges: [outer]},
          {
            ranges: [
              {startOffset: 10, endOffset: 50, count},
              {startOffset: 20, endOffset: 30, count: 0},
            ],
          },
        ],
      },
    ],
  });
  const reach = reachIn([thread(4), thread(5)], 'raft');
  expect([5, 10, 25, 30, 60].map((at) => countAt(reach, 'raft/log.ts', at))).toEqual([2, 9, 0, 9, 2]);
  expect(countAt(reach, 'raft/other.ts', 5)).toBe(0);
});

test('each seed runs in all scenarios, and a search continues after its last whole seed', () => {
  expect(nextSeeds(['a'], 50, 500)).toEqual({scenarios: ['a'], first: 51, last: 300});
  expect(nextSeeds(['a', 'b'], 0, 500)).toEqual({scenarios: ['a', 'b'], first: 1, last: 125});
  expect(nextSeeds(['a', 'b'], 19, 40)).toMatchObject({first: 10, last: 20});
  expect(nextSeeds(['a', 'b'], 8, 9)).toMatchObject({first: 5, last: 6});
});

test('the unit tests and a campaign notice a mutant, and the unit tests pass without it', {
  timeout: 900_000,
}, async () => {
  const mutant = {
    name: 'forgets-removal',
    file: 'membership/cluster.ts',
    before: '      this.byId.delete(id);\n',
    after: '',
    scenarios: ['replace-all-members'],
  };
  const limits = {cpuSecondsMax: 600, isStopped: () => false};
  const testsOf = async () => (await runUnitTests(copy.folder, 'membership', limits))?.failure;
  expect(await testsOf()).toBeUndefined();
  expect(await copy.with(mutant, testsOf)).toContain('membership.test.ts');
  const search = {from: NOT_STARTED, limits: {runsMax: 4, cpuSecondsMax: 600}, isStopped: () => false};
  const progress = await copy.search(mutant, search, () => {});
  expect(progress.problem).toBeUndefined();
  expect(progress.check).toBeDefined();
  const wanted = {part: 'membership', scenarios: ['healthy'], seedCount: 2};
  const reach = (await measureReach(copy, wanted, () => false)) ?? {};
  const text = readFileSync(join(copy.folder, 'server-core/membership/cluster.ts'), 'utf8');
  const countOf = (code: string) => countAt(reach, 'membership/cluster.ts', text.indexOf(code));
  expect(countOf('this.versionsSeen.add(text)')).toBeGreaterThan(0);
  expect(countOf('this.byId.delete(id)')).toBe(0);
});

// The limits are CPU time, which can take minutes on a busy machine.
test('a campaign reports a member that loops; a run that is stopped before that is not counted as found', {
  timeout: 900_000,
}, async () => {
  const mutant = {
    name: 'endless',
    file: 'membership/cluster.ts',
    before: '  setVersion(version: string, isNew = true): void {\n',
    after: '  setVersion(version: string, isNew = true): void {\n    while (version !== "");\n',
    scenarios: ['healthy'],
  };
  const isStopped = () => false;
  const limits = {runsMax: 4, cpuSecondsMax: 600, runSecondsMax: 10};
  const progress = await copy.search(mutant, {from: NOT_STARTED, limits, isStopped}, () => {});
  expect(progress).toMatchObject({problem: 'a run does not end', runCount: 0, errorCount: 0});
  expect(progress.check).toBeUndefined();
  const patient = {from: NOT_STARTED, limits: {runsMax: 4, cpuSecondsMax: 600}, isStopped};
  const {check, message} = await copy.search(mutant, patient, () => {});
  expect([check, message]).toEqual([CRASH, expect.stringMatching(/^EndlessEvent: .* busy with event \d+ for 20 s/)]);
  const tests = await copy.with(mutant, () => runUnitTests(copy.folder, 'membership', {cpuSecondsMax: 10, isStopped}));
  expect(tests?.failure).toBe('the tests do not end');
});

test('a failure that a known bug causes is not counted as found', {timeout: 900_000}, async () => {
  const seed = 17;
  expect(runScenario('mixed-forever', {seed}).verdict).toBe('violation');
  const text = 'export class Cluster {\n';
  const harmless = {name: 'harmless', file: 'membership/cluster.ts', before: text, after: `${text}\n`};
  const from = {...NOT_STARTED, runCount: seed - 1};
  const search = {from, limits: {runsMax: seed + 1, cpuSecondsMax: 600}, isStopped: () => false};
  const progress = await copy.search({...harmless, scenarios: ['mixed-forever']}, search, () => {});
  expect(progress.check).toBeUndefined();
  expect(progress.runCount).toBeGreaterThan(seed);
});
