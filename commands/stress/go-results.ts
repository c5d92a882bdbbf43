// commands/stress/go-results.ts: the results as `go test -v` prints them. `go test -json` makes its events of these lines.
import {printable} from '../../base/printable.ts';
import {EXCLUDED, type GoResult} from '../../scenarios/go-test/read-output.ts';
import type {TestSearch} from './flake-search.ts';
import {whyUntested} from './wording.ts';

/** With this line, `go test` adds "[no tests to run]" to its "ok". */
export const NO_TESTS = 'testing: warning: no tests to run';
/** `go test -cover` repeats this line after its "ok". */
export const NO_COVERAGE = 'coverage: not collected by stress';

/** `said`: the lines about each failed test or subtest. */
export function goResultLines(
  search: TestSearch,
  said: ReadonlyMap<string, readonly string[]>,
  marker: string,
): string[] {
  const {test, calm, failedCounts, subtests, usedMs} = search;
  if (calm?.kind === 'skipped' && calm.why === EXCLUDED) return [];
  const why = whyUntested(search);
  const begin = (name: string): string[] => [
    `${marker}=== RUN   ${printable(name)}`,
    ...(said.get(name) ?? []).map((line) => `    ${line}`),
  ];
  const end = (name: string, result: GoResult, ms = 0): string =>
    `${marker}--- ${why === undefined ? result : 'SKIP'}: ${printable(name)} (${(ms / 1_000).toFixed(2)}s)`;
  return [
    ...begin(test),
    ...(why === undefined ? [] : [`    ${printable(why)}`]),
    ...[...subtests].flatMap(([name, result]) => [...begin(name), end(name, result)]),
    end(test, failedCounts.size > 0 ? 'FAIL' : 'PASS', usedMs),
  ];
}
