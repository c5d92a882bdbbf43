// reports/campaign/failing.ts: which causes decide the exit code of a campaign.
import {rankOfSeverity} from '../../history/findings/severities.ts';
import type {FailRules, ReportedCause} from './campaign-report.ts';

type Judged = Pick<ReportedCause, 'status' | 'comparison' | 'isDifference' | 'severity'> & {
  readonly regression?: unknown;
};

/** Is it there, and not accepted? */
export const isActive = ({status}: Pick<ReportedCause, 'status'>): boolean => status === 'new' || status === 'open';

/** Is it there, and do its runs count as failed? */
export const isViolation = (cause: Judged): boolean => isActive(cause) && cause.isDifference !== true;

export const isRegression = (cause: Judged): boolean => isActive(cause) && cause.regression !== undefined;

/** Does the campaign fail because of it? */
export function isFailing(cause: Judged, {failOn, failOnSeverity}: FailRules): boolean {
  const {status, comparison, isDifference, severity} = cause;
  if (!isActive(cause)) return false;
  if (failOn === 'regression') {
    const isSevere = failOnSeverity !== undefined && rankOfSeverity(severity) <= rankOfSeverity(failOnSeverity);
    return isRegression(cause) || (isViolation(cause) && status === 'new' && isSevere);
  }
  if (comparison === undefined) return isDifference !== true && (status === 'new' || failOn === 'any');
  const {verdict} = comparison;
  return verdict === 'new' || verdict === failOn || (failOn === 'any' && isDifference !== true);
}

/** A broken guarantee that is neither shown to be old nor to be new. */
export const isUndecided = (cause: Judged): boolean => isViolation(cause) && cause.comparison?.verdict === 'undecided';
