// cli/campaign/fail-on.ts: `--fail-on` of `campaign` and `campaign merge`, whose default depends on the baseline.
import {InputError} from '../../base/input-error.ts';
import {rankOfSeverity, type Severity} from '../../history/findings/severities.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import type {FailOn, FailRules} from '../../reports/campaign/campaign-report.ts';
import {type CampaignSpec, isReview} from '../../runs/spec.ts';
import {nightsBefore, type State} from '../../runs/state/state.ts';

export interface FailOnGiven {
  readonly failOn?: FailOn;
  readonly failOnSeverities?: readonly Severity[];
  readonly failOnCost?: boolean;
}

/** A severity says what fails beside regressions. */
export const failsOnRegression = ({failOn, failOnSeverities = []}: FailOnGiven): boolean =>
  failOn === 'regression' || failOnSeverities.length > 0;

/**
 * With a baseline, an undecided cause passes only if the user has asked for `new`. To a first night, every cause is new, so
 * no severity fails it. Throws InputError.
 */
export function failOnOf(
  options: FailOnGiven,
  spec: Pick<CampaignSpec, 'id' | 'baseline' | 'past' | 'targets'>,
  state: State,
): FailRules & {readonly passesUndecided: boolean; readonly failsOnCost?: true} {
  const {failOn: given, failOnSeverities: severities = [], failOnCost = false} = options;
  const comparesCosts = spec.targets.some(({scenario}) => scenario === COST);
  if (failOnCost && spec.past === undefined && !comparesCosts)
    throw new InputError(
      '--fail-on cost: this campaign compares no costs; give it --baseline, and `all` or `cost` as a scenario',
    );
  if (!isReview(spec) && given === 'undecided')
    throw new InputError('--fail-on undecided: only a campaign with --baseline has undecided causes; use any or new');
  const ofCost = failOnCost && comparesCosts && {failsOnCost: true as const};
  if (!failsOnRegression(options))
    return {failOn: given ?? (isReview(spec) ? 'new' : 'any'), passesUndecided: given === 'new', ...ofCost};
  const [severity] = severities.toSorted((a, b) => rankOfSeverity(b) - rankOfSeverity(a));
  if (given !== undefined && given !== 'regression')
    throw new InputError(`--fail-on ${given} includes ${severity} already; use one of them`);
  if (spec.past === undefined)
    throw new InputError(
      `--fail-on ${given ?? severity} is for a nightly campaign with --binary and without --baseline; here, use --fail-on new`,
    );
  const isFirst = nightsBefore(state, spec.id).length === 0;
  return {failOn: 'regression', failOnSeverity: isFirst ? undefined : severity, passesUndecided: false, ...ofCost};
}
