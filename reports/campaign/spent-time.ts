// reports/campaign/spent-time.ts: the line that says where the time of a campaign has gone, and the advice that follows from it.

const LABELS = {
  search: 'search',
  audits: 'audits',
  lastTests: 'last tests',
  scenarios: 'scenarios',
  cases: 'cases',
  experiments: 'experiments',
  differential: 'differential test',
  cost: 'costs',
  causes: 'finding causes',
  comparisons: 'comparisons',
  replays: 'replays',
  explanations: 'explanations',
  reproductions: 'reproductions',
  start: 'start',
  rest: 'unfinished or idle',
} as const;

type Part = keyof typeof LABELS;

export interface SpentTime {
  /** Real time, summed over all threads and shards. */
  readonly seconds: {[Name in Part]?: number};
  /** If some scenarios have not run: about the time limit with which all would. */
  readonly secondsForAll?: number;
}

/** Parts that make no runs, and what helps if one of them takes this much. */
const HINDERING_PERCENT = 30;
const REMEDIES: readonly (readonly [Part, string])[] = [
  ['causes', 'raise --time, or test a release with fewer bugs'],
  ['comparisons', 'raise --time, or accept the failures that you know'],
  ['start', 'raise --time'],
];

function percentOf({seconds}: SpentTime, part: Part): number {
  const total = Object.values(seconds).reduce((sum, one) => sum + one, 0);
  return total === 0 ? 0 : Math.round((100 * (seconds[part] ?? 0)) / total);
}

/** The largest part first, without those that round to nothing. */
export const spentText = (time: SpentTime): string =>
  Object.keys(LABELS)
    .filter((part): part is Part => part in time.seconds)
    .map((part) => ({label: LABELS[part], percent: percentOf(time, part)}))
    .filter(({percent}) => percent > 0)
    .sort((a, b) => b.percent - a.percent)
    .map(({label, percent}) => `${label} ${percent} %`)
    .join(', ');

/** For a campaign with too few runs, or else with scenarios that have not run. */
export function timeAdvice(time: SpentTime | undefined, {lacksRuns}: {readonly lacksRuns: boolean}): string {
  if (time === undefined) return lacksRuns ? 'raise --time' : 'raise --time, or name fewer scenarios';
  for (const [part, remedy] of REMEDIES) {
    const percent = percentOf(time, part);
    if (percent >= HINDERING_PERCENT)
      return `${percent} % of the time went to ${part === 'start' ? 'the start' : LABELS[part]}: ${remedy}`;
  }
  if (lacksRuns) return 'raise --time';
  const enough = time.secondsForAll === undefined ? '' : ` to about ${Math.ceil(time.secondsForAll / 60)}m`;
  return `raise --time${enough}, or require only --min-runs`;
}
