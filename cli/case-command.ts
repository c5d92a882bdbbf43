// cli/case-command.ts: `etcdsim bisect my.case.ts`: in which releases a case fails. `etcdsim run` runs cases like scenarios.
import pc from 'picocolors';
import {must} from '../base/assert.ts';
import {Pool, workerNamed} from '../campaign/pool.ts';
import type {Case} from '../library/api/case.ts';
import type {BisectRow} from '../library/case/bisect.ts';
import {isAsExpected, joinRows} from '../library/case/bisect.ts';
import {releasesFor} from '../library/case/define-case.ts';
import {loadCases} from '../library/case/load-case.ts';
import {describeReleases} from '../library/case/release-range.ts';
import type {BisectJob} from './bisect-worker.ts';
import {EXIT_OK, EXIT_VIOLATION, exitCodeOf} from './exit-code.ts';
import {parseJobs} from './jobs.ts';
import {withShippedCases} from './known-bugs-cases.ts';
import {Progress} from './progress.ts';

/** In which releases a case fails. */
export interface BisectResult {
  readonly title: string;
  /** Its file. */
  readonly path: string;
  readonly rows: readonly BisectRow[];
}

export interface BisectGiven {
  readonly releases?: string;
  readonly jobs?: string;
  readonly json?: boolean;
}

/** Prints in which releases the cases fail; exit code 1 if a case disagrees with its `brokenIn`. */
export async function bisectCommand(paths: readonly string[], given: BisectGiven): Promise<number> {
  return exitCodeOfBisect(await bisectCases(withShippedCases(paths), given));
}

/** Threads that run one case on one release each. */
export const bisectPool = (threadCount: number): Pool<BisectJob, BisectRow[]> =>
  new Pool({program: workerNamed('bisect-worker', import.meta.url), threadCount});

/** Runs the cases in these files on every release, several at once, and prints the results in the order of the files. */
export async function bisectCases(paths: readonly string[], given: BisectGiven): Promise<BisectResult[]> {
  const threadCount = parseJobs(given.jobs);
  const loaded = await Promise.all(
    paths.map(async (path) =>
      (await loadCases(path)).map((one, index) => ({path, one, index, releases: releasesFor(one, given.releases)})),
    ),
  );
  const cases = loaded.flat();
  const jobs = cases.flatMap(({path, index, releases}) => releases.map((release) => ({path, index, release})));
  const pool = bisectPool(threadCount);
  const progress = new Progress(jobs.length);
  const results: BisectResult[] = [];
  try {
    const outputs = pool.inOrder(jobs, threadCount * AHEAD_PER_THREAD);
    for (const {path, one, releases} of cases) {
      const single: BisectRow[] = [];
      for (const _ of releases) {
        const {output} = must((await outputs.next()).value ?? undefined, 'an output for each job');
        single.push(...output);
        progress.add(output.some(({outcome}) => outcome.verdict !== 'ok'));
      }
      const rows = joinRows(single);
      results.push({title: one.title, path, rows});
      progress.clear();
      if (given.json !== true) for (const line of bisectLines(one, rows)) console.log(line);
    }
  } finally {
    progress.stop();
    await pool.close();
  }
  if (given.json === true) console.log(JSON.stringify(results));
  return results;
}

/** Most runs of cases take milliseconds, and their rows are small. */
const AHEAD_PER_THREAD = 64;

/** 1 if a case disagrees with its `brokenIn`. */
export function exitCodeOfBisect(results: readonly BisectResult[]): number {
  const rows = results.flatMap((one) => one.rows);
  if (rows.some(({outcome}) => outcome.verdict === 'error')) return exitCodeOf('error');
  return rows.every(isAsExpected) ? EXIT_OK : EXIT_VIOLATION;
}

/** `etcdsim run` prints all of it. */
const REASON_MAX = 110;

function bisectLines({title, options}: Case, rows: readonly BisectRow[]): string[] {
  const lines = rows.map((row) => {
    const {verdict, reason} = row.outcome;
    const word = {ok: 'passes', violation: 'fails', unknown: 'unknown', error: 'error'}[verdict];
    const why = reason.length <= REASON_MAX ? reason : `${reason.slice(0, REASON_MAX)}…`;
    const releases = describeReleases(row.releases);
    return `  ${word.padEnd(7)} ${releases}${why === '' ? '' : `: ${why}`}${noteOn(row, options.brokenIn)}`;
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
function noteOn({isAnnounced, notSimulated}: BisectRow, brokenIn: string | undefined): string {
  if (brokenIn === undefined) return '';
  const said = `brokenIn says ${brokenIn}`;
  if (notSimulated === undefined) return isAnnounced ? '' : pc.red(`   <- ${said}`);
  return isAnnounced
    ? pc.red(`   <- as ${said}: remove these releases from notSimulated`)
    : pc.yellow(`   <- not simulated correctly, ${said}: ${notSimulated}`);
}
