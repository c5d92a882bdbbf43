// runs/schedule/campaign-jobs.ts: the job of a campaign's run, with what the report needs measured, and with a plan that the
// state has kept. Guarantee: it depends only on the run, so it is the same on any thread and in a campaign that is continued.

import {join} from 'node:path';
import {hashText} from '../../base/digest.ts';
import {groupBy} from '../../base/group-by.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {engineOf, offers, releasesWithBinary} from '../../history/engine.ts';
import {choiceOf, planFileIn, planFileOverride} from '../../history/overrides.ts';
import {type Plan, releasesOf} from '../../scenarios/plan/plan.ts';
import {missingIntermediary} from '../../scenarios/plan/setup-problem.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {withIntermediaryStalls} from '../../scenarios/search/change-stalls.ts';
import type {Job} from '../jobs/job.ts';
import {isBeginning, jobOf, type LocalFiles} from '../local-files.ts';
import {folderOfRun} from '../output/result-store.ts';
import {buildWithDecisions} from '../results/branches.ts';
import {type CampaignSpec, type RunKey, SEARCH} from '../spec.ts';
import type {StoredPlan} from '../state/stored-plans.ts';
import {avoidedCountIn, avoidsIn, planWithout} from './avoid.ts';

/** In the output folder; see ExperimentsTask. */
const SHARED_FOLDER = 'reached';

/** For any machine. */
export function measuredJob(spec: CampaignSpec, run: RunKey, local: LocalFiles): Job {
  const change = spec.baseline;
  const measuresCoverage = offers(engineOf(spec), 'functions');
  const build = buildWithDecisions(spec);
  const decisionsIn = build && [build.sha256, ...(build.driver === undefined ? [] : [build.driver.sha256])];
  return {...jobOf(spec, run, local), measuresCoverage, decisionsIn, counted: change?.changed, diff: change?.diff};
}

/** Counts the seeds of this shard from 0. */
const roundOf = ({seeds, shard}: CampaignSpec, {seed}: RunKey): number =>
  Math.floor((seed - seeds.first) / shard.count);

/** The user's own faults, requests and intermediary stay as they are. */
const hasOwnMoves = ({overrides}: CampaignSpec): boolean =>
  overrides.some(({path}) => /^(?:faults|requests|through)\b/.test(path));

/** Undefined: this run is not one of those that go through a changed client or proxy. Every second one of them stalls there. */
function planThroughChange(spec: CampaignSpec, run: RunKey, job: Job): Plan | undefined {
  const {intermediaries: all = [], sparesMembers} = hasOwnMoves(spec) ? {} : (spec.baseline ?? {});
  const eighths = sparesMembers === true ? 7 : 4;
  const round = roundOf(spec, run);
  const aim = round % 8 < eighths && isBeginning(spec, run) ? all[Math.floor(round / 2) % all.length] : undefined;
  if (aim === undefined) return undefined;
  const plan = planOf(SEARCH, {...job, through: aim});
  if (plan.through?.program !== aim.program) return undefined;
  const stalls = round % 2 === 1 && aim.stallLines.length > 0;
  return (stalls ? withIntermediaryStalls(plan, aim.stallLines, run.seed) : undefined) ?? plan;
}

/** The change may be in what triggers a listed bug, so its runs avoid nothing. */
function avoidedBy(spec: CampaignSpec, run: RunKey): readonly string[] {
  const {avoided = []} = spec.limits;
  const isAboutChange = spec.baseline !== undefined && isBeginning(spec, run);
  return run.scenario === SEARCH && !isAboutChange && !hasOwnMoves(spec) && avoidsIn(roundOf(spec, run), avoided)
    ? avoided
    : [];
}

/** The job as the change and the listed bugs want it. `out` is only for printed commands. */
export function aimedJob(spec: CampaignSpec, run: RunKey, job: Job, out = ''): Job {
  if (run.scenario !== SEARCH) return job;
  const avoided = planFileIn(job.overrides) === undefined ? avoidedBy(spec, run) : [];
  const draw = (attempt: number): Plan =>
    planOf(SEARCH, {...job, seed: attempt === 0 ? job.seed : hashText(`${job.seed} ${attempt}`) >>> 0});
  const plan = planThroughChange(spec, run, job) ?? (avoided.length === 0 ? undefined : planWithout(avoided, draw));
  return plan === undefined ? job : jobWithPlan(job, plan, out, run);
}

interface Folders {
  readonly out: string;
  readonly local: LocalFiles;
  /** From the state. */
  readonly stored: readonly StoredPlan[];
}

/** For the machine that has the output folder and the state. */
export function jobsWithFolders(spec: CampaignSpec, {out, local, stored}: Folders): (run: RunKey) => Job {
  const {shard} = spec;
  const releases = planFileIn(spec.overrides) === undefined ? (releasesWithBinary(engineOf(spec)) ?? []) : [];
  const changedCount = ({functions}: StoredPlan): number =>
    functions.filter((name) => spec.baseline?.changed.includes(name)).length;
  const own = stored
    .filter(({plan}) => releasesOf(plan).every((release) => releases.includes(release)))
    .filter(({plan}) => missingIntermediary(plan, engineOf(spec)) === undefined)
    .filter((_, index) => index % shard.count === shard.index - 1)
    .sort((a, b) => changedCount(b) - changedCount(a));
  const plans = groupBy(own, ({scenario}) => scenario);
  const files = {...local, sharedFolder: join(out, SHARED_FOLDER)};
  return (run) => {
    const job = measuredJob(spec, run, files);
    if (!offers(engineOf(spec), 'functions')) return job;
    // Every second run, because a scenario with one run in a night would otherwise never get a new plan.
    const round = roundOf(spec, run);
    const plan = round % 2 === 1 ? plans.get(run.scenario)?.[(round - 1) / 2]?.plan : undefined;
    const isWanted = plan !== undefined && avoidedCountIn(plan, avoidedBy(spec, run)) === 0;
    const fits = isWanted && (run.release === undefined || releasesOf(plan).at(-1) === run.release);
    return {...aimedJob(spec, run, fits ? jobWithPlan(job, plan, out, run) : job, out), wantLogs: true};
  };
}

/** The job with this plan. Printed commands name the plan by the record of the run. */
export function jobWithPlan(job: Job, plan: object, out: string, run: RunKey): Job {
  // The plan has the user's settings already.
  const others = job.overrides.filter((one) => !['setting', 'plan-file'].includes(choiceOf(one).kind));
  return {...job, overrides: [planFileOverride(join(out, folderOfRun(run), RECORD_FILE), plan), ...others]};
}
