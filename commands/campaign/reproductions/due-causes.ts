// commands/campaign/reproductions/due-causes.ts: which causes of a night get a reproduction, and in which order.

import {rankOfSeverity} from '../../../history/findings/severities.ts';
import type {ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {isConfirmed} from '../../../reports/confirmation.ts';
import {awaitsRun, lacksRun, type Progress} from './reproduction.ts';

/** A proxy is best-effort, so all its failures are minor. These are about its process, and no client would see them. */
const CHECKS_WITHOUT_ANSWER: readonly string[] = ['leaks', 'limits', 'data-race'];

const isNews = ({status, regression}: ReportedCause): boolean => status === 'new' || regression !== undefined;

function matters(cause: ReportedCause): boolean {
  const {status, severity, intermediary, check, regression} = cause;
  if (status === 'resolved' || status === 'accepted' || (cause.record ?? cause.withheld?.record) === undefined)
    return false;
  const isOfProxy = intermediary !== undefined && intermediary !== 'clientv3' && !CHECKS_WITHOUT_ANSWER.includes(check);
  return regression !== undefined || (cause.isDifference !== true && (severity !== 'minor' || isOfProxy));
}

const isWaiting = ({regression}: ReportedCause, progress: Progress | undefined): boolean =>
  progress !== undefined && awaitsRun(progress, regression !== undefined);

/** An earlier night has done it. */
const isDone = (cause: ReportedCause, progress: Progress | undefined): boolean =>
  progress?.confirmation !== undefined &&
  isConfirmed(progress.confirmation) &&
  !lacksRun(progress.confirmation, cause.regression !== undefined);

/**
 * No cause gets another turn while one has had fewer. Among equals: regressions, then new causes, then the others. Among each,
 * bugs that etcd knows come last, and the worst first.
 */
export function dueCauses(
  causes: readonly ReportedCause[],
  progressOf: (cause: ReportedCause) => Progress | undefined,
): ReportedCause[] {
  const turnOf = (cause: ReportedCause): number => {
    const turnCount = progressOf(cause)?.turnCount ?? 0;
    // A script that still lacks its first run goes first, while the searches for other causes have none to run.
    return turnCount === 1 && isWaiting(cause, progressOf(cause)) ? -1 : turnCount;
  };
  const rankOf = (cause: ReportedCause): number[] => [
    turnOf(cause),
    Number(cause.regression === undefined),
    Number(!isNews(cause)),
    Number(cause.knownBug !== undefined),
    rankOfSeverity(cause.severity),
  ];
  const differenceOf = (a: number[], b: number[]): number => a.map((one, at) => one - (b[at] ?? 0)).find(Boolean) ?? 0;
  return causes
    .filter((cause) => matters(cause) && !isDone(cause, progressOf(cause)))
    .toSorted((a, b) => differenceOf(rankOf(a), rankOf(b)));
}
