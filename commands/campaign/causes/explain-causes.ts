// commands/campaign/causes/explain-causes.ts: the failed runs of `etcdsim run` by cause, the largest group first. The experiments and explanations are those of
// every campaign (campaign-causes.ts); here they follow the runs, so that the same seeds give the same groups.

import {join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {groupBy} from '../../../base/group-by.ts';
import {cpuSeconds} from '../../../base/host/cpu-time.ts';
import type {Identity} from '../../../history/findings/same-failure.ts';
import {binariesIn} from '../../../history/overrides.ts';
import {failedLine} from '../../../reports/story-text.ts';
import {keyOfLine} from '../output/result-line.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import type {Job} from '../runs/job.ts';
import type {RunKey} from '../spec.ts';
import {NO_STATE} from '../state/state.ts';
import type {Stopper} from '../stopper.ts';
import type {CampaignSummary, CauseOf, FailedSeed, LinesOf} from '../summary.ts';
import {CampaignCauses} from './campaign-causes.ts';
import {CauseThreads} from './cause-threads.ts';
import type {FailureCause} from './causes.ts';
import {titleOf} from './causes.ts';
import type {RunsStarted} from './condition.ts';
import {conditionOf} from './condition.ts';
import {keyOfRun} from './groups.ts';

/** Time of all threads for all causes together: this, or a tenth of the CPU time of the runs if that is more. */
const SECONDS_MAX = 120;
const SHARE_OF_RUNS = 0.1;

export interface CampaignToExplain {
  readonly summary: CampaignSummary;
  readonly out: string;
  /** How a run was started. */
  readonly startOf: (run: RunKey) => RunsStarted;
  readonly reproduce: (run: FailedSeed) => string;
  /** The seeds of each scenario; undefined: not all of them were run. */
  readonly seeds: {readonly first: number; readonly last: number} | undefined;
}

export interface ExplainOptions {
  readonly threadCount: number;
  readonly stopper: Pick<Stopper, 'secondsLeft' | 'isOver' | 'over'>;
  /** How the user starts etcdsim, for the commands in pages and lines. */
  readonly program: string;
  readonly warn: (line: string) => void;
  readonly onExplanation: (number: number, count: number) => void;
}

export interface ExplainedCause extends FailureCause {
  /** As in reports and accept files; undefined: the runs were not compared with others. */
  readonly name?: string;
  /** The runs that no experiment has given to this cause, or that fail without it too. */
  readonly doubtful: readonly FailedSeed[];
  /** The finding for which a run is in this group. Its first finding can have another cause. */
  readonly findings: ReadonlyMap<FailedSeed, Identity>;
  /** Undefined: there was no time to explain the first run. */
  readonly explained:
    | {readonly title: string; readonly lines: readonly string[]; readonly page?: string | undefined}
    | undefined;
  /** Which runs fail; undefined: no property decides it. */
  readonly condition: string | undefined;
}

/** The causes of the violations, found by experiment, with as many explanations as there is time for. */
export async function explainCampaign(campaign: CampaignToExplain, options: ExplainOptions): Promise<ExplainedCause[]> {
  const {summary, out, startOf} = campaign;
  const failures = summary.failures.filter(({verdict}) => verdict === 'violation');
  const [any] = failures;
  if (any === undefined) return [];
  const causes = new CampaignCauses({
    out,
    program: options.program,
    spec: specOf(startOf(any)),
    local: {},
    jobOf: ({scenario, seed}): Job => ({
      ...{scenario, seed, ...startOf({scenario, seed})},
      ...{twice: false, wantRecord: false, hasNoPage: true},
    }),
    state: NO_STATE,
    accepted: new AcceptedFailures(),
  });
  for (const failure of failures) causes.add(summary.lineOf(failure));
  const told = await search(causes, options);
  const {found} = causes;
  const keyOf = (run: FailedSeed): string => keyOfRun(keyOfLine(summary.lineOf(run)));
  const certain = new Set(found.decided.flatMap(([key, , hasOther]) => (hasOther ? [] : [key])));
  const mainOf = (run: FailedSeed): Identity =>
    must(causes.findingOf(summary.lineOf(run)), 'a violation has a finding');
  const findings = new Map(failures.map((run) => [run, mainOf(run)]));
  return [...groupBy(failures, (run) => causes.nameFor(summary.lineOf(run)) ?? '')]
    .map(([name, own]): ExplainedCause => {
      const {diagnosis, explanation} = found.causes.find((one) => one.name === name) ?? {};
      const rank = (run: FailedSeed): number => Number(!told.has(keyOf(run)));
      const runs = own.toSorted((a, b) => rank(a) - rank(b) || a.seed - b.seed);
      const condition = conditionOf(runs, campaign);
      const explained = explanation && {
        title: explanation.title,
        lines: explanation.lines.map((line, at) => (at === 0 && condition ? failedLine(explanation, condition) : line)),
        page: join(out, explanation.folder, 'index.html'),
      };
      const doubtful = runs.filter((run) => !certain.has(keyOf(run)));
      return {name, failure: diagnosis, runs, doubtful, findings, explained, condition};
    })
    .sort((a, b) => b.runs.length - a.runs.length);
}

/** Returns the keys of the runs that were explained. */
async function search(causes: CampaignCauses, options: ExplainOptions): Promise<ReadonlySet<string>> {
  const {threadCount, stopper, warn, onExplanation} = options;
  const secondsMax = Math.max(SECONDS_MAX, cpuSeconds() * SHARE_OF_RUNS);
  const told = new Set<string>();
  const threads: CauseThreads = new CauseThreads(causes, {
    threadCount,
    warn,
    stopper: {
      over: stopper.over,
      get secondsLeft() {
        return Math.min(stopper.secondsLeft, secondsMax - threads.seconds);
      },
      get isOver() {
        return stopper.isOver || threads.seconds >= secondsMax;
      },
    },
    onStart: (task) => {
      if (task.kind !== 'explain' || task.run.job === undefined) return;
      told.add(keyOfRun(task.run.job));
      onExplanation(told.size, Math.max(told.size, causes.count()));
    },
  });
  await threads.drain().finally(() => threads.close());
  return told;
}

/** As far as causes need it: their jobs come from elsewhere, and there are no earlier nights. */
const specOf = ({plant, overrides}: RunsStarted) => ({
  ...{id: '', code: '', targets: [], cases: [], overrides: [], plant},
  binaries: Object.keys(binariesIn(overrides) ?? {}).map((release) => ({release, hash: ''})),
  ...{seeds: {first: 0}, shard: {index: 1, count: 1}, limits: {stopAfter: 0}},
});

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
    return (causes.find(({runs}) => runs.includes(failure))?.findings.get(failure) ?? failure).message;
  };
}

/** Is the cause named without a proof? */
export const isUnproven = ({failure}: ExplainedCause): boolean => failure?.certainty === 'possible';

/** What failed and where it is explained, by the name of the cause. */
const explainedGroups = (causes: readonly ExplainedCause[]): Readonly<Record<string, object>> =>
  Object.fromEntries(
    causes.map((cause) => {
      const {explained, condition} = cause;
      const title = explained && `${explained.title}${condition === undefined ? '' : ` (${condition})`}`;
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
