// cli/compat/verify-seeds.ts: `known-bugs verify --seeds`, as in etcdsim 0.1: searches seeds where a bug begins and ends. All seeds on all
// releases would take hours.

import {must} from '../../base/assert.ts';
import type {Case} from '../../library/api/case.ts';
import type {BisectRow} from '../../library/file/bisect.ts';
import {isAsExpected} from '../../library/file/bisect.ts';
import {releasesIn} from '../../library/file/release-range.ts';
import {namedCase} from '../../library/file/run-file.ts';
import {releasesFor, whyNotSimulated} from '../../library/run/define-case.ts';
import type {BisectResult} from '../../runs/bisect/bisect-cases.ts';
import {bisectPool} from '../../runs/bisect/bisect-cases.ts';
import type {BisectJob} from '../../runs/bisect/bisect-worker.ts';
import {bisectResultOf, doubtsAbout} from '../../runs/bisect/partly-examined.ts';
import {caseOf, knownBug} from '../../runs/shipped-cases.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {BisectGiven} from '../case/case-command.ts';
import {parseJobs} from '../options/jobs.ts';
import type {SeedRange} from '../options/values.ts';

type BisectPool = ReturnType<typeof bisectPool>;

/** A release without the bug gets at least this number of seeds. */
const SEEDS_MIN = 20;
/** And this multiple of the seeds that finding the bug took: it is then missed by chance about once in twenty times. */
const SEEDS_FOLD = 3;

/** The result of one release: that of the first seed that does not pass, or of the last one. */
interface SearchedRow extends BisectRow {
  readonly seed: number;
  readonly tries: number;
}

/** Searches in the last release with the bug and the first one without it, in each minor, and prints a line for each. */
export async function verifyWithSeeds(
  ids: readonly string[],
  seeds: SeedRange,
  given: BisectGiven,
): Promise<BisectResult[]> {
  const pool = bisectPool(parseJobs(given.jobs));
  try {
    return await searchAll(pool, ids, seeds, given);
  } finally {
    await pool.close();
  }
}

async function searchAll(
  pool: BisectPool,
  ids: readonly string[],
  seeds: SeedRange,
  {releases, json = false}: BisectGiven,
): Promise<BisectResult[]> {
  const results: BisectResult[] = [];
  for (const [id, path] of ids.map((one) => [one, caseOf(one)] as const)) {
    const one = await namedCase(path);
    const {affected, fixed} = boundariesOf(id, one, releases);
    const rows: SearchedRow[] = [];
    const search = async (release: string, last: number): Promise<void> => {
      const row = await resultIn(pool, path, release, {...seeds, last});
      rows.push(row);
      if (!json) console.log(lineOf(row));
    };
    if (!json) console.log(`${id}: ${one.title}`);
    for (const release of affected) await search(release, seeds.last);
    const count = Math.max(SEEDS_MIN, ...rows.map(({tries}) => SEEDS_FOLD * tries));
    for (const release of fixed) await search(release, Math.min(seeds.last, seeds.first + count - 1));
    results.push(bisectResultOf(one.title, path, rows));
  }
  if (json) console.log(JSON.stringify(results));
  else for (const line of doubtsAbout(results)) console.log(line);
  return results;
}

function boundariesOf(id: string, one: Case, range: string | undefined): {affected: string[]; fixed: string[]} {
  const possible = releasesFor(one, range).filter((release) => whyNotSimulated(one, release) === undefined);
  const withBug = releasesIn(one.options.brokenIn ?? knownBug(id).releases, id);
  const [affected, fixed]: [string[], string[]] = [[], []];
  for (const minor of new Set(possible.map(minorOf))) {
    const patches = possible.filter((release) => minorOf(release) === minor);
    const last = patches.findLastIndex((release) => withBug.includes(release));
    if (last >= 0) affected.push(...patches.slice(last, last + 1));
    fixed.push(...patches.slice(last + 1, last + 2));
  }
  return {affected, fixed};
}

/** The results come in the order of the seeds, so the row does not depend on the number of threads. */
async function resultIn(
  pool: BisectPool,
  path: string,
  release: string,
  {first, last}: SeedRange,
): Promise<SearchedRow> {
  function* jobs(): Generator<BisectJob> {
    for (let seed = first; seed <= last; seed++) yield {path, index: 0, release, seed};
  }
  let row: SearchedRow | undefined;
  let tries = 0;
  for await (const {output} of pool.inOrder(jobs())) {
    row = {...must(output[0], 'a row for the release', {release}), seed: first + tries, tries: ++tries};
    if (row.outcome.verdict !== 'ok') break;
  }
  return must(row, 'a range has a seed', {first, last});
}

function lineOf(row: SearchedRow): string {
  const {releases, outcome, seed, tries} = row;
  const seeds = tries === 1 ? `seed ${seed}` : `seeds ${seed - tries + 1}..${seed}`;
  const result =
    outcome.verdict === 'ok' ? `passes with ${seeds}` : `${outcome.verdict} with seed ${seed}: ${outcome.reason}`;
  return `  ${releases.join().padEnd(8)}${result}${isAsExpected(row) ? '' : '   <- not as expected'}`;
}
