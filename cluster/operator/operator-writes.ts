// cluster/operator/operator-writes.ts: the operator's own writes. They are part of the history, like those of clients.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import type {KvRequest} from '../../history/operation.ts';
import {Client} from '../../server-core/client/client.ts';
import type {Recorder} from '../evidence/recorder.ts';
import {callOf, outcomeOf} from '../evidence/translate.ts';
import {clientAddress} from '../protocol/etcdctl/commands.ts';

/** A key that differs from those of the traffic, k1, k2, …, and is outside the ranges that it reads. */
const KEY = 'operator';
const TIMEOUT_US = 5_000_000;
const AGAIN_US = 200_000;

export interface WriteOptions {
  readonly recorder: Recorder;
  /** Names of members that serve clients. */
  readonly endpoints: readonly string[];
  /** Time limit for the writes. */
  readonly limitUs: number;
}

export interface SpendOptions extends WriteOptions {
  /** By how much the revision goes up; even. */
  readonly count: number;
}

/**
 * Puts a key and deletes it until the revision has advanced by `count`; only the revisions remain.
 * A write with an unknown effect ends it, because the revision is unknown then.
 */
export function* spendRevisions(env: Env, options: SpendOptions): Fiber<StepFailure | undefined> {
  const {count} = options;
  const requests = Array.from(
    {length: count},
    (_, i): KvRequest => (i % 2 === 0 ? {kind: 'put', key: KEY, value: `v${i}`} : {kind: 'delete-range', key: KEY}),
  );
  return yield* execute(env, requests, options);
}

/** Puts the key with this value. */
export const putOwnValue = (env: Env, value: string, options: WriteOptions): Fiber<StepFailure | undefined> =>
  execute(env, [{kind: 'put', key: KEY, value}], options);

/** A number in the history that no client with an operation has. */
export const nextClientNumber = ({operations}: Recorder): number =>
  1 + operations.reduce((max, {client}) => Math.max(max, client), -1);

/** Makes the writes one after the other. A write with an unknown effect ends them. */
function* execute(
  env: Env,
  requests: readonly KvRequest[],
  {recorder, endpoints, limitUs}: WriteOptions,
): Fiber<StepFailure | undefined> {
  const endUs = env.clock.monotonicUs() + limitUs;
  const number = nextClientNumber(recorder);
  const {root} = recorder;
  const client = new Client(env, {
    endpoints: endpoints.map(clientAddress),
    requestTimeoutUs: TIMEOUT_US,
    ...(root === undefined ? {} : {user: root}),
  });
  client.start();
  let failure: StepFailure | undefined;
  for (let done = 0; done < requests.length && failure === undefined;) {
    const request = requests[done] as KvRequest;
    const id = recorder.call(number, request, recorder.now(), root?.name);
    const outcome = outcomeOf(request, yield* client.call(callOf(request)));
    recorder.returned(id, outcome);
    if (outcome.kind === 'ok') done++;
    else if (outcome.kind === 'open') failure = {kind: 'write-unanswered'};
    else if (outcome.effect === 'unknown' || env.clock.monotonicUs() >= endUs)
      failure = {kind: 'tool-failed', error: outcome.error};
    else yield* sleepUs(env.clock, AGAIN_US);
  }
  client.close();
  return failure;
}
