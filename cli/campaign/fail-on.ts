// cli/campaign/fail-on.ts: `--fail-on` of `campaign` and `campaign merge`, whose default depends on the baseline.
import {InputError} from '../../base/input-error.ts';
import type {CampaignSpec} from '../../commands/campaign/spec.ts';
import type {FailOn} from '../../reports/campaign/campaign-report.ts';

/** With a baseline, an undecided cause passes only if the user has asked for `new`. Throws InputError. */
export function failOnOf(
  given: FailOn | undefined,
  {baseline}: Pick<CampaignSpec, 'baseline'>,
): {readonly failOn: FailOn; readonly passesUndecided: boolean} {
  if (baseline === undefined && given === 'undecided')
    throw new InputError('--fail-on undecided: only a campaign with --baseline has undecided causes; use any or new');
  return {failOn: given ?? (baseline === undefined ? 'any' : 'new'), passesUndecided: given === 'new'};
}
