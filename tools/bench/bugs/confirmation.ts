// tools/bench/bugs/confirmation.ts: which bug a failed run has found. It must fail with that bug alone, after the bug has acted for
// the finding, and pass without it. The table of symptoms only orders the suspects.
import {ownCondition} from '../../../explain/cause/own-condition.ts';
import type {Observed} from '../../../explain/repeat/experiments.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {exactSymptomOf} from '../../../history/findings/same-failure.ts';
import {violationsIn} from '../../symptoms/generated-runs.ts';
import type {CampaignRun} from './campaign-runs.ts';
import {withOnly} from './subjects.ts';

/** Any bug moves the timing, so one seed could pass by chance where the plan has another problem. */
const SEEDS_WITHOUT = 3;
/** Some bugs act in nearly every run. They are tried last, and not in each run. */
const SUSPECTS_MAX = 3;

const findingsOf = (id: string, {record, acts}: Observed): Finding[] =>
  violationsIn(record).filter((one) => ownCondition(id, one, acts, record).kind !== 'absent');

export class Confirmation {
  /** How often a bug was tried in vain. */
  private readonly acquittals = new Map<string, number>();

  /** `open`: the bugs that the failed run had. */
  bugOf({make}: Pick<CampaignRun, 'make'>, failed: Observed, open: readonly string[]): {id: string; symptom: string} | undefined {
    const suspects = this.suspectsOf(failed, open);
    const passesWithout = (variation: number): boolean => {
      const made = make(withOnly([]), variation);
      return made !== undefined && made.record.verdict !== 'violation';
    };
    if (suspects.length === 0 || !passesWithout(0)) return undefined;
    // The other bugs have moved the timing too, so the first suspect gets a second and a third seed.
    const attempts = [...suspects.map((id) => ({id, variation: 0})), ...suspects.slice(0, 1).flatMap((id) => [1, 2].map((variation) => ({id, variation})))];
    for (const {id, variation: ownVariation} of attempts) {
      const alone = make(withOnly([id]), ownVariation);
      const [own] = alone === undefined ? [] : findingsOf(id, alone);
      if (own === undefined) {
        this.acquittals.set(id, this.acquittalsOf(id) + 1);
        continue;
      }
      for (let variation = 1; variation < SEEDS_WITHOUT; variation++) if (!passesWithout(variation)) return undefined;
      return {id, symptom: exactSymptomOf(own)};
    }
    return undefined;
  }

  private acquittalsOf(id: string): number {
    return this.acquittals.get(id) ?? 0;
  }

  /** Those that are known to have the symptom come first, and of equal ones, the one that has acted last. */
  private suspectsOf(failed: Observed, open: readonly string[]): string[] {
    const {record, acts} = failed;
    const isKnownFor = (id: string): boolean =>
      violationsIn(record).some((one) => ownCondition(id, one, acts, record).kind === 'occurred');
    return [...new Set(acts.map(({change}) => change).reverse())]
      .filter((id) => open.includes(id) && findingsOf(id, failed).length > 0)
      .sort((a, b) => Number(isKnownFor(b)) - Number(isKnownFor(a)) || this.acquittalsOf(a) - this.acquittalsOf(b))
      .slice(0, SUSPECTS_MAX);
  }
}
