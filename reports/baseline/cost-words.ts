// reports/baseline/cost-words.ts: the sentences and the table about the costs of two builds.
import {counted, duration, grouped, listed} from '../format.ts';
import {acceptLine} from './baseline-words.ts';
import type {CostDifference, CostSummary, Measure, ReportedCost} from './cost-summary.ts';

export const COST_HEADS = ['action', 'cost', 'baseline', 'build', 'change'] as const;
/** The page has all. */
const ROWS_SHOWN = 12;

export const MEASURE_WORDS: Readonly<Record<Measure, string>> = {
  allocatedBytes: 'bytes allocated',
  allocatedObjects: 'objects allocated',
  remainingBytes: 'memory that remains',
  remainingGoroutines: 'goroutines that remain',
  leakedBytes: 'memory that each repetition leaves',
  leakedGoroutines: 'goroutines that each repetition leaves',
  syncs: 'syncs',
  writtenBytes: 'bytes written',
  messages: 'messages between members',
  sentBytes: 'bytes between members',
  responseUs: 'time until the response',
};

export function amountText(measure: Measure, amount: number): string {
  if (measure === 'responseUs') return duration(Math.round(amount));
  if (!measure.endsWith('Bytes')) return amount < 10 ? String(amount) : grouped(Math.round(amount));
  if (amount < 1_000) return `${Math.round(amount)} B`;
  const [scaled, unit] = amount < 999_500 ? [amount / 1e3, 'kB'] : [amount / 1e6, 'MB'];
  return `${scaled.toFixed(scaled < 100 ? 1 : 0)} ${unit}`;
}

const isSaving = ({baseline, build}: ReportedCost): boolean => build < baseline;

export const isOpenWarning = ({isWarning, isAccepted}: ReportedCost): boolean => isWarning && !isAccepted;

export function changeText({baseline, build, growth, curve}: CostDifference): string {
  const percent = Math.round((100 * Math.abs(build - baseline)) / baseline);
  const factor = build / baseline;
  const more = baseline === 0 ? 'new' : factor >= 2 ? `${factor.toFixed(factor < 10 ? 1 : 0)} times` : `+${percent} %`;
  const amount = build > baseline ? more : `-${percent} %`;
  const dimension = curve?.dimension === undefined ? 'the size of the data' : `the ${curve.dimension}`;
  if (growth === undefined) return amount;
  if (growth === 'steeper') return `${amount}, grows ${build > baseline ? 'faster' : 'more slowly'} with ${dimension}`;
  return `${amount}, ${build > baseline ? 'now' : 'no longer'} grows with ${dimension}`;
}

export function whereText({measure, memberCount, isAtLeader, size, curve}: CostDifference): string {
  const count = size === undefined ? undefined : curve?.sizes[size];
  return [
    ...(memberCount > 1 && !measure.startsWith('leaked')
      ? [`${isAtLeader === true ? 'at the leader of ' : ''}${memberCount} members`]
      : []),
    ...(count === undefined ? [] : [`with ${grouped(count)} ${curve?.dimension ?? 'keys'}`]),
  ].join(', ');
}

/** One for each of COST_HEADS. */
export function costCells(one: ReportedCost): string[] {
  const {action, measure, baseline, build, isWarning, isAccepted} = one;
  const where = whereText(one);
  const mark = isWarning ? (isAccepted ? 'accepted: ' : 'WARNING: ') : '';
  return [
    where === '' ? action : `${action}; ${where}`,
    MEASURE_WORDS[measure],
    amountText(measure, baseline),
    amountText(measure, build),
    `${mark}${changeText(one)}`,
  ];
}

/** Of the differences with one name in one action, such as bytes and objects, only the first. */
export function mainCosts({differences}: CostSummary): ReportedCost[] {
  const kinds = Map.groupBy(differences, ({action, name, baseline, build}) => `${action} ${name} ${build > baseline}`);
  return [...kinds.values()].flatMap((all) => all.slice(0, 1));
}

/** Many warnings must not hide the improvements, nor the other way round. */
export function shownCosts(summary: CostSummary): {readonly shown: ReportedCost[]; readonly rest: string} {
  const all = mainCosts(summary);
  const better = savingsOf(summary);
  const worse = all.filter((one) => !isSaving(one)).slice(0, Math.max(ROWS_SHOWN / 2, ROWS_SHOWN - better.length));
  const shown = [...worse, ...better].slice(0, ROWS_SHOWN);
  return {shown, rest: all.length > shown.length ? `The report has ${grouped(all.length - shown.length)} more.` : ''};
}

export const savingsOf = (summary: CostSummary): ReportedCost[] => mainCosts(summary).filter(isSaving);

export const placeLines = ({measure, places, baseline, build}: CostDifference): string[] =>
  places.map(({amount, line, hasOtherLines, changedLine, function: name}) => {
    const caller = changedLine === undefined || changedLine.endsWith(line) ? '' : `, called from ${changedLine}`;
    const amounts = `${amountText(measure, amount)} ${build > baseline ? 'more' : 'less'}`;
    return `${amounts} in ${name} (${line}${hasOtherLines === true ? ' and other lines' : ''}${build > baseline ? '' : ' of the baseline'})${caller}`;
  });

/** `quoted`: a path of the output folder as a word for the reader's shell. */
export const pprofCommand = (
  {profiles}: CostDifference,
  quoted: (path: string) => string = (path) => path,
): string | undefined =>
  profiles && `go tool pprof -top -lines -diff_base ${quoted(profiles.baseline)} ${quoted(profiles.build)}`;

/** What was compared, and whether anything differs. */
export function costText(summary: CostSummary): string {
  const {comparedCount, actionCount} = summary;
  if (actionCount === undefined) return 'not compared, because the time has ended';
  if (actionCount === 0) return 'not compared, because no action executes the change';
  if (comparedCount === 0) return `none of ${counted(actionCount, 'action')} could be compared`;
  const count = mainCosts(summary).length;
  const rest =
    comparedCount < actionCount
      ? `; ${counted(actionCount - comparedCount, 'other was', 'others were')} not compared`
      : '';
  return `${count === 0 ? 'unchanged' : counted(count, 'difference')} in ${counted(comparedCount, 'action')}${rest}`;
}

/** Empty: no warning is open. */
export function costAdvice({differences}: CostSummary): string {
  const names = [...new Set(differences.filter(isOpenWarning).map(({name}) => `'${acceptLine(name)}'`))];
  return names.length === 0
    ? ''
    : `If that is intended, accept it with the ${names.length > 1 ? 'lines' : 'line'} ${listed(names)}.`;
}

/** For the first line of a campaign. */
export function costWarningText(summary: CostSummary | undefined): string[] {
  const warnings = summary === undefined ? [] : mainCosts(summary).filter(({isWarning}) => isWarning);
  const count = warnings.filter(isOpenWarning).length;
  if (count === 0) return warnings.length === 0 ? [] : [`${counted(warnings.length, 'accepted warning')} about cost`];
  return [`${counted(count, 'warning')} about cost${summary?.failsJob === true ? ', which fails the job' : ''}`];
}
