// runs/state/replay.ts: runs the small case of an earlier failure on tonight's releases or binaries. It passes only if every run of it does.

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
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import type {SmallCase} from '../causes/found.ts';
import {shortNameOf} from '../causes/names.ts';
import type {RunJob} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {runJob} from '../jobs/run-job.ts';
import type {LocalFiles} from '../local-files.ts';
import {runJobOf} from '../local-files.ts';
import type {CampaignSpec} from '../spec.ts';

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
}

export type Replayed =
  | {readonly result: 'passes'}
  | {readonly result: 'fails'; readonly run: JobResult; readonly job: RunJob; readonly release: string | undefined}
  | {readonly result: 'not-run'; readonly why: string};

/** Another release moves the timing of a run, so one seed that passes says little. These limits count work, so that each machine gives the same answer. */
const SEEDS = 20;
const FEW_SEEDS = 3;
const EVENT_COUNT_MAX = 200_000;

/** What is kept of a failed run. `scenario`: its name in the campaign. */
export function smallCaseOf(record: RunRecord, scenario: string): SmallCase {
  const {overrides = [], seed, plan, releases} = record;
  const engine = engineOf(record);
  const ofBinaries = releasesWithBinary(engine);
  const named = overrides.flatMap(({path, value}) => (path === 'cluster.release' ? [String(value)] : []));
  // The releases of an upgrade belong together: one of another minor cannot take the place of the named one.
  const chosen = named.length > 0 && releases.length > 1 ? releases : named;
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

interface Trial {
  readonly job: RunJob;
  readonly release: string | undefined;
}

/** Throws InputError. */
function trialsOf(task: ReplayTask): Trial[] {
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
    const changed: unknown = JSON.parse(JSON.stringify(plan), (_, value) => replaced.get(value) ?? value);
    const overrides = [planFileOverride(join(folder, RECORD_FILE), changed), ...job.overrides];
    return {
      job: {...job, overrides, plan: parseRecordedPlan(changed, 'its plan')},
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
  const isReal = task.spec.binaries.length > 0;
  const seedCount = task.isResolved || isReal ? FEW_SEEDS : SEEDS;
  let why: string | undefined;
  for (const {job, release} of trialsOf(task)) {
    if (shortNameOf(task.name) === 'data-race' && !findsRaces(job))
      throw new InputError('it is a data race, and no binary of this campaign was built with -race');
    for (let at = 0, eventCount = 0; at < seedCount && eventCount < EVENT_COUNT_MAX; at++) {
      const seed = (job.seed + at) % Number.MAX_SAFE_INTEGER;
      const run = withoutOtherRaces(await runJob({...job, baseline: undefined, seed}), task.small);
      if (run.verdict === 'violation') return {result: 'fails', run, job: {...job, seed: run.seed}, release};
      if (run.verdict !== 'ok') why ??= `seed ${run.seed} has the verdict ${run.verdict}`;
      if (isReal && !task.small.isReal && (run.idleFaults ?? []).length > 0)
        why ??= 'some of its faults do nothing to real members';
      // The model of a release has all its known bugs, so such a case has only lost its timing.
      const present = engineOf(job).program === 'binary' ? [] : fixableBugsIn(run.releases ?? []);
      if (task.bugs.length > 0 && task.bugs.every((id) => present.includes(id)))
        why ??= `it passes, but etcd ${listed(run.releases ?? [])} has this bug`;
      eventCount += run.eventCount;
    }
  }
  return why === undefined ? {result: 'passes'} : {result: 'not-run', why};
}
