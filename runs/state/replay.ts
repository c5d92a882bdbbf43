// runs/state/replay.ts: runs the small case of an earlier failure on tonight's releases or binaries. It passes only if so many seeds do that
// luck is ruled out (resolved.ts). A night that has too little time leaves its count to the next.

import {join} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {InputError} from '../../base/input-error.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {locateBuild} from '../../cluster/binary/build-file.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {engineOf, releasesWithBinary} from '../../history/engine.ts';
import {isRace, symptomOf} from '../../history/findings/same-failure.ts';
import {binariesIn, buildOverridesIn, buildsIn, planFileOverride} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {verdictOf} from '../../history/verdict.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {listed} from '../../reports/format.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {withoutLackedFlags} from '../../scenarios/plan/binary-flags.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import type {SmallCase, Trials} from '../causes/found.ts';
import {shortNameOf} from '../causes/names.ts';
import type {RunJob} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {runJob} from '../jobs/run-job.ts';
import type {LocalFiles} from '../local-files.ts';
import {runJobOf} from '../local-files.ts';
import {type CampaignSpec, SEARCH} from '../spec.ts';
import {PASSES_MAX, passesNeeded, QUIET_NIGHTS_MIN, type Rate, triedCountOf, withCauseSeen} from './resolved.ts';

export interface ReplayTask {
  readonly kind: 'replay';
  readonly name: string;
  readonly small: SmallCase;
  /** Tonight's campaign. Only its own cases run, whatever file a state names. */
  readonly spec: CampaignSpec;
  readonly local: LocalFiles;
  /** For the record of a run that fails. */
  readonly folder: string;
  /** The known bugs that are its cause. */
  readonly bugs: readonly string[];
  /** It has passed in an earlier night. */
  readonly isResolved: boolean;
  /** Its cause is a deliberate defect that this campaign does not have. */
  readonly lacksDefect: boolean;
  /** How often new seeds have found it. */
  readonly inNights: Rate;
  /** Since it was last seen, with tonight. */
  readonly quietNightCount: number;
  /** No run begins after this time. Absent: the limit is one of work. */
  readonly secondsMax?: number | undefined;
}

export type Replayed = ReplayResult & {readonly trials?: Trials};

type ReplayResult =
  | {readonly result: 'passes'}
  | {readonly result: 'fails'; readonly run: JobResult; readonly job: RunJob; readonly release: string | undefined}
  | {readonly result: 'not-run'; readonly why: string; readonly neededCount?: number};

/** A seed without a verdict says nothing about the cause, so any other seed's result takes its place. */
type SeedResult = ReplayResult | {readonly result: 'no-verdict'; readonly why: string};
const PRECEDENCE: readonly SeedResult['result'][] = ['no-verdict', 'passes', 'not-run', 'fails'];

/** Even a failure that seemed certain gets so many seeds, if the limit allows. */
const SEEDS = 10;
/** For a resolved cause, and for real members if no time limits them. */
const FEW_SEEDS = 3;
const EVENT_COUNT_MAX = 200_000;
/** A replay that fails goes on until its rate is known by so many failures, or so many runs. */
const RATE_KNOWN: Rate = {failedCount: 5, runCount: 40};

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
  };
}

const releasesIn = (all: readonly {readonly release?: string | undefined}[]): string[] => [
  ...new Set(all.flatMap(({release}) => release ?? [])),
];

/** The releases that replace those of a plan, in each of its runs: tonight's of the same minor, or else each of tonight's. */
function replacements({small, spec}: ReplayTask, initial: string): ReadonlyMap<string, string>[] {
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
}

/** Throws InputError. */
function variantsOf(task: ReplayTask): Variant[] {
  const {small, spec, local, folder} = task;
  const {scenario, seed, plan} = small;
  if (small.isReal && spec.binaries.length === 0 && buildsIn(spec.overrides) === undefined)
    throw new InputError('real binaries failed, and this campaign has none');
  if (plan === undefined || isCasePath(scenario)) {
    const targets = spec.targets.filter((target) => target.scenario === scenario);
    if (targets.length === 0) throw new InputError(`${scenario} is no case of this campaign`);
    return targets.map(({release}) => ({job: runJobOf(spec, {scenario, release, seed}, local), release}));
  }
  const job = runJobOf({...spec, overrides: buildOverridesIn(spec.overrides)}, {scenario, seed}, local);
  return replacements(task, parseRecordedPlan(plan, 'its plan').cluster.release).map((replaced) => {
    const moved: unknown = JSON.parse(JSON.stringify(plan), (_, value) => replaced.get(value) ?? value);
    // A later build can have dropped a flag that was only drawn, and the cause would then stay open for ever.
    const changed = withoutLackedFlags(parseRecordedPlan(moved, 'its plan'), {}, buildsIn(job.overrides));
    const overrides = [planFileOverride(join(folder, RECORD_FILE), changed), ...job.overrides];
    return {
      job: {...job, overrides, plan: changed},
      release: [...replaced.values()].at(-1),
    };
  });
}

function findsRaces({overrides}: RunJob): boolean {
  const supervised = Object.values(buildsIn(overrides) ?? {}).map((build) => locateBuild(build));
  return [...supervised, ...Object.values(binariesIn(overrides) ?? {})].some(hasRaceDetector);
}

