// runs/guide/guide.ts: learns what runs reach, keeps the plans that reached something new, and varies them.
// It is the same for the model and for binaries; only what a run can show differs.
import {hashText} from '../../base/digest.ts';
import {Random} from '../../base/random.ts';
import {KnownBlocks} from '../../cluster/binary/etcd-blocks.ts';
import {engineOf, offers} from '../../history/engine.ts';
import {choiceOf, planFileOverride} from '../../history/overrides.ts';
import {isCasePath} from '../../library/file/run-file.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {changedPlan} from '../../scenarios/search/change-plan.ts';
import {variedPlan} from '../../scenarios/search/mutate.ts';
import type {Change} from '../baseline/change/change.ts';
import {isPartJob, type Job} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';

/**
 * A run is chosen when the run this number of places before it has ended, with any number of threads. So no more run at
 * once.
 */
export const GUIDE_AHEAD = 16;

/** For each scenario; the oldest ones are replaced. */
const KEPT_MAX = 200;
const DRAWN_PARENT_COUNT = 3;

interface KeptPlan {
  readonly plan: Plan;
  /** Calls of changed functions per event. */
  readonly callRate: number;
}

/** What one run has shown. It may omit what the guide knew before. */
export interface Reached extends Pick<JobResult, 'verdict' | 'eventCount'> {
  readonly functions: readonly string[];
  /** See situationsOf(). */
  readonly situations: readonly string[];
  /** The hashes of the blocks of code that it has executed. */
  readonly blocks: readonly number[];
  /** How often it has reached each changed function or line that counts. */
  readonly calls: Readonly<Record<string, number>>;
}

/** Marked places, what faults have met, and pairs of events. Functions alone would prefer a broad search to a deep one. */
const situationsOf = ({marks, situations = [], pairs = []}: JobResult): string[] => [
  ...Object.keys(marks),
  ...situations,
  ...pairs,
];

export const reachedBy = (result: JobResult): Reached => ({
  verdict: result.verdict,
  eventCount: result.eventCount,
  functions: result.functions ?? [],
  situations: situationsOf(result),
  blocks: (result.newBlocks ?? []).map((name) => hashText(name)),
  calls: result.calls ?? {},
});

/** The job with this plan. `record`: where its record will be, which names the plan in printed commands. */
export function jobWithPlan<J extends Job>(job: J, plan: object, record: string): J {
  // The plan has the user's settings already.
  const others = job.overrides.filter((one) => !['setting', 'plan-file'].includes(choiceOf(one).kind));
  return {...job, overrides: [planFileOverride(record, plan), ...others]};
}

/** Always the busiest one would leave the situations of the others untried. */
const busiestOfSome = (plans: readonly KeptPlan[], random: Random): KeptPlan =>
  Array.from({length: DRAWN_PARENT_COUNT}, () => random.pick(plans)).reduce((best, one) =>
    one.callRate > best.callRate ? one : best,
  );

const hasPlan = (job: Job): boolean => !isCasePath(job.scenario) && !isPartJob(job);

function addNew(known: Map<string, number>, names: readonly string[]): string[] {
  const added = [...new Set(names)].filter((name) => !known.has(name));
  for (const name of added) known.set(name, known.size);
  return added;
}

export class Guide {
  /** Each with its place in the order in which they were learned. */
  readonly functions = new Map<string, number>();
  readonly situations = new Map<string, number>();
  private readonly blocks = new KnownBlocks();
  private readonly byScenario = new Map<string, readonly KeptPlan[]>();
  private readonly changed: ReadonlySet<string>;

  /** `change`: how the build differs from its baseline. */
  constructor(change?: Change) {
    this.changed = new Set(change?.changed);
  }

  /** Returns how many of its functions, blocks and situations are new. */
  learn(job: Job, reached: Reached): number {
    const {functions, calls, verdict, eventCount} = reached;
    const blockCount = this.blocks.add(reached.blocks).length;
    const added = addNew(this.functions, functions);
    const situationCount = addNew(this.situations, reached.situations).length;
    const changed = functions.filter((name) => this.changed.has(name));
    const callCount = Object.values(calls).reduce((sum, count) => sum + count, 0);
    const isWorthKeeping = added.length + situationCount + blockCount + changed.length + callCount > 0;
    // Variations of a failed run would mostly fail in the same way.
    if (isWorthKeeping && verdict === 'ok' && hasPlan(job)) {
      const kept = {
        plan: planOf(job.scenario, job),
        callRate: callCount / Math.max(1, eventCount),
      };
      this.byScenario.set(job.scenario, [...(this.byScenario.get(job.scenario) ?? []), kept].slice(-KEPT_MAX));
    }
    return added.length + situationCount + blockCount;
  }

  /** The job as it should run: with `given` or a variation as its plan, and with what the guide wants measured. */
  choose<J extends Job>(job: J, record: string, given?: Plan): J {
    const plan = given ?? this.vary(job);
    const measured = offers(engineOf(job), 'functions')
      ? {...job, measuresCoverage: true, knownBlocks: this.blocks.hashes}
      : job;
    return plan === undefined ? measured : jobWithPlan(measured, plan, record);
  }

  /** Undefined, for about half of the jobs: it runs the plan of its own seed. */
  vary(job: Job): Plan | undefined {
    if (!hasPlan(job)) return undefined;
    const random = Random.fromSeed(job.seed).stream(`guide ${job.scenario}`);
    const all = this.byScenario.get(job.scenario) ?? [];
    const aimed = all.filter(({callRate}) => callRate > 0);
    const isVaried = all.length > 0 && random.below(2) === 0;
    const parent = !isVaried ? undefined : aimed.length > 0 ? busiestOfSome(aimed, random) : random.pick(all);
    if (parent === undefined) return undefined;
    const other = random.pick(all).plan;
    if (parent.plan.subset !== undefined) return variedPlan(parent.plan, other, {engine: engineOf(job), random});
    // A script was written for its own faults, and on binaries each run is too expensive to try others.
    return offers(engineOf(job), 'functions') ? undefined : changedPlan(parent.plan, other, random);
  }
}
