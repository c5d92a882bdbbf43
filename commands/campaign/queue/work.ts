// commands/campaign/queue/work.ts: makes the runs of a queue in the threads of this machine, for `campaign` and for
// `worker`.

import {must} from '../../../base/assert.ts';
import {isCasePath} from '../../../base/case-path.ts';
import type {Job} from '../../../runs/jobs/job.ts';
import type {JobResult} from '../../../runs/jobs/job-result.ts';
import type {BlocksOptions} from '../../../runs/jobs/run-jobs.ts';
import {runBlocks} from '../../../runs/jobs/run-jobs.ts';
import type {LocalFiles} from '../../../runs/local-files.ts';
import {identitiesOf, isPlainPass, lineOf} from '../../../runs/output/result-line.ts';
import type {Queue, RunResult} from '../../../runs/queue.ts';
import {NotedDecisions} from '../../../runs/results/branches.ts';
import {CampaignJobs} from '../../../runs/schedule/campaign-jobs.ts';
import {publicTwinOf} from '../../../runs/secrecy/withhold.ts';
import type {RunKey} from '../../../runs/spec.ts';
import {planOf} from '../../../scenarios/run-scenario.ts';
import {withoutAimAtChange} from '../../../scenarios/search/change-stalls.ts';

export interface WorkOptions extends BlocksOptions {
  readonly local: LocalFiles;
  /** Present on the machine that has the state. A run that reaches new code then has its plan in its line. */
  readonly campaignJobs?: CampaignJobs | undefined;
  /** After it is stored. */
  readonly onResult?: (result: RunResult) => void;
}

/**
 * Resolves when the queue has no more blocks, or after `stop`. Rejects with what the queue throws, and with an
 * InputError if the options of the campaign do not fit a seed.
 */
export async function work(queue: Pick<Queue, 'spec' | 'take' | 'finish'>, options: WorkOptions): Promise<void> {
  const {spec} = queue;
  const {local, campaignJobs = new CampaignJobs(spec, local)} = options;
  const stored = new Set<string>();
  const changed = new Set(spec.baseline?.changed);
  // Lines omit these, so runs need not measure them.
  const knownFunctions = new Set<string>();
  const noted = new NotedDecisions(spec);
  const resultOf = (run: RunKey, job: Job, made: JobResult): RunResult => {
    // With a secret, the job has another seed than the one by which the campaign knows its run.
    const result = runResultOf({...made, seed: run.seed}, run.release, {
      has: (name) => stored.has(name) && !changed.has(name),
    });
    const hasState = options.campaignJobs !== undefined && !isCasePath(run.scenario);
    const deepened = hasState ? noted.deepenedBy(result.line) : [];
    const isKept = hasState && (deepened.length > 0 || made.functions?.some((name) => !stored.has(name)) === true);
    const isVaried = campaignJobs.isVaried(run);
    const recipe = isKept || isVaried || result.line.calls !== undefined ? job.recipe : undefined;
    const line = {
      ...result.line,
      ...(result.line.twin && {twin: publicTwinOf(result.line.twin, spec)}),
      ...(isKept && {plan: withoutAimAtChange(planOf(run.scenario, job))}),
      ...(deepened.length > 0 && {deepened}),
      ...(isVaried && {isVaried}),
      ...(recipe && {recipe}),
    };
    return {...result, line};
  };
  await runBlocks(async () => {
    const block = await queue.take();
    if (typeof block === 'string') return block;
    const begun = block.runs.map((run) => ({run, job: campaignJobs.begin(run)}));
    return {
      jobs: begun.map(({run, job}) => ({
        ...job,
        knownFunctions: [...knownFunctions],
        knownDecisions: noted.knownTo(run),
      })),
      finish: async (made) => {
        const results = made.map((result, at) => {
          const {run, job} = must(begun[at], 'each result has a job');
          return resultOf(run, job, result);
        });
        await queue.finish(block, results);
        for (const result of results) {
          const {reached = [], functions = []} = result.line;
          for (const name of [...reached, ...functions]) stored.add(name);
          for (const name of functions) if (!changed.has(name)) knownFunctions.add(name);
          noted.add(result.line);
          campaignJobs.learn(result.line);
          options.onResult?.(result);
        }
      },
    };
  }, options);
}

/** `stored`: marks and functions that the queue has. All of them in each line would make it twenty times as long. */
export function runResultOf(
  result: JobResult,
  release: string | undefined,
  stored: Pick<ReadonlySet<string>, 'has'>,
): RunResult {
  const {verdict, record, logs, findings, calls = {}, counts = {}, faulted = [], decisions = []} = result;
  const reached = Object.keys(result.marks).filter((mark) => !stored.has(mark));
  const functions = (result.functions ?? []).filter((name) => !stored.has(name));
  const {run, ...rest} = lineOf(result);
  const line = {
    run,
    release,
    ...rest,
    eventCount: result.eventCount,
    work: result.work,
    ...(faulted.length === 0 ? {} : {faulted}),
    ...(reached.length === 0 ? {} : {reached}),
    ...(Object.keys(counts).length === 0 ? {} : {counts}),
    ...(functions.length === 0 ? {} : {functions}),
    ...(decisions.length === 0 ? {} : {decisions}),
    ...(Object.keys(calls).length === 0 ? {} : {calls}),
    ...(result.executesChange === true ? {executesChange: true} : {}),
    ...(result.twin === undefined ? {} : {twin: result.twin}),
    ...(result.cost && {cost: result.cost}),
    ...(result.experiments && {experiments: result.experiments}),
    ...(result.differential && {differential: result.differential}),
    ...((result.experiments ?? result.differential) !== undefined && record !== undefined && {isVaried: true}),
  };
  const {differences = []} = result;
  const differing =
    differences.length === 0
      ? line
      : {...line, differences: identitiesOf({verdict: 'violation', findings: differences})};
  if (isPlainPass(differing)) return {line};
  if (verdict === 'ok') return {line: differing, record};
  const error = findings.find(({kind}) => kind === 'error');
  return {line: differing, record, logs, stack: error?.stack ?? error?.message};
}