/** A race that the build has always had would keep every cause open. */
function withoutOtherRaces(run: JobResult, {symptom}: SmallCase): JobResult {
  const findings = run.findings.filter((one) => !isRace(one) || symptomOf(one) === symptom);
  return findings.length === run.findings.length ? run : {...run, findings, verdict: verdictOf(findings)};
}

/** Throws InputError if this campaign cannot run the case. */
export async function replayEarlier(task: ReplayTask): Promise<Replayed> {
  const {small, isResolved} = task;
  const replay = new SeedsOfReplay(task);
  // Its own seed was chosen because it fails, so it says nothing about the rate.
  let result = await replay.run(small.seed);
  const trials = {runCount: 0, failedCount: 0, passedCount: 0, ...small.trials};
  const isKnownGone = isResolved || task.lacksDefect || replay.lacksBugs;
  // A failure that is frequent on the model can be rare on a binary with the same bug.
  const hasOtherRate = !small.isReal && buildsIn(task.spec.overrides) !== undefined;
  const forItsRate = (): number =>
    hasOtherRate ? PASSES_MAX : Math.min(passesNeeded(trials), passesNeeded(task.inNights));
  const neededCount = isKnownGone ? 0 : forItsRate();
  const isSame = (one: SeedResult): boolean =>
    one.result === 'fails' && one.run.findings.some((finding) => symptomOf(finding) === small.symptom);
  const wantsMore = (): boolean => {
    if (result.result === 'passes')
      return replay.seedCount < (isResolved ? FEW_SEEDS : SEEDS) || trials.passedCount < neededCount;
    if (result.result !== 'fails') return replay.seedCount < SEEDS && !isResolved;
    // The model knows whether a release has a known bug, so that needs no rate.
    const needsRate = isSame(result) && task.bugs.length === 0 && !isResolved;
    return needsRate && trials.failedCount < RATE_KNOWN.failedCount && triedCountOf(trials) < RATE_KNOWN.runCount;
  };
  while (wantsMore() && !replay.isOver) {
    const next = await replay.run((small.seed + 1 + triedCountOf(trials)) % Number.MAX_SAFE_INTEGER);
    trials[next.result === 'passes' ? 'passedCount' : 'runCount']++;
    if (isSame(next)) trials.failedCount++;
    if (PRECEDENCE.indexOf(next.result) > PRECEDENCE.indexOf(result.result)) result = next;
  }
  if (result.result === 'no-verdict') result = {result: 'not-run', why: result.why};
  if (result.result === 'passes' && trials.passedCount < neededCount)
    return {result: 'not-run', why: 'too few seeds have passed', neededCount, trials};
  if (result.result === 'passes' && neededCount === PASSES_MAX && task.quietNightCount < QUIET_NIGHTS_MIN)
    return {result: 'not-run', why: `so rare a failure must stay away for ${QUIET_NIGHTS_MIN} nights`, trials};
  // The passes of a fixed build must not lower the rate of a bug that comes back.
  if (isResolved || result.result === 'passes')
    return {...result, ...(small.trials && {trials: {...small.trials, passedCount: 0}})};
  return {...result, trials: isSame(result) ? withCauseSeen(trials) : trials};
}

class SeedsOfReplay {
  seedCount = 0;
  /** Its cause is known bugs, and the model of tonight's releases does not have them. */
  lacksBugs = false;
  private readonly task: ReplayTask;
  private readonly variants: readonly Variant[];
  private readonly startedMs = performance.now();
  private eventCount = 0;

  /** Throws InputError. */
  constructor(task: ReplayTask) {
    this.task = task;
    this.variants = variantsOf(task);
    if (shortNameOf(task.name) === 'data-race' && !this.variants.every(({job}) => findsRaces(job)))
      throw new InputError('it is a data race, and no binary of this campaign was built with -race');
  }

  get isOver(): boolean {
    const {secondsMax, spec} = this.task;
    if (secondsMax !== undefined) return performance.now() - this.startedMs >= secondsMax * 1000;
    return this.eventCount >= EVENT_COUNT_MAX || (spec.binaries.length > 0 && this.seedCount >= FEW_SEEDS);
  }

  /** On each of tonight's releases. */
  async run(seed: number): Promise<SeedResult> {
    const {small, spec, bugs} = this.task;
    let why: string | undefined;
    let passed: SeedResult = {result: 'passes'};
    this.seedCount++;
    for (const {job, release} of this.variants) {
      const run = withoutOtherRaces(await runJob({...job, baseline: undefined, seed}), small);
      this.eventCount += run.work ?? run.eventCount;
      if (run.verdict === 'violation') return {result: 'fails', run, job: {...job, seed: run.seed}, release};
      if (run.verdict !== 'ok') passed = {result: 'no-verdict', why: `seed ${run.seed} has the verdict ${run.verdict}`};
      if (spec.binaries.length > 0 && !small.isReal && (run.idleFaults ?? []).length > 0)
        why ??= 'some of its faults do nothing to real members';
      if (bugs.length === 0 || engineOf(job).program === 'binary') continue;
      // The model of a release has all its known bugs, so such a case has only lost its timing.
      const present = fixableBugsIn(run.releases ?? []);
      if (bugs.every((id) => present.includes(id)))
        why ??= `it passes, but etcd ${listed(run.releases ?? [])} has this bug`;
      this.lacksBugs = why === undefined;
    }
    return why === undefined ? passed : {result: 'not-run', why};
  }
}
