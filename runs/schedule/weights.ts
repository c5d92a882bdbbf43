// runs/schedule/weights.ts: the sources of a campaign's runs, and the part of the work that each gets.
import {EXPERIMENTS} from '../../cluster/experiments/experiment-schema.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import {type CampaignSpec, isOwnBaseline, isPart, SEARCH} from '../spec.ts';

/**
 * Percentages of `all`, in a night and with a baseline that differs. A source that the campaign lacks, or that has ended, leaves its part
 * to the others. `scenarios` are all others and the user's cases, and `cases` are the shipped ones.
 */
const WEIGHTS = {
  search: {night: 54, change: 30},
  differential: {night: 33, change: 33},
  experiments: {night: 12, change: 18},
  cost: {night: 6, change: 6},
  scenarios: {night: 31, change: 9},
  cases: {night: 3, change: 4},
} as const;

export type SourceName = keyof typeof WEIGHTS;

export const hasChange = (spec: CampaignSpec): boolean => spec.baseline !== undefined && !isOwnBaseline(spec);

export const weightOf = (source: SourceName, spec: CampaignSpec): number =>
  WEIGHTS[source][hasChange(spec) ? 'change' : 'night'];

export function sourceOf({scenario, takesTurns}: CampaignSpec['targets'][number], spec: CampaignSpec): SourceName {
  if (takesTurns === true) return 'cases';
  if (scenario === SEARCH) return scenario;
  const isOwnSource = scenario === DIFFERENTIAL || scenario === EXPERIMENTS || scenario === COST;
  return isOwnSource && isPart(spec, scenario) ? scenario : 'scenarios';
}
