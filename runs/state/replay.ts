// runs/state/replay.ts: runs the small case of an earlier failure on tonight's releases or binaries. explain/fix/ decides whether it is
// fixed. A night that has too little time leaves its count to the next.

import {join} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {InputError} from '../../base/input-error.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {locateBuild} from '../../cluster/engines/binary/build-file.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {
  codeOfPlaces,
  findPlaces,
  lostPlace,
  placesNamedIn,
  plansWithMovedPlaces,
} from '../../explain/fix/moved-places.ts';
import {planForBuilds, withShiftedCode, withShiftedMoves} from '../../explain/fix/other-build.ts';
import {PASSES_MAX, passesNeeded, type Rate} from '../../explain/fix/presence.ts';
import {QUIET_NIGHTS_MIN, withCauseSeen} from '../../explain/fix/rate.ts';
import {unlessUnexamined, withoutOtherAssertions, withoutOtherIndependent} from '../../explain/fix/recorded-failure.ts';
import {FixTrials, type Reproduction, type TriedRun} from '../../explain/fix/try-fix.ts';
import {selectionOf} from '../../history/counted-findings.ts';
import {engineOf, releasesWithBinary} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {isDifference} from '../../history/findings/independent.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import type {Severity} from '../../history/findings/severities.ts';
import {
  binariesIn,
  buildOverridesIn,
  buildsIn,
  choiceOf,
  planFileOverride,
  selectionOverride,
} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {readSituation, type Situation} from '../../history/situation.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {listed} from '../../reports/format.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {type Plan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {missingIntermediary} from '../../scenarios/plan/setup-problem.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import type {SmallCase, Trials} from '../causes/found.ts';
import {shortNameOf} from '../causes/names.ts';
import type {RunJob} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {runJob} from '../jobs/run-job.ts';
import type {LocalFiles} from '../local-files.ts';
import {runJobOf} from '../local-files.ts';
import type {EncryptedRecord} from '../secrecy/encrypted-record.ts';
import {type CampaignSpec, SEARCH} from '../spec.ts';
import {presenceAmong} from '../trials/presence.ts';
import type {EarlierBuild} from '../trials/try-builds.ts';
import {packFunctions} from './executed-functions.ts';
import {trialsOfFix} from './regression-fixed.ts';

export interface ReplayTask {
  readonly kind: 'replay';
  readonly name: string;
  readonly check: string;
  readonly severity: Severity;
  readonly small: SmallCase;
  /** Tonight's campaign. Only its own cases run, whatever file a state names. */
  readonly spec: CampaignSpec;
  readonly local: LocalFiles;
  /** Of a withheld cause. */
  readonly encrypted?: EncryptedRecord | undefined;
  /** For the record of a run that fails. */
  readonly folder: string;
  /** The known bugs that are its cause. */
  readonly bugs: readonly string[];
  /** It has passed in an earlier night. */
  readonly isResolved: boolean;
  readonly isRegression?: boolean;
  /** Of a regression: the kept builds that may have it. */
  readonly brokenBuilds?: readonly EarlierBuild[] | undefined;
  /** Its cause is a deliberate defect that this campaign does not have. */
  readonly lacksDefect: boolean;
  /** How often new seeds have found it. */
  readonly inNights: Rate;
  /** Since it was last seen, with tonight. */
  readonly quietNightCount: number;
  /** No run begins after this time. Absent: the limit is one of work. */
  readonly secondsMax?: number | undefined;
}

export type Replayed = ReplayResult & {readonly trials?: Trials; readonly executed?: string | undefined};

type ReplayResult =
  | {readonly result: 'passes'}
  | {readonly result: 'fails'; readonly run: JobResult; readonly job: RunJob; readonly release: string | undefined}
  | {readonly result: 'not-run'; readonly why: string; readonly neededCount?: number};

/** Even a failure that seemed certain gets so many seeds, if the limit allows. */
const SEEDS = 10;
/** For a resolved cause, and for real members if no time limits them. */
const FEW_SEEDS = 3;
const EVENT_COUNT_MAX = 200_000;

/** What is kept of a failed run. `scenario`: its name in the campaign. */
export function smallCaseOf(record: RunRecord, scenario: string): SmallCase {
  const {overrides = [], seed, plan, releases} = record;
  const engine = engineOf(record);
  const ofBinaries = releasesWithBinary(engine);
  const named = overrides.flatMap(({path, value}) => (path === 'cluster.release' ? [String(value)] : []));
  // The search of a campaign has a path.
  const hasPath = scenario === SEARCH && overrides.some(({path}) => path === 'path');
  // The releases of an upgrade belong together: one of another minor cannot take the place of the named one.
  const chosen = hasPath || (named.length > 0 && releases.length > 1) ? releases : named;
  const finding = mainFinding(record);
  return {
    scenario,
    seed,
    plan: isCasePlan(plan) ? undefined : plan,
    releases: ofBinaries?.filter((release) => releases.includes(release)) ?? chosen,
    symptom: finding === undefined ? '' : symptomOf(finding),
    isReal: engine.program === 'binary',
    isSmall: false,
    ...(finding !== undefined && isDifference(finding) && {difference: selectionOf(finding)?.about}),
    places: codeOfPlaces(record),
  };
}

const releasesIn = (all: readonly {readonly release?: string | undefined}[]): string[] => [
  ...new Set(all.flatMap(({release}) => release ?? [])),
];

/** The releases that replace those of a plan, in each of its runs: tonight's of the same minor, or else each of tonight's. */
function replacements(
  {small, spec}: Pick<ReplayTask, 'small' | 'spec'>,
  initial: string,
): ReadonlyMap<string, string>[] {
  const ofScenario = releasesIn(spec.targets.filter(({scenario}) => scenario === small.scenario));
  const [releases = []] = [
    releasesIn(spec.binaries),
    Object.keys(buildsIn(spec.overrides) ?? {}),
    ofScenario,
    releasesIn(spec.targets),
  ].filter(({length}) => length > 0);
  const ofMinor = (old: string) => releases.filter((release) => minorOf(release) === minorOf(old));
  // A scenario that chooses its own releases is about them.
  const own = small.releases.length === 0 && ofScenario.length > 0 ? [initial] : small.releases;
  const [only, ...others] = own;
  if (only === undefined || releases.length === 0) return [new Map()];
  if (others.length > 0) return [new Map(own.map((old) => [old, ofMinor(old).at(-1) ?? old]))];
  return (ofMinor(only).length > 0 ? ofMinor(only) : releases).map((release) => new Map([[only, release]]));
}

interface Variant {
  readonly job: RunJob;
  readonly release: string | undefined;
  /** Why its holds may be at the wrong lines. */
  readonly doubt?: string | undefined;
}

/** Throws InputError. */
export function variantsOf(task: Pick<ReplayTask, 'small' | 'spec' | 'local' | 'folder'>): Variant[] {
  const {small, spec, local, folder} = task;
  const {scenario, seed, plan} = small;
  if (small.isReal && spec.binaries.length === 0 && buildsIn(spec.overrides) === undefined)
    throw new InputError('real binaries failed, and this campaign has none');
  if (plan === undefined || isCasePath(scenario)) {
    const targets = spec.targets.filter((target) => target.scenario === scenario);
    if (targets.length === 0) throw new InputError(`${scenario} is no case of this campaign`);
    return targets.map(({release}) => ({job: runJobOf(spec, {scenario, release, seed}, local), release}));
  }
  const selected =
    small.difference === undefined ? [] : [selectionOverride({as: 'difference', about: small.difference})];
  const job = runJobOf(
    {...spec, overrides: [...buildOverridesIn(spec.overrides), ...selected]},
    {scenario, seed},
    local,
  );
  const builds = buildsIn(job.overrides);
  return replacements(task, parseRecordedPlan(plan, 'its plan').cluster.release).flatMap((replaced) => {
    const changed = planForBuilds(plan, replaced, builds);
    const missing = missingIntermediary(changed, engineOf(job));
    if (missing !== undefined) throw missing;
    const {moved, doubt} = findPlaces(small.places ?? [], (release) => builds?.[replaced.get(release) ?? release]);
    const [unknown] = small.places === undefined ? placesNamedIn(changed) : [];
    return plansWithMovedPlaces(changed, moved).map((one) => ({
      job: withPlan(job, one, folder),
      release: [...replaced.values()].at(-1),
      doubt: unknown === undefined ? doubt : lostPlace(unknown, 'an earlier etcdsim has stored only its line'),
    }));
  });
}

function shiftedJob(job: RunJob, seed: number, folder: string): RunJob {
  if (job.plan !== undefined) return withPlan(job, withShiftedMoves(job.plan, seed), folder);
  return isCasePath(job.scenario) ? {...job, overrides: withShiftedCode(job.overrides)} : job;
}

function withPlan(job: RunJob, plan: Plan, folder: string): RunJob {
  const others = job.overrides.filter((one) => choiceOf(one).kind !== 'plan-file');
  return {...job, plan, overrides: [planFileOverride(join(folder, RECORD_FILE), plan), ...others]};
}

function findsRaces({overrides}: RunJob): boolean {
  const supervised = Object.values(buildsIn(overrides) ?? {}).map((build) => locateBuild(build));
  return [...supervised, ...Object.values(binariesIn(overrides) ?? {})].some(hasRaceDetector);
}

/** Throws InputError if this campaign cannot run the case. */
export async function replayEarlier(task: ReplayTask): Promise<Replayed> {
  const replay = new SeedsOfReplay(task);
  const runsIn = async (spec: CampaignSpec): Promise<JobResult[]> =>
    (await new SeedsOfReplay({...task, spec}).run(replay.seed, false)).map(({result}) => result);
  const isSame = (finding: Finding): boolean => replay.isSame(finding);
  const trials = await trialsOfFix({runsIn, isSame}, task.spec, task.brokenBuilds ?? []);
  if (presenceAmong(trials) === 'absent') return {result: 'passes'};
  const replayed = await decide(task, replay);
  return replay.functions.size === 0 ? replayed : {...replayed, executed: packFunctions([...replay.functions])};
}

async function decide(task: ReplayTask, replay: SeedsOfReplay): Promise<Replayed> {
  const {small, isResolved, bugs} = task;
  const fix = new FixTrials(replay, small.trials);
  const {trials} = fix;
  // A failure that is frequent on the model can be rare on a binary with the same bug.
  const hasOtherRate = !small.isReal && buildsIn(task.spec.overrides) !== undefined;
  const forItsRate =
    isResolved || hasOtherRate ? PASSES_MAX : Math.min(passesNeeded(trials), passesNeeded(task.inNights));
  const neededCount = (): number =>
    isResolved || task.lacksDefect || replay.lacksBugs || replay.doubt !== undefined ? 0 : forItsRate;
  const answer = await fix.decide(neededCount, isResolved ? FEW_SEEDS : SEEDS);
  // The passes of a fixed build must not lower the rate of a bug that comes back.
  const earlier = small.trials && {trials: {...small.trials, passedCount: 0}};
  if ('run' in answer) {
    const {result: run, job, release} = answer.run;
    if (isResolved) return {result: 'fails', run, job, release, ...earlier};
    const isSame = answer.verdict === 'still-fails';
    // The model knows whether a release has a known bug, so that needs no rate.
    if (isSame && bugs.length === 0) await fix.measureRate();
    return {result: 'fails', run, job, release, trials: isSame ? withCauseSeen(trials) : trials};
  }
  const why = replay.doubt ?? (answer.verdict === 'undecided' ? answer.why : undefined);
  if (why !== undefined)
    return {result: 'not-run', why, ...(isResolved || replay.doubt !== undefined ? earlier : {trials})};
  if (answer.verdict === 'undecided')
    return {result: 'not-run', why: 'too few seeds have passed', neededCount: neededCount(), trials};
  if (neededCount() === PASSES_MAX && task.quietNightCount < QUIET_NIGHTS_MIN)
    return {
      result: 'not-run',
      why: `the failure is rare, so it counts as resolved only after ${QUIET_NIGHTS_MIN} campaigns without it`,
      trials,
    };
  return {result: 'passes', ...earlier};
}

interface ReplayedRun extends TriedRun, Variant {
  readonly result: JobResult;
}

class SeedsOfReplay implements Reproduction<ReplayedRun> {
  readonly seed: number;
  readonly situation: Situation;
  /** Its cause is known bugs, and the model of tonight's releases does not have them. */
  lacksBugs = false;
  /** What the first seed has executed in a night. */
  readonly functions = new Set<string>();
  /** Why runs that pass prove nothing. */
  doubt: string | undefined;
  private readonly task: ReplayTask;
  private readonly variants: readonly Variant[];
  private readonly startedMs = performance.now();
  private seedCount = 0;
  private eventCount = 0;

  /** Throws InputError. */
  constructor(task: ReplayTask) {
    const {small, isResolved, quietNightCount} = task;
    this.task = task;
    this.seed = small.seed;
    // A fix can remove the situation itself, and its cause must not stay open for ever.
    const isOld = isResolved || quietNightCount >= QUIET_NIGHTS_MIN;
    this.situation = isOld ? [] : readSituation(small);
    this.variants = variantsOf(task);
    this.doubt = isOld ? undefined : this.variants.find(({doubt}) => doubt !== undefined)?.doubt;
    if (shortNameOf(task.name) === 'data-race' && !this.variants.every(({job}) => findsRaces(job)))
      throw new InputError('it is a data race, and no binary of this campaign was built with -race');
  }

  isSame(finding: Finding): boolean {
    return symptomOf(finding) === this.task.small.symptom;
  }

  isOver(): boolean {
    const {secondsMax, spec} = this.task;
    if (secondsMax !== undefined) return performance.now() - this.startedMs >= secondsMax * 1000;
    return this.eventCount >= EVENT_COUNT_MAX || (spec.binaries.length > 0 && this.seedCount >= FEW_SEEDS);
  }

  async run(seed: number, isShifted: boolean): Promise<ReplayedRun[]> {
    const {small, folder, check, spec} = this.task;
    const runs: ReplayedRun[] = [];
    this.seedCount++;
    for (const {job: usual, release} of this.variants) {
      const job = isShifted ? shiftedJob(usual, seed, folder) : usual;
      const measuresCoverage = this.seedCount === 1 && spec.past !== undefined;
      const made = await runJob({...job, baseline: undefined, seed, measuresCoverage});
      for (const name of made.functions ?? []) this.functions.add(name);
      const own = withoutOtherIndependent(made, small.symptom);
      const whole = unlessUnexamined(own, check, own.leftOut);
      const result = isShifted ? withoutOtherAssertions(whole, (finding) => this.isSame(finding)) : whole;
      const {verdict, findings, situation} = result;
      this.eventCount += result.work ?? result.eventCount;
      runs.push({seed, verdict, findings, situation, result, job: {...job, seed: result.seed}, release});
      if (verdict === 'violation') break;
      this.learn(result, job);
    }
    return runs;
  }

  private learn({idleFaults = [], releases = []}: JobResult, job: RunJob): void {
    const {small, spec, bugs} = this.task;
    if (spec.binaries.length > 0 && !small.isReal && idleFaults.length > 0)
      this.doubt ??= 'some of its faults do nothing to real members';
    if (bugs.length === 0 || engineOf(job).program === 'binary') return;
    // The model of a release has all its known bugs, so such a case has only lost its timing.
    const present = fixableBugsIn(releases);
    if (bugs.every((id) => present.includes(id))) this.doubt ??= `it passes, but etcd ${listed(releases)} has this bug`;
    this.lacksBugs = this.doubt === undefined;
  }
}
