// runs/schedule/campaign-jobs.ts: the job of a campaign's run, with what the report needs measured, and with its plan: one that
// is known to reach the change, a variation of one that has reached it, one that the state has kept, or a new one.
// Guarantee: without a time limit, a job depends only on its run. With one, the line of the run says what was chosen.

import {join} from 'node:path';
import {isDeepStrictEqual} from 'node:util';
import {must} from '../../base/assert.ts';
import {hashText} from '../../base/digest.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {programHashesOf} from '../../cluster/engines/binary/etcd-functions.ts';
import {engineOf, offers, releasesWithBinary} from '../../history/engine.ts';
import {buildsIn, choiceOf, planFileIn, planFileOverride} from '../../history/overrides.ts';
import {type Plan, releasesOf} from '../../scenarios/plan/plan.ts';
import {missingIntermediary} from '../../scenarios/plan/setup-problem.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {withIntermediaryStalls} from '../../scenarios/search/change-stalls.ts';
import {type Limit, withLoweredLimit} from '../../scenarios/search/lowered-limits.ts';
import type {Recipe} from '../../scenarios/search/recipe.ts';
import {limitsOfServer} from '../baseline/change/changed-limits.ts';
import {aimOf, seedsThatReach} from '../baseline/change/rare-functions.ts';
import type {Job} from '../jobs/job.ts';
import {isBeginning, jobOf, type LocalFiles} from '../local-files.ts';
import {keyOfLine, type ResultLine} from '../output/result-line.ts';
import {folderOfRun} from '../output/result-store.ts';
import {buildWithDecisions} from '../results/branches.ts';
import {type CampaignSpec, isUnchanged, type RunKey, SEARCH} from '../spec.ts';
import type {StoredPlan} from '../state/stored-plans.ts';
import {attemptWithout, avoidedCountIn, avoidsIn} from './avoid.ts';
import {ChangeAim} from './change-aim.ts';
import {hasChange} from './policy.ts';

/** In the output folder; see ExperimentsTask. */
const SHARED_FOLDER = 'reached';
/** One of so many runs about a change has a new plan, for the parts of it that nothing has reached yet. */
const NEW_ONE_IN = 4;
/** The others keep the limits of the change, because only a wrong answer counts at a small one. */
const LOWERED_ONE_IN = 3;
/** Such a run can show only wrong answers. */
const LOWERED_AT_NIGHT_ONE_IN = 10;

/** A start and an end cost as much as a stretch of requests and faults, so in a night several of those share them. */
export const STRETCH_COUNT = 3;
/** Short runs try more settings in the same time, and give a frequent cause a run that shrinks quickly. */
const SHORT_ONE_IN = 4;
/** On a new build, these have one stretch. They find its frequent causes, whose pages and explanations repeat them. */
const FIRST_ROUNDS = 32;

/** For any machine. */
export function measuredJob(spec: CampaignSpec, run: RunKey, local: LocalFiles): Job {
  const change = spec.baseline;
  const measuresCoverage = offers(engineOf(spec), 'functions');
  const build = buildWithDecisions(spec);
  const decisionsIn = build && programHashesOf(build);
  return {...jobOf(spec, run, local), measuresCoverage, decisionsIn, counted: change?.changed, diff: change?.diff};
}

/** Counts the seeds of this shard from 0. */
const roundOf = ({seeds, shard}: CampaignSpec, {seed}: RunKey): number =>
  Math.floor((seed - seeds.first) / shard.count);

/** The user's own plan, faults, requests and intermediary stay as they are. */
const hasOwnMoves = ({overrides}: CampaignSpec): boolean =>
  planFileIn(overrides) !== undefined || overrides.some(({path}) => /^(?:faults|requests|through)\b/.test(path));

const isAboutChange = (spec: CampaignSpec, run: RunKey): boolean =>
  (spec.baseline?.changed.length ?? 0) > 0 && isBeginning(spec, run);

function limitsToLower(spec: CampaignSpec, run: RunKey): readonly Limit[] {
  if (spec.baseline === undefined) {
    const build = Object.values(buildsIn(spec.overrides) ?? {}).at(-1);
    const isTurn = roundOf(spec, run) % LOWERED_AT_NIGHT_ONE_IN === LOWERED_AT_NIGHT_ONE_IN - 1;
    return isTurn && build?.flags !== undefined ? limitsOfServer(build) : [];
  }
  const isTurn = isAboutChange(spec, run) && roundOf(spec, run) % LOWERED_ONE_IN === 1;
  return isTurn ? (spec.baseline?.largeLimits ?? []) : [];
}

/** Undefined: the plan of its seed. The runs about a change have that, because the baseline repeats them. */
function stretchCountOf(spec: CampaignSpec, run: RunKey): number | undefined {
  const round = roundOf(spec, run);
  const isFree = spec.limits.takesTurns === true && !(hasChange(spec) && isBeginning(spec, run));
  if (!isFree || round % SHORT_ONE_IN === 0) return undefined;
  return isUnchanged(spec) || round >= FIRST_ROUNDS ? STRETCH_COUNT : 1;
}

