// runs/guide/guide.ts: what the runs of a campaign have reached so far. It is the same for the model and for binaries; only what a run can show differs.
import {hashText} from '../../base/digest.ts';
import {KnownBlocks} from '../../cluster/binary/etcd-blocks.ts';
import {engineOf, offers} from '../../history/engine.ts';
import {choiceOf, planFileOverride} from '../../history/overrides.ts';
import type {Job} from '../jobs/job.ts';
import type {JobResult} from '../jobs/job-result.ts';

/** What one run has shown. It may omit what the guide knew before. */
interface Reached {
  readonly functions: readonly string[];
  /** See situationsOf(). */
  readonly situations: readonly string[];
  /** The hashes of the blocks of code that it has executed. */
  readonly blocks: readonly number[];
}

/** Marked places, what faults have met, and pairs of events. */
const situationsOf = ({marks, situations = [], pairs = []}: JobResult): string[] => [
  ...Object.keys(marks),
  ...situations,
  ...pairs,
];

export const reachedBy = (result: JobResult): Reached => ({
  functions: result.functions ?? [],
  situations: situationsOf(result),
  blocks: (result.newBlocks ?? []).map((name) => hashText(name)),
});

/** The job with this plan. `record`: where its record will be, which names the plan in printed commands. */
export function jobWithPlan<J extends Job>(job: J, plan: object, record: string): J {
  // The plan has the user's settings already.
  const others = job.overrides.filter((one) => !['setting', 'plan-file'].includes(choiceOf(one).kind));
  return {...job, overrides: [planFileOverride(record, plan), ...others]};
}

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

  /** Returns how many of its functions, blocks and situations are new. */
  learn({functions, situations, blocks}: Reached): number {
    return (
      addNew(this.functions, functions).length +
      addNew(this.situations, situations).length +
      this.blocks.add(blocks).length
    );
  }

  /** The job, which on a binary also reports the code that it reaches. */
  measured<J extends Job>(job: J): J {
    return offers(engineOf(job), 'functions') ? {...job, measuresCoverage: true, knownBlocks: this.blocks.hashes} : job;
  }
}
