// campaign/causes/explain-causes.ts: the failed runs of a campaign by cause, the largest group first. Each cause is explained, as long as there is time.

import {join} from 'node:path';
import {failedLine} from '../../reports/story-text.ts';
import {cpuSeconds} from '../cpu-time.ts';
import {decidingFinding} from '../job.ts';
import {runFolder} from '../run-folder.ts';
import type {ExplainedRun} from '../save-explanation.ts';
import {CAUSES_FOLDER, EXPLAIN_SECONDS_MAX, EXPLAIN_SECONDS_MIN, explainAndSave} from '../save-explanation.ts';
import type {CampaignSummary, CauseOf, FailedSeed, LinesOf} from '../summary.ts';
import type {UserOutput} from '../user-output.ts';
import type {FailureCause, RunsStarted} from './causes.ts';
import {causesOf, slugOf, titleOf} from './causes.ts';
import {conditionOf} from './condition.ts';

/** CPU time for all causes together: this, or a tenth of what the runs needed if that is more. */
const SECONDS_MAX = 120;
const SHARE_OF_RUNS = 0.1;

export interface CampaignToExplain {
  readonly summary: CampaignSummary;
  readonly out: string;
  /** How a run was started. */
  readonly startOf: (run: FailedSeed) => RunsStarted;
  readonly reproduce: (run: FailedSeed) => string;
  /** The seeds of each scenario; undefined: not all of them were run. */
  readonly seeds: {readonly first: number; readonly last: number} | undefined;
  /** The user wants it to end. */
  readonly isStopped: () => boolean;
}

export interface ExplainedCause extends FailureCause<ExplainedRun> {
  /** Which runs fail; undefined: no property decides it. */
  readonly condition: string | undefined;
}

/** The causes of the violations, found by experiment, with as many explanations as there is time for. */
export async function explainCampaign(campaign: CampaignToExplain, output: UserOutput): Promise<ExplainedCause[]> {
  const {summary, out, startOf, isStopped} = campaign;
  const startedAt = cpuSeconds();
  const until = startedAt + Math.max(SECONDS_MAX, startedAt * SHARE_OF_RUNS);
  const used = new Set<string | undefined>();
  const causes = await causesOf(summary.failures, {
    startOf,
    hasTime: () => !isStopped() && cpuSeconds() < until,
    explain: async (run, {scenario, seed}) => {
      // Half of the rest is for the causes that follow.
      const seconds = Math.min(EXPLAIN_SECONDS_MAX, (until - cpuSeconds()) / 2);
      if (seconds < EXPLAIN_SECONDS_MIN) return undefined;
      const folderOf = (name: string | undefined) => {
        // A second run with the same cause must neither replace the explanation that is printed, nor look like another cause.
        if (name !== undefined && used.has(name)) return runFolder(out, run.record);
        used.add(name);
        return join(out, CAUSES_FOLDER, name ?? `${scenario}-${seed}`);
      };
      return explainAndSave(run, ({failure}) => ({wanted: folderOf(slugOf(failure))}), output, seconds);
    },
  });
  return causes.map((cause) => {
    const {runs, explained} = cause;
    const condition = conditionOf(runs, campaign);
    if (explained === undefined || condition === undefined) return {...cause, condition};
    const lines = [failedLine(explained.story, condition), ...explained.lines.slice(1)];
    return {...cause, condition, explained: {...explained, lines}};
  });
}

/** The name of the cause of each run, for pages and reports. */
export function causeNames(causes: readonly ExplainedCause[]): CauseOf {
  const names = new Map(causes.flatMap((cause) => cause.runs.map((run) => [run, titleOf(cause)] as const)));
  return (failure) => names.get(failure);
}

/** The explanations by the name of their cause. */
export function explanations(causes: readonly ExplainedCause[]): LinesOf {
  const lines = new Map(causes.map((cause) => [titleOf(cause), cause.explained?.lines]));
  return (name) => lines.get(name);
}

/** The message of each run that belongs to its cause. */
export function causeMessages(causes: readonly ExplainedCause[]): (failure: FailedSeed) => string {
  return (failure) => {
    const finding = causes.find(({runs}) => runs.includes(failure))?.findings.get(failure);
    return finding === undefined
      ? failure.message
      : decidingFinding({verdict: 'violation', findings: [finding]}).message;
  };
}

/** Is the cause named without a proof? */
export const isUnproven = ({failure}: ExplainedCause): boolean => failure?.certainty === 'possible';

/** What failed and where it is explained, by the name of the cause. */
const explainedGroups = (causes: readonly ExplainedCause[]): Readonly<Record<string, object>> =>
  Object.fromEntries(
    causes.map((cause) => {
      const {explained, condition} = cause;
      const title = explained && `${explained.story.title}${condition === undefined ? '' : ` (${condition})`}`;
      return [titleOf(cause), {title, page: explained?.page, isUnproven: isUnproven(cause)}];
    }),
  );

/** The causes for --json, the largest group first. */
export function causeDocuments(causes: readonly ExplainedCause[]): readonly object[] {
  const groups = explainedGroups(causes);
  return causes.map((cause) => {
    const name = titleOf(cause);
    return {name, ...groups[name], runs: cause.runs.map(({scenario, seed}) => ({scenario, seed}))};
  });
}
