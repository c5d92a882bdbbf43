// reports/campaign/failing.ts: which causes decide the exit code of a campaign.
import type {CampaignReport, ReportedCause} from './campaign-report.ts';

type Judged = Pick<ReportedCause, 'status' | 'comparison' | 'isDifference'>;

/** Is it there, and not accepted? */
export const isActive = ({status}: Pick<ReportedCause, 'status'>): boolean => status === 'new' || status === 'open';

/** Is it there, and do its runs count as failed? */
export const isViolation = (cause: Judged): boolean => isActive(cause) && cause.isDifference !== true;

/** Does the campaign fail because of it? */
export function isFailing(
  {status, comparison, isDifference}: Judged,
  {failOn}: Pick<CampaignReport, 'failOn'>,
): boolean {
  if (!isActive({status})) return false;
  if (comparison === undefined) return isDifference !== true && (status === 'new' || failOn === 'any');
  const {verdict} = comparison;
  return verdict === 'new' || verdict === failOn || (failOn === 'any' && isDifference !== true);
}

/** A broken guarantee that is neither shown to be old nor to be new. */
export const isUndecided = (cause: Judged): boolean => isViolation(cause) && cause.comparison?.verdict === 'undecided';
