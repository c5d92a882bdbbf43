// cli/campaign/fail-on.ts: `--fail-on` of `campaign` and `campaign merge`, whose default depends on the baseline.
import {InputError} from '../../base/input-error.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import type {FailOn} from '../../reports/campaign/campaign-report.ts';
import type {CampaignSpec} from '../../runs/spec.ts';

export interface FailOnGiven {
  readonly failOn?: FailOn;
  readonly failOnCost?: boolean;
}

/** With a baseline, an undecided cause passes only if the user has asked for `new`. Throws InputError. */
export function failOnOf(
  {failOn: given, failOnCost = false}: FailOnGiven,
  {baseline, targets}: Pick<CampaignSpec, 'baseline' | 'targets'>,
): {readonly failOn: FailOn; readonly passesUndecided: boolean; readonly failsOnCost?: true} {
  if (failOnCost && (baseline === undefined || !targets.some(({scenario}) => scenario === COST)))
    throw new InputError(
      '--fail-on cost: this campaign compares no costs; give it --baseline, and `all` or `cost` as a scenario',
    );
  if (baseline === undefined && given === 'undecided')
    throw new InputError('--fail-on undecided: only a campaign with --baseline has undecided causes; use any or new');
  const failOn = given ?? (baseline === undefined ? 'any' : 'new');
  return {failOn, passesUndecided: given === 'new', ...(failOnCost && {failsOnCost: true})};
}
