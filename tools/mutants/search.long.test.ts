// The search for a mutant in a copy of the checkout. That ordinary mutants are found is shown by the stage `mutants` of .ci/run.

import {afterAll, expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {runScenario} from '../../scenarios/run-scenario.ts';
import {CRASH, MutantCopy, NOT_STARTED} from './search.ts';

// One for all tests: the first start of a copy must compile all its code.
const copy = new MutantCopy();
afterAll(() => copy.remove());

// The limits are CPU time, which can take minutes on a busy machine.
test.runIf(isFullSweep)(
  'a campaign reports a member that loops; a run that is stopped before that is not counted as found',
  {
    timeout: 900_000,
  },
  async () => {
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
  },
);

test.runIf(isFullSweep)('a failure that a known bug causes is not counted as found', {timeout: 900_000}, async () => {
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
