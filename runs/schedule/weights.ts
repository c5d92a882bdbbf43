// runs/schedule/weights.ts: the sources of a campaign's runs, and the part of the work that each gets.
import {EXPERIMENTS} from '../../cluster/experiments/experiment-schema.ts';
import {nameOfBuild} from '../../history/overrides.ts';
import {COST} from '../../reports/baseline/cost-summary.ts';
import {DIFFERENTIAL} from '../../reports/baseline/differential-summary.ts';
import type {Aim} from '../../reports/campaign/campaign-report.ts';
import {audits} from '../../scenarios/catalog/audits.ts';
import type {Change} from '../baseline/change/change.ts';
import {type CampaignSpec, changeIn, isOwnBaseline, isPart, SEARCH} from '../spec.ts';

/**
 * Percentages of `all`, in a night, in one that is aimed at a change, and with a baseline that differs. A source that the campaign lacks, or
 * that has ended, leaves its part to the others. `scenarios` are all others and the user's cases, and `cases` are the shipped ones.
 * An aim takes nothing from those two, because a night passes only if each scenario has run.
 */
const WEIGHTS = {
  search: {night: 50, aimed: 32, change: 30},
  differential: {night: 33, aimed: 33, change: 33},
  experiments: {night: 8, aimed: 34, change: 18},
  cost: {night: 6, aimed: 6, change: 6},
  audits: {night: 22, aimed: 0, change: 0},
  scenarios: {night: 17, aimed: 31, change: 9},
  cases: {night: 3, aimed: 3, change: 4},
} as const;

const AUDITS: readonly string[] = audits.map(({name}) => name);

export type SourceName = keyof typeof WEIGHTS;

export const hasChange = (spec: CampaignSpec): boolean => changeIn(spec) !== undefined && !isOwnBaseline(spec);

/** Only the search goes through a client or a proxy, and experiments hold only members. */
const FACTORS_WITHOUT_MEMBERS: Readonly<Partial<Record<SourceName, number>>> = {search: 4, experiments: 0.1};

export function weightOf(source: SourceName, spec: CampaignSpec): number {
  const factor = changeIn(spec)?.sparesMembers === true ? FACTORS_WITHOUT_MEMBERS[source] : undefined;
  return (factor ?? 1) * usualWeightOf(source, spec);
}

function usualWeightOf(source: SourceName, spec: CampaignSpec): number {
  if (spec.nightlyChange !== undefined) return WEIGHTS[source].aimed;
  return WEIGHTS[source][hasChange(spec) ? 'change' : 'night'];
}

export function sourceOf({scenario, takesTurns}: CampaignSpec['targets'][number], spec: CampaignSpec): SourceName {
  if (takesTurns === true) return 'cases';
  if (scenario === SEARCH) return scenario;
  // With a change, the aim decides between audits and other scenarios.
  if (AUDITS.includes(scenario) && !hasChange(spec)) return 'audits';
  const isOwnSource = scenario === DIFFERENTIAL || scenario === EXPERIMENTS || scenario === COST;
  return isOwnSource && isPart(spec, scenario) ? scenario : 'scenarios';
}

/** The user's own faults, requests and intermediary stay as they are. */
const hasOwnMoves = ({overrides}: CampaignSpec): boolean =>
  overrides.some(({path}) => /^(?:faults|requests|through)\b/.test(path));

/** Where every second run of the search stalls. */
export const stallLinesIn = (spec: CampaignSpec): readonly string[] =>
  hasOwnMoves(spec) ? [] : (spec.nightlyChange?.stallLines ?? []);

/** The changed clients and proxies, and in how many of eight rounds the search goes through one of them. */
export function intermediariesIn(spec: CampaignSpec): {
  readonly all: NonNullable<Change['intermediaries']>;
  readonly eighths: number;
} {
  const {intermediaries: all = [], sparesMembers} = hasOwnMoves(spec) ? {} : (changeIn(spec) ?? {});
  return {all, eighths: all.length === 0 ? 0 : sparesMembers === true ? 7 : 4};
}

/** Undefined: the state has shown no change. */
export function aimOf(spec: CampaignSpec): Aim | undefined {
  const {nightlyChange, targets} = spec;
  if (nightlyChange === undefined) return undefined;
  const sources = [...new Set(targets.map((target) => sourceOf(target, spec)))];
  const weightIn = (source: SourceName): number => (sources.includes(source) ? weightOf(source, spec) : 0);
  const through = intermediariesIn(spec).eighths / 8;
  const ofSearch = through + (stallLinesIn(spec).length > 0 ? (1 - through) / 2 : 0);
  const aimed = weightIn('experiments') + ofSearch * weightIn('search');
  const total = sources.reduce((sum, source) => sum + weightIn(source), 0);
  return {
    since: nameOfBuild(nightlyChange.since),
    functions: nightlyChange.changed,
    percent: Math.round((100 * aimed) / total),
  };
}
