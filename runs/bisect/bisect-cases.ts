// runs/bisect/bisect-cases.ts: runs the cases of files on every release, several at once.

import {must} from '../../base/assert.ts';
import {Pool, workerNamed} from '../../base/host/pool.ts';
import type {JobCounter} from '../../base/host/user-output.ts';
import {InputError} from '../../base/input-error.ts';
import type {Build} from '../../history/overrides.ts';
import type {Case} from '../../library/api/case.ts';
import type {BisectRow} from '../../library/file/bisect.ts';
import {joinRows, rowWithoutRun} from '../../library/file/bisect.ts';
import {edgeReleases} from '../../library/file/edge-releases.ts';
import {loadCases} from '../../library/file/load-case.ts';
import {releasesFor} from '../../library/run/define-case.ts';
import type {PartlyExamined} from '../../server-core/release/ledger/examined.ts';
import {modelOf} from '../../server-core/release/released.ts';
import type {BisectJob} from './bisect-worker.ts';

/** In which releases a case fails. */
export interface BisectResult {
  readonly title: string;
  /** Its file. */
  readonly path: string;
  readonly rows: readonly BisectRow[];
  /** Of the releases that pass: real ones may fail. */
  readonly partlyExamined: readonly PartlyExamined[];
}

/** Threads that run one case on one release each. */
const bisectPool = (threadCount: number): Pool<BisectJob, BisectRow[]> =>
  new Pool({program: workerNamed('bisect-worker', import.meta.url), threadCount});

/** Most runs of cases take milliseconds, and their rows are small. */
const AHEAD_PER_THREAD = 64;

const NO_RELEASE = 'it applies to none of these releases; change --releases, or appliesTo in the case';
const NO_BINARY = 'none of the binaries has a release that this case runs on; add --binary PATH';

export interface CaseToBisect {
  readonly one: Case;
  /** Its file, and its place there. */
  readonly path: string;
  readonly index: number;
  readonly releases: readonly string[];
  /** By release; undefined: the model runs. */
  readonly builds: ReleaseChoice['builds'];
  readonly others: ReleaseChoice['others'];
}

/** Which releases run. */
export interface ReleaseChoice {
  /** Only those of this range. */
  readonly releases?: string;
  /** Only those of edgeReleases(). */
  readonly edges?: boolean;
  /** Only those of these binaries, which run in place of the model. */
  readonly builds?: Readonly<Record<string, Build>> | undefined;
  /** A run gets only these builds besides that of its release, because it inspects each one. Default: all. */
  readonly others?: readonly string[] | undefined;
}

/** Throws InputError. */
export async function casesToBisect(paths: readonly string[], choice: ReleaseChoice): Promise<CaseToBisect[]> {
  const {builds, others} = choice;
  // A release that the table lacks stands after the nearest one that it has.
  const ofBuilds = Object.keys(builds ?? {}).sort((a, b) => a.localeCompare(b, 'en', {numeric: true}));
  const chosen = (one: Case): string[] => {
    const releases = releasesFor(one, choice.releases);
    if (builds !== undefined) return releases.flatMap((known) => ofBuilds.filter((own) => modelOf(own) === known));
    return choice.edges === true ? edgeReleases(one, releases) : releases;
  };
  const loaded = await Promise.all(
    paths.map(async (path) =>
      (await loadCases(path)).map((one, index) => ({path, one, index, builds, others, releases: chosen(one)})),
    ),
  );
  const cases = loaded.flat();
  const [first] = cases;
  if (first !== undefined && cases.every(({releases}) => releases.length === 0))
    throw new InputError(`${first.one.title}: ${builds === undefined ? NO_RELEASE : NO_BINARY}`);
  return cases;
}

/** The cases in their order, each as soon as it has run on all its releases. */
export async function* bisectEach(
  cases: readonly CaseToBisect[],
  threadCount: number,
  progress: JobCounter,
  bugsOf: (path: string) => readonly string[] = () => [],
): AsyncGenerator<CaseToBisect & {readonly rows: readonly BisectRow[]}> {
  const jobs = cases.flatMap(({path, index, releases, builds = {}, others}) => {
    const binaryFor = (release: string): string[] =>
      Object.entries(builds).flatMap(([one, {file}]) =>
        one === release || (others?.includes(one) ?? true) ? [file] : [],
      );
    const bugs = bugsOf(path);
    return releases.map((release) => ({path, index, release, bugs, binary: binaryFor(release)}));
  });
  const pool = bisectPool(threadCount);
  try {
    const outputs = pool.inOrder(jobs, threadCount * AHEAD_PER_THREAD);
    for (const next of cases) {
      const hasNoBinary = next.builds !== undefined && next.releases.length === 0;
      const single: BisectRow[] = hasNoBinary ? [rowWithoutRun([], NO_BINARY)] : [];
      for (const _ of next.releases) {
        const {output} = must((await outputs.next()).value ?? undefined, 'an output for each job');
        single.push(...output);
        progress.add(output.some(({outcome}) => outcome.verdict !== 'ok'));
      }
      yield {...next, rows: joinRows(single)};
    }
  } finally {
    await pool.close();
  }
}