/** The change may be in what triggers a listed bug, so its runs avoid nothing. */
function avoidedBy(spec: CampaignSpec, run: RunKey): readonly string[] {
  const {avoided = []} = spec.limits;
  const isFree = run.scenario !== SEARCH || (spec.baseline !== undefined && isBeginning(spec, run));
  return !isFree && avoidsIn(roundOf(spec, run), avoided) ? avoided : [];
}

const nameOfRun = ({seed, release}: RunKey): string => `${seed} ${release}`;

/** A plan that some earlier run has had. The first releases did not keep its recipe. */
interface KnownPlan {
  readonly plan?: Plan | undefined;
  readonly recipe?: Recipe | undefined;
}

/** Only the machine with the output folder and the state has these. */
interface Folders {
  readonly out?: string;
  readonly stored?: readonly StoredPlan[];
}

export class CampaignJobs {
  private readonly spec: CampaignSpec;
  private readonly local: LocalFiles;
  private readonly out: string | undefined;
  /** By scenario, those that reach most of the change first. */
  private readonly stored: ReadonlyMap<string, readonly StoredPlan[]>;
  /** Of the search: the plans of the state that reach the change, and then the shipped ones. */
  private readonly reaching: readonly KnownPlan[];
  private readonly aim = new ChangeAim();
  private readonly variations = new Map<string, Recipe>();
  /** Choosing one takes several draws, and a failed run is asked for again and again. */
  private readonly recipes = new Map<string, Recipe>();
  private readonly learned = new Set<string>();

  constructor(spec: CampaignSpec, local: LocalFiles, {out, stored = []}: Folders = {}) {
    const {shard, baseline} = spec;
    const engine = engineOf(spec);
    const changed = baseline?.changed ?? [];
    const changedCount = ({functions}: StoredPlan): number => functions.filter((name) => changed.includes(name)).length;
    const isOwn = (_: unknown, index: number): boolean => index % shard.count === shard.index - 1;
    const releases = planFileIn(spec.overrides) === undefined ? (releasesWithBinary(engine) ?? []) : [];
    // On an unchanged build, they would reach what they have reached already.
    const own = (offers(engine, 'functions') && !isUnchanged(spec) ? stored : [])
      .filter(({plan}) => releasesOf(plan).every((release) => releases.includes(release)))
      .filter(({plan}) => missingIntermediary(plan, engine) === undefined)
      .filter(isOwn)
      .sort((a, b) => changedCount(b) - changedCount(a));
    const shipped = seedsThatReach(aimOf(baseline)).map((seed): KnownPlan => ({recipe: {seed, hasOneRelease: true}}));
    this.spec = spec;
    this.local = out === undefined ? local : {...local, sharedFolder: join(out, SHARED_FOLDER)};
    this.out = out;
    this.stored = Map.groupBy(own, ({scenario}) => scenario);
    this.reaching = [
      ...own.filter((one) => one.scenario === SEARCH && changedCount(one) > 0),
      ...shipped.filter(isOwn),
    ];
  }

  /** The job of a run that is about to be made. */
  begin(run: RunKey): Job {
    const {spec} = this;
    const round = roundOf(spec, run);
    const isAimed = run.scenario === SEARCH && isAboutChange(spec, run) && !hasOwnMoves(spec);
    const isFree = round % NEW_ONE_IN !== 0 && this.reachingPlanOf(run) === undefined;
    if (isAimed && isFree && spec.limits.timeMs !== undefined && !this.variations.has(nameOfRun(run))) {
      const variation = this.aim.variation(jobOf(spec, run, this.local).seed);
      if (variation !== undefined) this.variations.set(nameOfRun(run), variation);
    }
    return this.jobOf(run);
  }

  /** Takes the lines of this machine, of workers and of earlier attempts, each as often as it comes. */
  learn(line: ResultLine): void {
    const run = keyOfLine(line);
    if (run.scenario !== SEARCH || !isAboutChange(this.spec, run) || this.learned.has(nameOfRun(run))) return;
    this.learned.add(nameOfRun(run));
    if (line.isVaried === true && line.recipe !== undefined) this.variations.set(nameOfRun(run), line.recipe);
    this.aim.learn(line);
  }

  /** Is its plan one that the run alone does not tell? */
  isVaried(run: RunKey): boolean {
    return run.scenario === SEARCH && this.variations.has(nameOfRun(run));
  }

