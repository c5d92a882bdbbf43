// cli/case/case-command.ts: `etcdsim bisect my.case.ts`: in which releases a case fails. `etcdsim run` runs cases like scenarios.

import {styleText} from 'node:util';
import {printable} from '../../base/printable.ts';
import {conclude} from '../../history/conclusion.ts';
import {type LeftOut, leftOutLines} from '../../history/left-out.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {Case} from '../../library/api/case.ts';
import type {BisectRow} from '../../library/file/bisect.ts';
import {isAsExpected} from '../../library/file/bisect.ts';
import {describeReleases, isInRange} from '../../library/file/release-range.ts';
import {type BisectResult, bisectEach, casesToBisect, type ReleaseChoice} from '../../runs/bisect/bisect-cases.ts';
import {bisectResultOf, doubtsAbout} from '../../runs/bisect/partly-examined.ts';
import {withShippedCases} from '../../runs/shipped-cases.ts';
import {spelledOut} from '../../server-core/release/ledger/release-set.ts';
import {coverageLines} from '../campaign/coverage-lines.ts';
import {EXIT_INPUT, exitCodeOf, tellExitCode} from '../exit-code.ts';
import {useBinaries} from '../options/binary-option.ts';
import type {BuildGiven} from '../options/build-option.ts';
import {parseJobs} from '../options/jobs.ts';
import {Progress} from '../output/progress.ts';
import {isVerbose} from '../output/verbose.ts';
import {downloadForBisect} from '../run/bisect-download.ts';

export interface BisectGiven extends ReleaseChoice, BuildGiven {
  readonly gitRange?: string;
  readonly binary?: readonly string[];
  readonly download?: boolean;
  readonly jobs?: string;
  readonly json?: boolean;
}

/** Prints in which releases the cases fail; exit code 1 if a case disagrees with its `brokenIn`. */
export async function bisectCasesCommand(paths: readonly string[], given: BisectGiven): Promise<number> {
  const builds = buildsIn(await useBinaries(given.binary ?? []));
  const files = withShippedCases(paths);
  const downloaded =
    given.download === true ? await downloadForBisect(files, {...given, builds}, parseJobs(given.jobs)) : {};
  return exitCodeOfBisect(await bisectCases(files, {...given, builds, ...downloaded}));
}

/** Runs the cases in these files on every release, several at once, and prints the results in the order of the files. */
export async function bisectCases(
  paths: readonly string[],
  given: BisectGiven,
  bugsOf?: (path: string) => readonly string[],
): Promise<BisectResult[]> {
  const threadCount = parseJobs(given.jobs);
  const cases = await casesToBisect(paths, given);
  const progress = new Progress(cases.reduce((sum, {releases}) => sum + releases.length, 0));
  const results: BisectResult[] = [];
  try {
    for await (const {one, path, rows} of bisectEach(cases, threadCount, progress, bugsOf)) {
      results.push(bisectResultOf(one.title, path, rows));
      progress.clear();
      // `known-bugs verify` shows only where its bugs are.
      const shown = bugsOf === undefined ? rows : rows.map((row) => ({...row, leftOut: []}));
      if (given.json !== true) for (const line of bisectLines(one, shown)) console.log(line);
    }
  } finally {
    progress.stop();
  }
  if (given.json === true) console.log(JSON.stringify(results));
  // The doubts are about the model.
  else if (given.builds === undefined) for (const line of doubtsAbout(results)) console.log(line);
  return results;
}

/** 1 if a case disagrees with its `brokenIn`; 2 if its code has a mistake; 3 if it only has no result. */
export function exitCodeOfBisect(results: readonly BisectResult[]): number {
  const rows = results.flatMap((one) => one.rows);
  if (rows.some(({outcome}) => outcome.verdict === 'error')) return exitCodeOf('error');
  if (rows.some(({isMistake}) => isMistake === true)) return EXIT_INPUT;
  const unexpected = rows.filter((row) => !isAsExpected(row));
  const isOpen = unexpected.every(({outcome}) => outcome.verdict === 'unknown');
  const decidedCount = rows.filter(({outcome}) => outcome.verdict !== 'unknown').length;
  return tellExitCode(
    conclude(unexpected.length === 0 ? 'ok' : isOpen ? 'unknown' : 'violation', {
      count: decidedCount,
      lack: 'no release has a verdict',
      advice: 'choose other --releases, or use --binary',
    }),
  );
}

const isUnusual = ({name}: LeftOut): boolean => name !== 'watches' && name !== 'leases';

/** `etcdsim run` prints all of it. */
const REASON_MAX = 110;

export function rowLine({outcome: {verdict, reason}, releases}: BisectRow): string {
  const word = {ok: 'passes', violation: 'fails', unknown: 'unknown', error: 'error'}[verdict];
  const why = reason.length <= REASON_MAX ? reason : `${reason.slice(0, REASON_MAX)}…`;
  return `  ${word.padEnd(7)} ${[describeReleases(releases), why].filter((part) => part !== '').join(': ')}`;
}

/** The lines about one case. */
export function bisectLines({title, options}: Case, rows: readonly BisectRow[]): string[] {
  const lines = rows.flatMap((row) => {
    return [
      `${rowLine(row)}${noteOn(row, options)}`,
      // A case that uses no watch or lease is ordinary, so only --verbose mentions that.
      ...(isVerbose() ? leftOutLines(row.leftOut) : coverageLines(row.leftOut?.filter(isUnusual))).map(
        (line) => `${' '.repeat(10)}${line}`,
      ),
    ];
  });
  return [title, ...lines, ...suggestion(options, rows)];
}

/** A case that does not say yet where it fails. */
function suggestion({brokenIn}: Case['options'], rows: readonly BisectRow[]): string[] {
  const failing = rows.filter(({outcome}) => outcome.verdict === 'violation').flatMap(({releases}) => releases);
  if (brokenIn !== undefined || failing.length === 0) return [];
  return [`  to keep the answer, add to the case: brokenIn: '${describeReleases(failing)}'`];
}

/** What is not as the case announces, and where the simulation is known to be wrong. */
function noteOn(
  {releases, outcome, isAnnounced, notSimulated}: BisectRow,
  {brokenIn, brokenAs}: Case['options'],
): string {
  if (brokenIn === undefined || (outcome.verdict === 'unknown' && notSimulated === undefined)) return '';
  const isBroken = (release: string): boolean => isInRange(release, brokenIn, 'brokenIn');
  const isOther = outcome.verdict === 'violation' && !isAnnounced;
  const said = [
    ...(isOther && releases.every(isBroken) ? [] : [`brokenIn says ${spelledOut(brokenIn)}`]),
    ...(isOther && releases.some(isBroken) ? [`another failure than brokenAs: ${printable(String(brokenAs))}`] : []),
  ].join('; ');
  if (notSimulated === undefined) return isAnnounced ? '' : styleText('red', `   <- ${said}`);
  return isAnnounced
    ? styleText('red', `   <- as ${said}: remove these releases from notSimulated`)
    : styleText('yellow', `   <- not simulated correctly, ${said}: ${notSimulated}`);
}
