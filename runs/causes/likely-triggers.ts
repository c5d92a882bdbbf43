// runs/causes/likely-triggers.ts: what the plans of a frequent cause have in common, so that later nights can avoid it.
// It is only a guess from their numbers. It names and accepts nothing, and a wrong one costs a feature some of its runs.

import {traitsOf} from '../../explain/cause/triggers.ts';
import {packageOf} from '../../history/findings/component.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isWithheld} from '../secrecy/withhold.ts';
import {type RunKey, SEARCH} from '../spec.ts';
import {blamedFinding} from './culprits.ts';
import {type Group, runCountOf} from './found.ts';

/** The runs that say how usual each trait is. */
const SAMPLE_COUNT = 60;
/** A trait is worth avoiding if the cause fails this part of the runs that have it. */
const FAILING_PART_MIN = 0.15;
/** How many traits may be expected to be in all runs of the cause by chance. */
const CHANCE_MAX = 0.5;

export class LikelyTriggers {
  private readonly planOf: (run: RunKey) => Plan;
  private readonly sample: RunKey[] = [];
  private readonly traits = new Map<number, readonly string[]>();
  private runCount = 0;

  constructor(planOf: (run: RunKey) => Plan) {
    this.planOf = planOf;
  }

  add(run: RunKey): void {
    if (run.scenario !== SEARCH) return;
    this.runCount++;
    if (this.sample.length < SAMPLE_COUNT) this.sample.push(run);
  }

  /** Undefined: the cause is rare, or nothing stands out. */
  of({runs, counts}: Group): string | undefined {
    const own = runs.filter(({scenario, replayOf}) => scenario === SEARCH && replayOf === undefined);
    const [first, ...others] = own;
    if (first === undefined || others.length === 0 || this.sample.length < SAMPLE_COUNT) return undefined;
    // It would tell how to cause the failure.
    if (isWithheld(first.finding)) return undefined;
    const blamed = blamedFinding(first);
    const candidates = this.traitsOf(first);
    const failedCount = runCountOf(counts.filter(({like}) => like.scenario === SEARCH));
    const [rarest] = candidates
      .filter((trait) => others.every((run) => this.traitsOf(run).includes(trait)))
      .map((trait) => ({trait, part: this.partWith(trait)}))
      .filter(({trait, part}) => {
        const isBlamed = trait === (packageOf(blamed) ?? blamed.program);
        const isChance = candidates.length * part ** others.length > CHANCE_MAX;
        return (isBlamed || !isChance) && failedCount >= FAILING_PART_MIN * part * this.runCount;
      })
      .sort((a, b) => a.part - b.part);
    return rarest?.trait;
  }

  /** A trait that the sample lacks is rare, but exists. */
  private partWith(trait: string): number {
    return Math.max(1, this.sample.filter((run) => this.traitsOf(run).includes(trait)).length) / SAMPLE_COUNT;
  }

  private traitsOf(run: RunKey): readonly string[] {
    return this.traits.getOrInsertComputed(run.seed, () => traitsOf(this.planOf(run)));
  }
}