  jobOf(run: RunKey): Job {
    const {spec, out} = this;
    const measured = measuredJob(spec, run, this.local);
    const job = out !== undefined && offers(engineOf(spec), 'functions') ? {...measured, wantLogs: true} : measured;
    if (run.scenario !== SEARCH || hasOwnMoves(spec)) return this.withPlan(job, run, this.storedPlanOf(run)?.plan);
    const variation = this.variations.get(nameOfRun(run));
    const known = variation ? {recipe: variation} : (this.reachingPlanOf(run) ?? this.storedPlanOf(run));
    const {plan, recipe}: KnownPlan = known ?? {
      recipe: this.recipes.getOrInsertComputed(nameOfRun(run), () => this.newRecipeOf(run, job)),
    };
    const isOfSeed = known === undefined && isDeepStrictEqual(recipe, {seed: job.seed});
    const limits = limitsToLower(spec, run);
    if (isOfSeed && limits.length === 0) return {...job, recipe};
    const drawn = this.withStalls(plan ?? this.planOf(must(recipe, 'it has no plan'), job), run);
    return {
      ...this.withPlan(job, run, limits.length === 0 ? drawn : withLoweredLimit(drawn, limits, job.seed)),
      recipe,
    };
  }

  private withPlan(job: Job, run: RunKey, plan: Plan | undefined): Job {
    return plan === undefined ? job : jobWithPlan(job, plan, this.out ?? '', run);
  }

  private planOf({hasOneRelease, ...drawn}: Recipe, job: Job): Plan {
    const release = this.spec.baseline?.replaces;
    const isChosen = job.overrides.some(({path}) => path === 'cluster.release' || path === 'path');
    const one = hasOneRelease === true && release !== undefined && !isChosen ? [release] : [];
    const overrides = [...job.overrides, ...one.map((value) => ({path: 'cluster.release', value}))];
    return planOf(SEARCH, {...drawn, overrides});
  }

  /** Every second run through a changed client or proxy stalls there. */
  private withStalls(plan: Plan, run: RunKey): Plan {
    const {spec} = this;
    const {intermediaries = []} = isAboutChange(spec, run) && roundOf(spec, run) % 2 === 1 ? (spec.baseline ?? {}) : {};
    const {program, flags} = plan.through ?? {};
    const lines = intermediaries
      .filter((one) => one.program === program && (one.package ?? flags?.['package']) === flags?.['package'])
      .flatMap(({stallLines}) => stallLines);
    return (lines.length > 0 ? withIntermediaryStalls(plan, lines, run.seed) : undefined) ?? plan;
  }

  /** They take turns with other plans, so that variations need not wait for the last of them. */
  private reachingPlanOf(run: RunKey): KnownPlan | undefined {
    const round = roundOf(this.spec, run);
    const known = round % 2 === 0 && isAboutChange(this.spec, run) ? this.reaching[round / 2] : undefined;
    return known?.plan === undefined || this.fits(known.plan, run) ? known : undefined;
  }

  /** Every second run, because a scenario with one run in a night would otherwise never get a new plan. */
  private storedPlanOf(run: RunKey): StoredPlan | undefined {
    const {spec} = this;
    const round = roundOf(spec, run);
    const isFree = round % 2 === 1 && !(run.scenario === SEARCH && isAboutChange(spec, run));
    const stored = isFree ? this.stored.get(run.scenario)?.[(round - 1) / 2] : undefined;
    return stored !== undefined && this.fits(stored.plan, run) ? stored : undefined;
  }

  private fits(plan: Plan, run: RunKey): boolean {
    const hasRelease = run.release === undefined || releasesOf(plan).at(-1) === run.release;
    return hasRelease && avoidedCountIn(plan, avoidedBy(this.spec, run)) === 0;
  }

  /** Through a changed client or proxy, or without what triggers the listed bugs. */
  private newRecipeOf(run: RunKey, job: Job): Recipe {
    const {spec} = this;
    const {seed} = job;
    const {intermediaries: all = [], sparesMembers} = spec.baseline ?? {};
    const eighths = sparesMembers === true ? 7 : 4;
    const round = roundOf(spec, run);
    const aim = round % 8 < eighths && isBeginning(spec, run) ? all[Math.floor(round / 2) % all.length] : undefined;
    if (aim !== undefined) return {seed, through: {program: aim.program, package: aim.package}};
    const stretchCount = stretchCountOf(spec, run);
    const recipeOf = (attempt: number): Recipe => {
      const short = {seed: attempt === 0 ? seed : hashText(`${seed} ${attempt}`) >>> 0};
      if (stretchCount === undefined) return short;
      // Half of the runs through a client or proxy fail, and it takes up to four more runs to tell whose bug that is.
      return {...short, stretchCount: this.planOf(short, job).through === undefined ? stretchCount : 1};
    };
    return recipeOf(attemptWithout(avoidedBy(spec, run), (attempt) => this.planOf(recipeOf(attempt), job)));
  }
}

/** The job with this plan. Printed commands name the plan by the record of the run. */
export function jobWithPlan(job: Job, plan: object, out: string, run: RunKey): Job {
  // The plan has the user's settings already.
  const others = job.overrides.filter((one) => !['setting', 'plan-file'].includes(choiceOf(one).kind));
  return {...job, overrides: [planFileOverride(join(out, folderOfRun(run), RECORD_FILE), plan), ...others]};
}
