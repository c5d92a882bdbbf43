// cli/pull-request/late-goroutines.ts: gives `stress` the tests of a change that pass without it, with delays at the changed lines.
// Guarantee: a test counts only if the delays that make it fail without the change do not make it fail with it.

import {InputError} from '../../base/input-error.ts';
import {inspectProgram} from '../../cluster/engines/binary/program-file.ts';
import type {FindLate, Late, PassingTests} from '../../commands/pull-request/own-tests/own-tests.ts';
import {testArgumentsOf} from '../../commands/stress/binary-arguments.ts';
import type {Flake, TestSearch} from '../../commands/stress/flake-search.ts';
import {type StressRequest, stressTests} from '../../commands/stress/stress.ts';
import {conditionOf} from '../../commands/stress/wording.ts';
import type {FileDiff, FileSide} from '../../runs/baseline/change/source-diff.ts';
import {readTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {nameOfLine} from '../../sim/linux/traps/stall-places.ts';

/** For all packages together. If another test has shown the bug, these are mostly its controls. */
const SEARCH_MS = {unshown: 25_000, shown: 8_000} as const;
const SEED_COUNT = 300;
/** The same delays get so many seeds with the change, or this time. */
const WITH_CHANGE = {seedCount: 30, ms: 15_000} as const;

interface Options extends Pick<StressRequest, 'threadCount' | 'signal'> {
  readonly diff: readonly FileDiff[];
  readonly say: (line: string) => void;
}

/** A fix of a race often only adds lines, so those around an edit count too. */
const linesOf = (sides: readonly (FileSide | undefined)[]): string[] =>
  sides.flatMap((side) =>
    side === undefined || !/(?<!_test)\.go$/.test(side.path)
      ? []
      : [...side.texts.keys()].map((line) => nameOfLine({file: side.path, line})),
  );

type Search = Pick<StressRequest, 'seeds' | 'timeMs' | 'recorded' | 'lines'> & Partial<Pick<StressRequest, 'found'>>;

async function stress(
  file: string,
  {directory, names}: Pick<PassingTests, 'directory' | 'names'>,
  request: Search & Pick<StressRequest, 'threadCount' | 'signal'>,
): Promise<readonly TestSearch[]> {
  const program = inspectProgram({command: [file], variables: {}, files: [], directory});
  const args = testArgumentsOf([`-test.run=^(${names.join('|')})$`]);
  const ignore = (): void => undefined;
  return (
    (await stressTests({program, args, directory, seedsAfterFailure: 0, found: ignore, ran: ignore, ...request})) ?? []
  );
}

async function lateIn(tests: PassingTests, timeMs: number, options: Options): Promise<Late> {
  const {diff, threadCount, signal} = options;
  const flakes: [string, Flake][] = [];
  const seeds = {first: 1, last: SEED_COUNT};
  await stress(tests.withoutChange, tests, {
    ...{threadCount, signal, seeds, timeMs},
    lines: linesOf(diff.map(({before}) => before)),
    found: ({test}, flake) => void flakes.push([test, flake]),
  });
  const late = new Map<string, string>();
  for (const [name, flake] of flakes) {
    if (late.has(name)) continue;
    const {slowness, seed, failure, trial} = flake;
    const tryWithChange = async (search: Pick<Search, 'seeds' | 'recorded'>): Promise<TestSearch | undefined> => {
      const lines = linesOf(diff.map(({after}) => after));
      const request = {threadCount, signal, lines, timeMs: WITH_CHANGE.ms, ...search};
      return (await stress(tests.withChange, {...tests, names: [name]}, request))[0];
    };
    const recorded = {slowness, seed, failure, wallUs: readTestPlan(trial.record.plan, name).wallUs};
    const same = await tryWithChange({recorded, seeds: {first: seed, last: seed + WITH_CHANGE.seedCount}});
    // If the change has removed the places of those delays, it gets the same search at its own lines.
    const last = same?.completeCount === 0 && same.failedCounts.size === 0 ? await tryWithChange({seeds}) : same;
    if (last !== undefined && last.runCount > 0 && last.failedCounts.size === 0) late.set(name, conditionOf(flake));
  }
  return {conditions: late};
}

export const lateFinder =
  (options: Options): FindLate =>
  async (packages, isShown) => {
    options.say('looking for a delay with which the passing tests fail without the change');
    const timeMs = SEARCH_MS[isShown ? 'shown' : 'unshown'] / packages.length;
    const all = [];
    for (const tests of packages)
      all.push(
        await lateIn(tests, timeMs, options).catch((error: unknown) => {
          if (!(error instanceof InputError)) throw error;
          return {conditions: new Map<string, string>(), obstacle: error.message};
        }),
      );
    return all;
  };
