// reports/baseline/experiment-words.ts: the sentences about what the experiments of a campaign have tried.
import type {ExperimentsSummary, TriedLine} from '../campaign/campaign-report.ts';
import type {TrustRow} from '../campaign/trust-row.ts';
import {counted, grouped, listed} from '../format.ts';

/** For the first line of a campaign that has passed. */
export const endText = ({hasEnded}: ExperimentsSummary): string =>
  hasEnded ? 'the systematic experiments have ended' : 'the systematic experiments have not ended';

function totalText(summary: ExperimentsSummary): string {
  const {madeCount, plannedCount, isPlanComplete, drawnCount, missedCount, unexaminedCount, isContinued} = summary;
  const planned = isPlanComplete ? 'planned' : 'planned so far';
  const ofPlan = plannedCount === undefined || isContinued === true ? '' : ` of ${grouped(plannedCount)} ${planned}`;
  return [
    `${grouped(madeCount)}${ofPlan}${isContinued === true ? ', after those of earlier campaigns' : ''}`,
    ...(drawnCount === 0 ? [] : [`${grouped(drawnCount)} random ones`]),
    ...(missedCount === 0 ? [] : [`${counted(missedCount, 'hold was', 'holds were')} not reached by any goroutine`]),
    ...(unexaminedCount === 0
      ? []
      : [`${counted(unexaminedCount, 'odd outcome was', 'odd outcomes were')} not examined`]),
    endText(summary),
  ].join('; ');
}

function lineText({actions, actionCount, madeCount, plannedCount}: TriedLine): string {
  if (actionCount === 0) return 'no experiment holds it';
  const more = actionCount > actions.length ? [counted(actionCount - actions.length, 'other action')] : [];
  return `${grouped(madeCount)} of ${counted(plannedCount, 'experiment')}; reached by ${listed([...actions, ...more])}`;
}

/** A line of text for each changed line. Neighbours with the same text share one. */
export function triedLines({lines}: ExperimentsSummary): string[] {
  const rows: {readonly file: string; readonly text: string; readonly numbers: string[]}[] = [];
  const parsed = lines.map((line) => {
    const [, file = '', number = ''] = /^(.*):(\d+)$/.exec(line.name) ?? [];
    return {file, number, text: lineText(line)};
  });
  // They arrive in the order of their instructions.
  const files = parsed.map(({file}) => file);
  parsed.sort((a, b) => files.indexOf(a.file) - files.indexOf(b.file) || Number(a.number) - Number(b.number));
  for (const {file, number, text} of parsed) {
    const last = rows.at(-1);
    if (last?.file === file && last.text === text) last.numbers.push(number);
    else rows.push({file, text, numbers: [number]});
  }
  return rows.map(
    ({file, text, numbers}) => `${file}:${numbers[0]}${numbers.length > 1 ? `-${numbers.at(-1)}` : ''}: ${text}`,
  );
}

export function experimentRows(summary: ExperimentsSummary): TrustRow[] {
  const items = triedLines(summary);
  const tone = summary.hasEnded && summary.unexaminedCount === 0 ? 'good' : 'warn';
  return [
    {label: 'experiments', text: totalText(summary), tone, isAlwaysShown: true, ...(items.length > 0 && {items})},
    ...summary.obstacles.map((text): TrustRow => ({label: 'some experiments could not be made', text, tone: 'warn'})),
  ];
}
