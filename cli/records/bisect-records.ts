// cli/records/bisect-records.ts: `etcdsim bisect RECORD`: which releases have the failure of a record, and with --build,
// which commit has brought or fixed it.

import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {isSupervisable} from '../../deployment/binaries/get-release.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import type {OtherRelease} from '../../explain/fix/other-build.ts';
import {requireSameProcessor} from '../../explain/repeat/other-processor.ts';
import {isRepeatable} from '../../history/engine.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import {type BisectRow, joinRows} from '../../library/file/bisect.ts';
import {isInRange, releasesIn} from '../../library/file/release-range.ts';
import {shellWord} from '../../reports/reproduce.ts';
import type {BisectResult} from '../../runs/bisect/bisect-cases.ts';
import {bisectResultOf, doubtsAbout} from '../../runs/bisect/partly-examined.ts';
import {type Judgement, RecordJudge} from '../../runs/bisect/record-judge.ts';
import {BuildInterrupted} from '../../runs/bisect/worktree.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {ALL_RELEASES} from '../../server-core/release/released.ts';
import {type BisectGiven, rowLine} from '../case/case-command.ts';
import {EXIT_OK, EXIT_UNKNOWN} from '../exit-code.ts';
import {useBinaries} from '../options/binary-option.ts';
import {buildCommandOf, openCommitBuilds, unlessInterrupted} from '../options/build-option.ts';
import {useDriver} from '../options/driver-option.ts';
import {Progress} from '../output/progress.ts';
import {withDownloads} from '../run/bisect-download.ts';
import {type CommitChoice, commitChoiceOf, commitLine, type SoughtCommit, seekCommit} from './bisect-commits.ts';

export interface GivenRecord {
  readonly path: string;
  readonly record: RunRecord;
}

type RecordResult = BisectResult & {readonly bisection?: SoughtCommit};

const VERDICTS = {present: 'violation', absent: 'ok', unknown: 'unknown'} as const;

/** Returns the exit code: 0 if each record has got its answer. Throws InputError. */
export const bisectRecords = (records: readonly GivenRecord[], given: BisectGiven): Promise<number> =>
  unlessInterrupted(bisectEach(records, given));

async function bisectEach(records: readonly GivenRecord[], given: BisectGiven): Promise<number> {
  const usesBinaries = given.binary !== undefined || given.download === true || given.build !== undefined;
  for (const one of records) requireFitting(one, usesBinaries);
  const commits = given.build === undefined ? undefined : commitChoiceOf(given.gitRange);
  const needsDriver = records.some(({record}) => usesDriver(record.plan));
  const releases = usesBinaries ? await binariesOf(given, needsDriver) : allIn(given).map((release) => ({release}));
  const print = given.json === true ? (): void => {} : console.log;
  const results: RecordResult[] = [];
  for (const {record, path} of records) {
    const title = printable(mainFinding(record)?.message ?? path);
    print(title);
    const judge = await RecordJudge.open(record, path);
    const rows = await rowsOf(judge, releases);
    for (const row of rows) print(rowLine({...row, outcome: {...row.outcome, reason: reasonShown(row)}}));
    const bisection = commits && (await withBuilds(judge, commits, given));
    if (bisection !== undefined) print(`  ${commitLine(bisection)}`);
    const result = bisectResultOf(title, path, rows);
    // The doubts are about the model.
    results.push({...result, ...(usesBinaries && {partlyExamined: []}), ...(bisection && {bisection})});
  }
  if (given.json === true) console.log(JSON.stringify(results));
  if (!usesBinaries) for (const line of doubtsAbout(results)) print(line);
  return results.every(isAnswered) ? EXIT_OK : EXIT_UNKNOWN;
}

/** The title has the failure already. */
const reasonShown = ({outcome}: BisectRow): string => (outcome.verdict === 'unknown' ? printable(outcome.reason) : '');

const isAnswered = ({rows, bisection}: RecordResult): boolean =>
  bisection === undefined ? rows.some(({outcome}) => outcome.verdict !== 'unknown') : bisection.kind === 'commit';

/** How often a record fails is known only for its own kind of members. Throws InputError. */
function requireFitting({record, path}: GivenRecord, usesBinaries: boolean): void {
  if (isTestPlan(record.plan) || !isRepeatable(record))
    throw new InputError(`${path}: only a cluster on the virtual clock can be repeated on other releases`);
  const isOfBinaries = buildsIn(record.overrides ?? []) !== undefined;
  if (isOfBinaries) requireSameProcessor(record, path);
  if (isOfBinaries && !usesBinaries)
    throw new InputError(`${path} is a failure of a binary; name the others with --binary, --download or --build`);
  if (!isOfBinaries && usesBinaries)
    throw new InputError(
      `${path} is a failure of the model; get one of a binary with: etcdsim run --plan ${shellWord(path)} --binary PATH --seeds 1..20`,
    );
}

const allIn = ({releases = ALL_RELEASES}: BisectGiven): string[] => releasesIn(releases, '--releases');

/** Throws InputError. */
async function binariesOf(given: BisectGiven, needsDriver: boolean): Promise<OtherRelease[]> {
  const named = buildsIn(await useBinaries(given.binary ?? [])) ?? {};
  const all = given.download === true ? await withDownloads(named, allIn(given).filter(isSupervisable)) : named;
  const {releases: range} = given;
  const chosen = Object.entries(all).filter(([name]) => range === undefined || isInRange(name, range, '--releases'));
  if (chosen.length === 0 && given.build === undefined)
    throw new InputError(`--releases ${range}: none of the binaries has such a release; add --binary PATH`);
  const releases = [];
  for (const [release, build] of chosen) releases.push({release, build: needsDriver ? await useDriver(build) : build});
  return releases;
}

async function rowsOf(judge: RecordJudge, all: readonly OtherRelease[]): Promise<BisectRow[]> {
  const releases = all.filter(({release, build}) => build !== undefined || judge.fits(release));
  const progress = new Progress(releases.length);
  const judgements = new Map<OtherRelease, Judgement>();
  try {
    const withoutRate = [];
    for (const one of releases) {
      const judgement = await judge.judge(one);
      judgements.set(one, judgement);
      if (!judge.hasRate) withoutRate.push(one);
      progress.add(judgement.presence === 'present');
    }
    // A later release has shown how many runs these need.
    for (const one of judge.hasRate ? withoutRate : []) judgements.set(one, await judge.judge(one));
  } finally {
    progress.stop();
  }
  return joinRows(
    [...judgements].map(([{release}, {presence, reason}]) => ({
      releases: [release],
      outcome: {verdict: VERDICTS[presence], reason, accepted: []},
      ...(presence === 'unknown' && {signature: reason}),
      isAnnounced: presence !== 'unknown',
    })),
  );
}

async function withBuilds(judge: RecordJudge, commits: CommitChoice, given: BisectGiven): Promise<SoughtCommit> {
  const builds = await openCommitBuilds(commits, buildCommandOf(given, usesDriver(judge.record.plan)));
  try {
    const found = await seekCommit(judge, builds, commits);
    // The next record must not begin after a signal.
    if (builds.worktree.interruptedBy !== undefined) throw new BuildInterrupted(commitLine(found));
    return found;
  } finally {
    builds.worktree.close();
  }
}
