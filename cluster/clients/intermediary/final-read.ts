// cluster/clients/intermediary/final-read.ts: when the faults are over and the cluster makes progress, so does the way to it.
import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {finding} from '../../../history/findings/finding.ts';
import type {IntermediaryName} from '../../../history/through.ts';
import {Client} from '../../../server-core/client/client.ts';
import {rangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import {LOOK_EVERY_US, type Phases, waitUntil} from '../../control/end/phases.ts';
import type {ClusterPort} from '../../port.ts';

/** gRPC waits up to 120 s, plus 20 %, before it dials again. */
const LIMIT_US = 150 * SECOND_US;
const ATTEMPT_US = 2 * SECOND_US;
/** Any other error comes from a member that has looked at the request, which has no token. */
const WITHOUT_ANSWER: readonly string[] = ['Unavailable', 'DeadlineExceeded', 'Canceled', 'Unknown', 'Internal'];

/** Waits until a linearizable read at this address has an answer. False: the run has ended before. */
export function* demandService(port: ClusterPort, program: IntermediaryName, address: string): Phases<boolean> {
  let error: string | undefined = 'no attempt has ended';
  const read = function* (env: Env): Fiber<void> {
    while (error !== undefined) {
      // A new connection each time, because a gateway binds each to one member.
      const client = new Client(env, {endpoints: [address], requestTimeoutUs: ATTEMPT_US});
      client.start();
      const result = yield* client.call({method: '/etcdserverpb.KV/Range', request: rangeRequest('\0')});
      client.close();
      error = result.kind === 'error' && WITHOUT_ANSWER.includes(result.code) ? result.message : undefined;
      if (error !== undefined) yield* sleepUs(env.clock, LOOK_EVERY_US);
    }
  };
  port.host('final-read').spawn('read', read);
  const end = yield* waitUntil(port, () => error === undefined, {limitUs: LIMIT_US});
  if (end === 'late') {
    const facts = {program, lastError: error, seconds: LIMIT_US / SECOND_US, atUs: port.nowUs()};
    port.recorder.report(finding('intermediary-unavailable', facts));
    error = undefined;
  }
  return end !== 'run-ended';
}
