// runs/schedule/change-aim.ts: keeps the plans that have executed a part of the change, and varies those that have reached
// its rarest part. A variation that gets one branch further is kept too, so the search moves into new code step by step.
import {Random} from '../../base/random.ts';
import {type Recipe, variationOf} from '../../scenarios/search/recipe.ts';
import type {ResultLine} from '../output/result-line.ts';

/** Of each part of the change, the latest ones. */
const PARENTS_MAX = 8;
/** What more of the runs execute needs no help. */
const RARE_PART = 0.75;

/** A changed line or function. */
interface Target {
  /** The runs that have executed it, and those that were meant to. */
  runCount: number;
  attemptCount: number;
  readonly parents: Recipe[];
}

export class ChangeAim {
  private readonly targets = new Map<string, Target>();
  private runCount = 0;

  /** Takes each run of the search once. A run that has failed is no parent: its variations would only fail again. */
  learn({calls = {}, recipe, verdict}: Pick<ResultLine, 'calls' | 'recipe' | 'verdict'>): void {
    this.runCount++;
    for (const name of Object.keys(calls)) {
      const target = this.targets.getOrInsertComputed(name, () => ({runCount: 0, attemptCount: 0, parents: []}));
      target.runCount++;
      if (recipe !== undefined && verdict === 'ok') target.parents.push(recipe);
      if (target.parents.length > PARENTS_MAX) target.parents.shift();
    }
  }

  /** Undefined: nothing is known, or most runs execute all that is, so a new plan is as good. */
  variation(seed: number): Recipe | undefined {
    const rare = [...this.targets.values()].filter(
      ({runCount, parents}) => parents.length > 0 && runCount < RARE_PART * this.runCount,
    );
    // Attempts count too, or a line that one run has reached by luck would get all the others.
    const [target] = rare.sort((a, b) => a.runCount + a.attemptCount - (b.runCount + b.attemptCount));
    if (target === undefined) return undefined;
    target.attemptCount++;
    const random = Random.fromSeed(seed).stream('variation');
    return variationOf(random.pick(target.parents), random);
  }
}
