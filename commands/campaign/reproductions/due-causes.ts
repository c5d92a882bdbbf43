// commands/campaign/reproductions/due-causes.ts: which causes of a night get a reproduction, and in which order.

import {rankOfSeverity} from '../../../history/findings/severities.ts';
import type {ReportedCause} from '../../../reports/campaign/campaign-report.ts';

/** A proxy is best-effort, so all its failures are minor. These are about its process, and no client would see them. */
const CHECKS_WITHOUT_ANSWER: readonly string[] = ['leaks', 'limits', 'data-race'];

const isNews = ({status, regression}: ReportedCause): boolean => status === 'new' || regression !== undefined;

function isDue(cause: ReportedCause): boolean {
  const {status, severity, intermediary, check, regression} = cause;
  if (status === 'resolved' || status === 'accepted' || (cause.record ?? cause.withheld?.record) === undefined)
    return false;
  // An earlier night has done it. That of a regression must pass on another build, which that night may not have known.
  if (cause.reproduction?.isConfirmed === true && regression === undefined) return false;
  const isOfProxy = intermediary !== undefined && intermediary !== 'clientv3' && !CHECKS_WITHOUT_ANSWER.includes(check);
  return regression !== undefined || (cause.isDifference !== true && (severity !== 'minor' || isOfProxy));
}

/** Regressions, then new causes, then the others. Among each, bugs that etcd knows come last, and the worst first. */
export function dueCauses(causes: readonly ReportedCause[]): ReportedCause[] {
  const rankOf = (cause: ReportedCause): number[] => [
    Number(cause.regression === undefined),
    Number(!isNews(cause)),
    Number(cause.knownBug !== undefined),
    rankOfSeverity(cause.severity),
  ];
  const differenceOf = (a: number[], b: number[]): number => a.map((one, at) => one - (b[at] ?? 0)).find(Boolean) ?? 0;
  return causes.filter(isDue).toSorted((a, b) => differenceOf(rankOf(a), rankOf(b)));
}
