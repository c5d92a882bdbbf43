// cli/explain-campaign.ts: the causes of a campaign's failed runs, as they are printed.

import {titleOf} from '../commands/campaign/causes/causes.ts';
import {type CampaignToExplain, type ExplainedCause, isUnproven} from '../commands/campaign/causes/explain-causes.ts';
import type {FailedSeed} from '../commands/campaign/summary.ts';
import {counted} from '../reports/format.ts';
import {guaranteeOf} from '../reports/guarantees.ts';
import {shellWord} from '../reports/reproduce.ts';
import {programName} from './program-name.ts';

const SEEDS_SHOWN = 12;

/** The causes as lines. `isOver`: the time limit permits no further explanation. */
export function causeLines(causes: readonly ExplainedCause[], campaign: CampaignToExplain, isOver: boolean): string[] {
  const {summary} = campaign;
  const failed = summary.scenarios.reduce((sum, {violationCount}) => sum + violationCount, 0);
  const lines = [`FAILED  ${counted(causes.length, 'cause')} in ${failed} of ${counted(summary.runCount, 'run')}`];
  for (const cause of causes) lines.push('', ...linesOf(cause, campaign));
  const rest = causes.filter(({explained}) => explained === undefined).length;
  if (rest > 0 && (rest < causes.length || isOver))
    lines.push(
      '',
      `${counted(rest, 'cause')} without an explanation, because the time was over: the commands above explain them.`,
    );
  return lines;
}

function linesOf(cause: ExplainedCause, campaign: CampaignToExplain): string[] {
  const {runs, explained, condition} = cause;
  const [first, ...others] = runs;
  if (first === undefined) return [];
  const rest = others.length === 0 ? [] : [`  other seeds  ${seedsText(others, first)}`, ...fixedLines(cause, first)];
  if (explained !== undefined) return [...explained.lines, ...rest];
  const {reproduce} = campaign;
  const title =
    cause.failure?.cure === undefined ? guaranteeOf(cause.findings.get(first) ?? first).title : titleOf(cause);
  return [
    `${isUnproven(cause) ? 'possibly ' : ''}${title}: ${condition ?? counted(runs.length, 'run')}`,
    `  ${first.check}: ${first.message}`,
    first.saved?.record === undefined
      ? `  reproduce    ${reproduce(first)}`
      : `  explain      ${programName()} explain ${shellWord(first.saved.record)}`,
    ...rest,
  ];
}

/** Runs of another scenario than that of `first` have its name. */
function seedsText(runs: readonly FailedSeed[], first: FailedSeed): string {
  const names = runs.map(({scenario, seed}) => (scenario === first.scenario ? `${seed}` : `${scenario} ${seed}`));
  return `${names.slice(0, SEEDS_SHOWN).join(' ')}${names.length > SEEDS_SHOWN ? ' …' : ''}`;
}

/** A run of an old release can have several bugs. */
function fixedLines({failure, doubtful}: ExplainedCause, first: FailedSeed): string[] {
  if (failure?.cure?.kind !== 'fixes' || doubtful.length === 0) return [];
  return [`  these runs can have other failures too: ${seedsText(doubtful, first)}`];
}
