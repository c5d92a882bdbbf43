// commands/stress/wording.ts: a failure of a test in one sentence, and what was tried.
import {posix} from 'node:path';
import {printable} from '../../base/printable.ts';
import {counted, grouped, listed, someOf} from '../../reports/format.ts';
import type {MadeDelay} from '../../scenarios/go-test/delay-traps.ts';
import {ALL_DELAYS_US_MAX, DELAY_US_MAX} from './draw-delays.ts';
import type {Flake, TestSearch} from './flake-search.ts';

export const INDENT = ' '.repeat(7);
const DELAYS_NAMED = 3;
/** An operation on a lock is inlined from these. */
const OF_GO = /^(?:sync|atomic|runtime)\./;

const ms = (us: number): string => `${Number((us / 1_000).toPrecision(3))} ms`;

function placeOf({stack, delay}: MadeDelay): string {
  const frame = stack.find(({name}) => !OF_GO.test(name));
  return frame === undefined ? delay.place : `${posix.basename(frame.file)}:${frame.line} (${frame.name})`;
}

export function conditionOf({slowness: {syncUs, socketUs}, trial: {made}}: Flake): string {
  const late = made.map((one, index) => {
    const {length} = one.timesUs;
    const who = index === 0 ? 'one goroutine' : 'one';
    return `${who} is ${ms(one.delay.us)} late${length === 1 ? '' : ` ${length} times`} at ${placeOf(one)}`;
  });
  const longestUs = Math.max(...made.map(({delay}) => delay.us));
  const conditions = listed([
    ...(made.length > DELAYS_NAMED ? [`goroutines are up to ${ms(longestUs)} late at ${made.length} places`] : late),
    ...(syncUs > 0 ? [`each fsync takes ${ms(syncUs)} longer`] : []),
    ...(socketUs > 0 ? [`each write to a socket takes ${ms(socketUs)}`] : []),
  ]);
  return conditions || 'goroutines take another order';
}

function headline(test: string, flake: Flake): string {
  if (flake.calm === undefined) return `FLAKY  ${test} fails if ${conditionOf(flake)}`;
  const {failedCount, runCount} = flake.calm;
  const label = failedCount === runCount && runCount > 1 ? 'FAILS' : 'FLAKY';
  return `${label}  ${test} fails without any delay, with ${failedCount} of ${counted(runCount, 'seed')}`;
}

/** The first subtest that has failed, and within that again the first; or else the test. */
export const failedName = (test: string, {trial}: Flake): string =>
  [...trial.subtests].reduce(
    (outer, [name, result]) => (result === 'FAIL' && name.startsWith(`${outer}/`) ? name : outer),
    test,
  );

export function flakeLines(test: string, flake: Flake): string[] {
  const {source, message} = flake.failure;
  const details = [
    source === '' ? message : `${source}: ${message}`,
    ...(flake.trial.made.length > DELAYS_NAMED && flake.isShrunk
      ? [`The places: ${someOf(flake.trial.made.map(placeOf), 8)}`]
      : []),
    ...(flake.isShrunk ? [] : ['The time ended while its delays were being reduced. Give it more with --time.']),
  ];
  return [headline(failedName(test, flake), flake), ...details.map((line) => INDENT + line)].map(printable);
}

/** Undefined: the test has a result. */
export function whyUntested({calm, runCount}: TestSearch): string | undefined {
  if (calm === undefined) return 'NOT RUN  the time ended first';
  if (calm.kind === 'passed')
    return runCount > 0 ? undefined : 'NOT STRESSED  the time ended after a run without delays';
  return calm.kind === 'failed' ? undefined : `${calm.kind === 'skipped' ? 'SKIPPED' : 'NOT TESTED'}  ${calm.why}`;
}

/** The tests that have no result, by the reason. */
export function untestedLines(searches: readonly TestSearch[]): string[] {
  const labelled = searches.flatMap((search) => {
    const why = whyUntested(search);
    return why === undefined ? [] : [{test: search.test, why}];
  });
  return [...Map.groupBy(labelled, ({why}) => why)].map(([why, all]) => {
    const names = all.map(({test}) => test);
    return printable(`${why}: ${someOf(names, why.startsWith('NOT TESTED') ? Number.POSITIVE_INFINITY : 4)}`);
  });
}

export function summaryLines(searches: readonly TestSearch[], isRecorded: boolean): string[] {
  const tested = searches.filter(({runCount, failedCounts}) => runCount > 0 || failedCounts.size > 0);
  const failed = tested.filter(({failedCounts}) => failedCounts.size > 0);
  const sumOf = (counts: Iterable<number>): number => [...counts].reduce((sum, count) => sum + count, 0);
  const runs = counted(sumOf(tested.map(({runCount, calmCount}) => runCount + calmCount)), 'run');
  const limits = isRecorded
    ? 'with the recorded delays, at their places and at the others of their functions'
    : `with delays of at most ${ms(DELAY_US_MAX)} each, and ${ALL_DELAYS_US_MAX / 1_000_000} s in one run`;
  if (tested.length === 0) return [];
  if (failed.length === 0) return [`PASSED  ${counted(tested.length, 'test')} in ${runs} ${limits}`];
  const rates = failed
    .filter(({runCount}) => runCount > 0)
    .map(({test, runCount, failedCounts}) => {
      const ways = failedCounts.size > 1 ? `, in ${failedCounts.size} ways` : '';
      return `        ${test}: ${grouped(sumOf(failedCounts.values()))} of ${counted(runCount, 'run')} failed${ways}`;
    });
  return [`FAILED  ${failed.length} of ${counted(tested.length, 'test')}, in ${runs} ${limits}`, ...rates];
}
