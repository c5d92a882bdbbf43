// base/host/pool-worker.ts: the side of a thread or process of pool.ts: answers one input after the other until its parent ends it.

import {channel} from 'node:diagnostics_channel';
import {parentPort, workerData} from 'node:worker_threads';
import {showEventsIn} from '../current-event.ts';
import {InputError} from '../input-error.ts';
import {collectIfGrown} from './collect-garbage.ts';

/** `invalid`: a mistake in the user's input. */
export type WorkerAnswer<Output> =
  {readonly kind: 'result'; readonly result: Output} | {readonly kind: 'invalid'; readonly message: string};

/** Answers each input of the pool with what `work` returns. Both are plain data. */
export function serve<Input, Output>(work: (input: Input) => Output | Promise<Output>): void {
  const answer = async (input: Input): Promise<WorkerAnswer<Output>> => {
    try {
      return {kind: 'result', result: await work(input)};
    } catch (error) {
      // Everything else ends the thread; the pool reports it and starts another one.
      if (!(error instanceof InputError)) throw error;
      return {kind: 'invalid', message: error.message};
    } finally {
      // Now bin/load-bundle.js can keep the compiled code; after the answer, this thread may be ended.
      channel('etcdsim:answer').publish(undefined);
      setImmediate(collectIfGrown);
    }
  };
  const port = parentPort;
  if (port === null) {
    process.on('message', async (input) => process.send?.(await answer(input as Input)));
    process.on('disconnect', () => process.exit());
  } else {
    showEventsIn(workerData as Int32Array);
    port.on('message', async (input: Input) => port.postMessage(await answer(input)));
  }
}
