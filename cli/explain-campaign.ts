// cli/explain-campaign.ts: the causes of a campaign's failed runs, as they are printed.

import {titleOf} from '../campaign/causes/causes.ts';
import {type CampaignToExplain, type ExplainedCause, isUnproven} from '../campaign/causes/explain-causes.ts';
import type {FailedSeed} from '../campaign/summary.ts';
import {counted} from '../reports/format.ts';
import {shellWord} from '../reports/reproduce.ts';
import {programName} from './program-name.ts';

const SEEDS_SHOWN = 12;

/** The causes as lines. */
export function causeLines(causes: readonly ExplainedCause[], campaign: CampaignToExplain): string[] {
  const {summary} = campaign;
  const failed = summary.scenarios.reduce((sum, {violationCount}) => sum + violationCount, 0);
  const lines = [`FAILED  ${counted(causes.length, 'cause')} in ${failed} of ${counted(summary.runCount, 'run')}`];
  for (const cause of causes) lines.push('', ...linesOf(cause, campaign));
  const rest = causes.filter(({explained}) => explained === undefined).length;
  if (rest > 0 && rest < causes.length)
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
  return [
    `${isUnproven(cause) ? 'possibly ' : ''}${titleOf(cause)}: ${condition ?? counted(runs.length, 'run')}`,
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

/** What the fix of a known bug does to the runs of its group. A run of an old release can have several bugs. */
function fixedLines({failure, runs, passed, findings}: ExplainedCause, first: FailedSeed): string[] {
  if (failure?.cure?.kind !== 'fixes' || !findings.has(first)) return [];
  const left = runs.filter((run) => !passed.has(run));
  if (left.length > 0) return [`  these runs can have other failures too: ${seedsText(left, first)}`];
  return [`  with ${failure.cure.ids.length === 1 ? 'this bug' : 'these bugs'} fixed, all ${runs.length} runs pass`];
}
