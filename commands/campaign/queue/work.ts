// commands/campaign/queue/work.ts: makes the runs of a queue in the threads of this machine, for `campaign` and for
// `worker`.

import {lineOf} from '../output/result-line.ts';
import type {JobResult} from '../runs/job.ts';
import type {BlocksOptions} from '../runs/run-jobs.ts';
import {runBlocks} from '../runs/run-jobs.ts';
import type {LocalFiles} from './local-files.ts';
import {jobOf} from './local-files.ts';
import type {Queue, RunResult} from './queue.ts';

export interface WorkOptions extends BlocksOptions {
  readonly local: LocalFiles;
  /** After it is stored. */
  readonly onResult?: (result: RunResult) => void;
}

/**
 * Resolves when the queue has no more blocks, or after `stop`. Rejects with what the queue throws, and with an
 * InputError if the options of the campaign do not fit a seed.
 */
export async function work(queue: Pick<Queue, 'spec' | 'take' | 'finish'>, options: WorkOptions): Promise<void> {
  const stored = new Set<string>();
  await runBlocks(async () => {
    const block = await queue.take();
    if (typeof block === 'string') return block;
    return {
      jobs: block.runs.map((run) => jobOf(queue.spec, run, options.local)),
      finish: async (made) => {
        const results = made.map((result, at) => runResultOf(result, block.runs[at]?.release, stored));
        await queue.finish(block, results);
        for (const result of results) {
          const {reached = [], pairs = []} = result.line;
          for (const name of [...reached, ...pairs]) stored.add(name);
          options.onResult?.(result);
        }
      },
    };
  }, options);
}

/** `stored`: marks and pairs that the queue has. All of them in each line would make it twenty times as long. */
export function runResultOf(result: JobResult, release: string | undefined, stored: ReadonlySet<string>): RunResult {
  const {verdict, record, findings} = result;
  const reached = Object.keys(result.marks).filter((mark) => !stored.has(mark));
  const pairs = (result.pairs ?? []).filter((pair) => !stored.has(pair));
  const {run, ...rest} = lineOf(result);
  const line = {
    run,
    release,
    ...rest,
    ...(reached.length === 0 ? {} : {reached}),
    ...(pairs.length === 0 ? {} : {pairs}),
  };
  if (verdict === 'ok') return {line};
  const error = findings.find(({kind}) => kind === 'error');
  return {line, record, stack: error?.stack ?? error?.message};
}
