// commands/campaign/guide/kept-plans.ts: the plans of runs that reached something new, and the variations that a guided
// search makes of them. On binaries, a variation also gets faults at functions that its parent has reached.
import {Random} from '../../../base/random.ts';
import {RANDOM_CALL_SEED_MAX} from '../../../cluster/traffic/traffic-schema.ts';
import {engineOf, offers} from '../../../history/engine.ts';
import {choiceOf, planFileIn, planFileOverride} from '../../../history/overrides.ts';
import {ALL_SCENARIOS} from '../../../scenarios/catalog.ts';
import {type Plan, parsePlan} from '../../../scenarios/plan/plan.ts';
import {validPlan} from '../../../scenarios/plan/valid-plan.ts';
import {changedPlan} from '../../../scenarios/search/change-plan.ts';
import {withBusyWorkloads} from '../../../scenarios/search/draw-workloads.ts';
import {drawFunctionFault, withFaults} from '../../../scenarios/search/function-faults.ts';
import {DISK_MOMENTS} from '../../../sim/function-traps.ts';
import type {Job} from '../runs/job.ts';

/** For each scenario; the oldest ones are replaced. */
const KEPT_MAX = 200;
const DRAWN_PARENT_COUNT = 3;
/** One variation in so many keeps the random requests of its parent, which may be what has reached a function. */
const SAME_REQUESTS_ONE_IN = 4;
const STALL_COUNT = 10;
const CRASH_COUNT = 2;
/** A few functions are enough to aim at, and to say why a plan was kept. */
const FUNCTIONS_MAX = 200;

/** These steps fail if one request gets no answer, so a fault that was added to them would be a false alarm. */
const NEED_EVERY_ANSWER: readonly string[] = ['audit', 'damage-value', 'spend-revisions'];

export interface KeptPlan {
  readonly plan: Plan;
  /** The Go functions that it was the first to reach, and the changed ones that it has reached. */
  readonly functions: readonly string[];
  /** Calls of changed functions per event. */
  readonly callRate?: number;
}

/** The job with this plan. `record`: where its record will be, which names the plan in printed commands. */
export function jobWithPlan(job: Job, plan: Plan, record: string): Job {
  // The plan has the user's settings already.
  const others = job.overrides.filter((one) => !['setting', 'plan-file'].includes(choiceOf(one).kind));
  return {...job, overrides: [planFileOverride(record, plan), ...others]};
}

/** `mvcc.(*store).Compact` has the neighbours that begin with `mvcc.(*store).`, and `mvcc.New` those of `mvcc.`. */
const ownerOf = (name: string): string => /^[^.]*\.(?:\([^)]*\)\.)?/.exec(name)?.[0] ?? name;

/** Otherwise all variations of a plan would send the same random requests. */
function withOtherRequests(plan: Plan, seed: number): Plan {
  if (plan.traffic.randomCallSeed === undefined) return plan;
  return {...plan, traffic: {...plan.traffic, randomCallSeed: seed % RANDOM_CALL_SEED_MAX}};
}

/** Otherwise the scenario or the user has chosen the clients. */
function takesAnyWorkloads({scenario, overrides}: Job): boolean {
  const isChosen =
    planFileIn(overrides) !== undefined || overrides.some(({path}) => /^traffic($|\.workloads)/.test(path));
  return !isChosen && ALL_SCENARIOS.some(({name, hasPlainTraffic}) => name === scenario && hasPlainTraffic !== true);
}

/** Always the busiest one would leave the situations of the others untried. */
const busiestOfSome = (plans: readonly KeptPlan[], random: Random): KeptPlan =>
  Array.from({length: DRAWN_PARENT_COUNT}, () => random.pick(plans)).reduce((best, one) =>
    (one.callRate ?? 0) > (best.callRate ?? 0) ? one : best,
  );

export class KeptPlans {
  private readonly byScenario = new Map<string, readonly KeptPlan[]>();
  private readonly changed: ReadonlySet<string>;
  private readonly reached = new Set<string>();

  /** `changed`: the functions that differ from the baseline. */
  constructor(changed: readonly string[] = []) {
    this.changed = new Set(changed);
  }

  /** Notes that these functions have run, and returns those that are new. */
  reach(functions: readonly string[]): string[] {
    const added = functions.filter((name) => !this.reached.has(name));
    for (const name of added) this.reached.add(name);
    return added;
  }

  /** Of these functions, those that are worth storing with a plan. */
  notable(functions: readonly string[], added: readonly string[]): string[] {
    return [...new Set([...functions.filter((name) => this.changed.has(name)), ...added.slice(-FUNCTIONS_MAX)])];
  }

  keep(scenario: string, kept: KeptPlan): void {
    this.byScenario.set(scenario, [...(this.byScenario.get(scenario) ?? []), kept].slice(-KEPT_MAX));
  }

  /** Undefined, for half of the jobs: it runs the plan of its own seed. */
  vary(job: Job): Plan | undefined {
    const random = Random.fromSeed(job.seed).stream(`guide ${job.scenario}`);
    const all = this.byScenario.get(job.scenario) ?? [];
    if (all.length === 0 || random.below(2) > 0) return undefined;
    const aimed = all.filter(({callRate = 0}) => callRate > 0);
    const parent = aimed.length > 0 ? busiestOfSome(aimed, random) : random.pick(all);
    const other = random.pick(all).plan;
    if (!offers(engineOf(job), 'functions')) return changedPlan(parent.plan, other, random);
    if (parent.plan.steps.some(({kind}) => NEED_EVERY_ANSWER.includes(kind))) return undefined;
    const plain = {...parent.plan, faults: parent.plan.faults.filter(({kind}) => kind !== 'function')};
    const changed = (random.below(2) === 0 ? changedPlan(plain, other, random) : undefined) ?? plain;
    const plan = changed.steps.length === 0 && takesAnyWorkloads(job) ? withBusyWorkloads(changed, random) : changed;
    const places = this.placesFor(parent);
    const faults = Array.from({length: STALL_COUNT + CRASH_COUNT}, (_, index) =>
      drawFunctionFault(plan, random, {crashes: index < CRASH_COUNT, name: random.pick(random.pick(places))}),
    );
    const varied = withFaults(
      random.below(SAME_REQUESTS_ONE_IN) === 0 ? plan : withOtherRequests(plan, job.seed),
      faults,
    );
    // Some plans must have no faults, and an invalid one would end the campaign.
    return validPlan(varied, parsePlan) === undefined ? undefined : varied;
  }

  /** Groups of functions that are equally likely to get a fault. Undefined stands for a function that the seed draws. */
  private placesFor({functions}: KeptPlan): (readonly (string | undefined)[])[] {
    const changed = functions.filter((name) => this.changed.has(name));
    const owners = new Set([...this.changed].map(ownerOf));
    const around = [...this.reached].filter((name) => owners.has(ownerOf(name)));
    const groups = [changed, around, around, functions, [undefined], Object.values(DISK_MOMENTS).flat()];
    return groups.filter((group) => group.length > 0);
  }
}
