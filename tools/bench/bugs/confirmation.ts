// tools/bench/bugs/confirmation.ts: which bug a failed run has found. Its plan must fail with that bug alone, and pass without it.
// Acts and the table of symptoms only say which bug to try first.
import {ownCondition} from '../../../explain/cause/own-condition.ts';
import type {Observed} from '../../../explain/repeat/experiments.ts';
import {exactSymptomOf} from '../../../history/findings/same-failure.ts';
import {violationsIn} from '../../symptoms/generated-runs.ts';
import type {CampaignRun} from './campaign-runs.ts';
import {withOnly} from './subjects.ts';

/** Any bug moves the timing, so one seed could pass or fail by chance. */
const OTHER_SEEDS = [1, 2];

interface Confirmed {
  readonly id: string;
  readonly symptom: string;
}

/** The bug that has acted last for a finding, and if possible one that is known to have its symptom. */
function suspectOf({record, acts}: Observed, open: readonly string[]): string | undefined {
  const acted = [...new Set(acts.map(({change}) => change).reverse())].filter((id) => open.includes(id));
  const firstWith = (kind: string): string | undefined =>
    acted.find((id) => violationsIn(record).some((one) => ownCondition(id, one, acts, record).kind === kind));
  return firstWith('occurred') ?? firstWith('unlisted');
}

export class Confirmation {
  /** The symptoms of runs without any bug. They count only for a bug that is known to have them. */
  private readonly background = new Set<string>();

  /** `open`: the bugs that the run had. */
  bugOf({make}: Pick<CampaignRun, 'make'>, run: Observed, open: readonly string[]): Confirmed | undefined {
    const passesWithout = (variation: number): boolean => {
      const made = make(withOnly([]), variation);
      for (const one of made === undefined ? [] : violationsIn(made.record)) this.background.add(exactSymptomOf(one));
      return made !== undefined && made.record.verdict !== 'violation';
    };
    if (run.record.verdict !== 'violation' || !passesWithout(0)) return undefined;
    const alone = (id: string | undefined, variation = 0): Confirmed | undefined => {
      const made = id === undefined ? undefined : make(withOnly([id]), variation);
      return id === undefined || made === undefined ? undefined : this.ownFailure(id, made);
    };
    const byHalves = (ids: readonly string[]): string | undefined => {
      if (ids.length <= 1) return ids[0];
      const half = ids.slice(0, ids.length >> 1);
      return byHalves(make(withOnly(half))?.record.verdict === 'violation' ? half : ids.slice(half.length));
    };
    const suspect = suspectOf(run, open);
    let confirmed = alone(suspect) ?? alone(byHalves(open.filter((id) => id !== suspect)));
    for (const variation of OTHER_SEEDS) confirmed ??= alone(suspect, variation);
    return confirmed !== undefined && OTHER_SEEDS.every(passesWithout) ? confirmed : undefined;
  }

  private ownFailure(id: string, {record, acts}: Observed): Confirmed | undefined {
    const own = violationsIn(record).find(
      (one) => !this.background.has(exactSymptomOf(one)) || ownCondition(id, one, acts, record).kind === 'occurred',
    );
    return own && {id, symptom: exactSymptomOf(own)};
  }
}
