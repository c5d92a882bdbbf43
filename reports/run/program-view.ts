// reports/run/program-view.ts: the user's program in the views of a record. Its failure is never called a violation, which
// is a verdict about etcd.
import {notesAbout} from '../../history/notes.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {verdictOf} from '../../history/verdict.ts';

type Judged = Pick<RunRecord, 'verdict' | 'findings'>;

/** Has the program failed, and nothing else? */
export const hasOnlyProgramFailed = ({verdict, findings}: Judged): boolean =>
  verdict === 'violation' &&
  findings.some(({check}) => check === 'program') &&
  findings.every(({kind, check}) => kind !== 'violation' || check === 'program');

/** The verdict of a record, for people. */
export const verdictWords = (record: Judged): string =>
  hasOnlyProgramFailed(record) ? 'your program failed' : record.verdict;

/** What the checks say about etcd, in a run in which only the program has failed. */
export const aboutEtcdText = ({findings}: Judged): string =>
  verdictOf(findings.filter(({check}) => check !== 'program')) === 'ok'
    ? 'etcd kept its guarantees.'
    : 'A check of etcd has no result.';

/** A command can pause a member without a time. That is a step of the operator, but clients meet it as a fault. */
export function withPauses({timeline, plan}: Pick<RunRecord, 'timeline' | 'plan'>): readonly TimelineEvent[] {
  if (plan['served'] === undefined) return timeline;
  const steps = notesAbout(timeline, 'step');
  const pauses = steps.flatMap(({atUs, member, about}, index): TimelineEvent[] => {
    if (about.step.kind !== 'pause') return [];
    const next = steps.slice(index + 1).find((later) => later.member === member && later.about.step.kind !== 'pause');
    return [{kind: 'fault', fault: 'pause', members: [member], atUs, untilUs: next?.atUs, detail: 'SIGSTOP'}];
  });
  return [...timeline, ...pauses];
}
