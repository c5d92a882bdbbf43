// reports/baseline/baseline-page.ts: one run on the tested build and on the baseline, up to their first difference: what the page
// shows, and its sentences. Plain data; all texts are plain.
import {listedName} from '../../base/case-path.ts';
import {counted, exactSeconds} from '../format.ts';

/** In the output of a campaign. */
export const BASELINE_PAGES_FOLDER = 'both-builds';

/** `name`: the printed one of a cause, or of a kind of changed behaviour. */
export const baselinePagePath = (name: string): string => `${BASELINE_PAGES_FOLDER}/${name}.html`;

export interface SharedRequest {
  readonly atUs: number;
  readonly member: string;
  readonly method: string;
  readonly request: string;
}

/** One that both builds gave alike. `atUs`: when it arrived. */
export interface SharedResponse extends SharedRequest {
  /** From 1, among all responses of the run. */
  readonly number: number;
  readonly result: string;
}

/** A side is absent if that build does not have the field. */
export interface FieldRow {
  readonly field: string;
  readonly own?: string | undefined;
  readonly baseline?: string | undefined;
  readonly isMarked: boolean;
}

export interface ShownDifference {
  /** The call with its request, or the database. */
  readonly subject: string;
  readonly member: string;
  /** Absent for a database, and for a message of a stream. */
  readonly sentUs?: number | undefined;
  readonly atUs: number;
  /** The first field that differs. */
  readonly field: string;
  readonly rows: readonly FieldRow[];
  /** Further rows, which are not shown. */
  readonly omittedCount: number;
}

/** The last time that a member executed a changed line. */
export interface ExecutedLine {
  readonly atUs: number;
  readonly member: string;
  readonly file: string;
  readonly line: number;
  readonly function: string;
  readonly text?: string | undefined;
}

export interface BaselinePage {
  readonly scenario: string;
  readonly seed: number;
  /** Releases with their commits or hashes. */
  readonly builds: {readonly own: string; readonly baseline: string};
  /** Of the difference; without one, of the parting; without that, of the failure. */
  readonly atUs: number;
  /** Nothing later was compared. */
  readonly untilUs: number;
  readonly sharedCount: number;
  /** Some of them, oldest first. */
  readonly shared: readonly SharedResponse[];
  /** The last requests that were sent to both builds, and had no response yet. `atUs`: when they were sent. */
  readonly pending: readonly SharedRequest[];
  readonly difference?: ShownDifference | undefined;
  /** When a member first sent or stored something on one build only. */
  readonly parting?: {readonly atUs: number; readonly member: string} | undefined;
  /** Of the tested build. */
  readonly failure?: {readonly atUs: number; readonly message: string} | undefined;
  /** Without a difference: a request just before the failure that the baseline answers otherwise. */
  readonly answers?: ShownDifference | undefined;
  /** From `fromUs` to `atUs`, oldest first. Absent: nobody knows which code has changed. */
  readonly code?:
    | {readonly fromUs: number; readonly isOfDiff: boolean; readonly lines: readonly ExecutedLine[]}
    | undefined;
  /** Repeats the run; quoted for a shell. */
  readonly command?: string | undefined;
}

export function headline({difference, parting, atUs}: BaselinePage): string {
  const time = exactSeconds(atUs);
  if (difference !== undefined) return `The builds first differ at ${time}, in ${difference.field}`;
  if (parting !== undefined) return `The builds part in timing at ${time}, before any result differs`;
  return `Nothing differs for clients up to ${time}`;
}

export function sharedText({sharedCount, shared}: BaselinePage): string {
  if (sharedCount === 0) return 'No client had received a response yet.';
  const count = `Both builds gave ${counted(sharedCount, 'identical response')}, with the same timing.`;
  if (shared.length === sharedCount) return count;
  const hasEarlier = shared[0]?.number !== sharedCount - shared.length + 1;
  return `${count} These are the last ones${hasEarlier ? ', and earlier requests that could change the same keys' : ''}.`;
}

export const PENDING = 'sent, no response yet';

/** When and where the builds differ, or why no difference can be shown. */
export function momentText({difference, parting, untilUs}: BaselinePage): string {
  if (difference !== undefined) {
    const {member, sentUs, atUs} = difference;
    const sent = sentUs === undefined ? '' : ` The request was sent at ${exactSeconds(sentUs)}.`;
    return `On ${member}, at ${exactSeconds(atUs)}.${sent}`;
  }
  if (parting === undefined)
    return `Up to ${exactSeconds(untilUs)}, the members of both builds send and store everything at the same times.`;
  return (
    `At ${exactSeconds(parting.atUs)}, ${parting.member} sends or stores something on one build, and not on the other. ` +
    'From then on the runs have different schedules, so a result can differ although both are right.'
  );
}

export const failureText = ({atUs, message}: NonNullable<BaselinePage['failure']>): string =>
  `This build fails at ${exactSeconds(atUs)}: ${message}`;

export const answersText = ({subject, member, atUs}: ShownDifference): string =>
  `At ${exactSeconds(atUs)}, ${member} answers ${subject}. The baseline answers the same request in another way:`;

const markedLines = (difference: ShownDifference | undefined): string[] =>
  (difference?.rows ?? [])
    .filter(({isMarked}) => isMarked)
    .map(({field, own = 'nothing', baseline = 'nothing'}) => `  ${field}: ${own}; on the baseline: ${baseline}`);

export function codeText({code, atUs}: BaselinePage): string {
  if (code === undefined) return 'It is not known which code has changed. --diff or --git-range names it.';
  const period = `between ${exactSeconds(code.fromUs)} and ${exactSeconds(atUs)}`;
  if (code.lines.length === 0) return `No changed ${code.isOfDiff ? 'line' : 'function'} ran ${period}.`;
  return code.isOfDiff
    ? `The last time that a member of this build executed each of them ${period}.`
    : `The last time that a member of this build called each changed function ${period}. --diff or --git-range would give the lines.`;
}

/** For readers without JavaScript. */
export function baselinePageText(page: BaselinePage): string {
  const {difference, failure, answers, code} = page;
  return [
    headline(page),
    `${listedName(page.scenario)} seed ${page.seed}`,
    '',
    sharedText(page),
    ...page.shared.map(
      (one) => `  ${exactSeconds(one.atUs)}  ${one.member}  ${one.method} ${one.request}: ${one.result}`,
    ),
    ...page.pending.map(
      (one) => `  ${exactSeconds(one.atUs)}  ${one.member}  ${one.method} ${one.request}: ${PENDING}`,
    ),
    '',
    ...(difference === undefined ? [] : [difference.subject]),
    momentText(page),
    ...markedLines(difference),
    ...(failure === undefined ? [] : [failureText(failure)]),
    ...(answers === undefined ? [] : [answersText(answers), ...markedLines(answers)]),
    '',
    `Changed code: ${codeText(page)}`,
    ...(code?.lines ?? []).map(
      (one) => `  ${exactSeconds(one.atUs)}  ${one.member}  ${one.file}:${one.line}  ${one.function}`,
    ),
  ].join('\n');
}
