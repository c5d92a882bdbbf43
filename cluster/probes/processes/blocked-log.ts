// cluster/probes/processes/blocked-log.ts: while nobody reads a member's log, any goroutine that logs stops, and etcd promises
// nothing else. But a member that goes on writing while its linearizable reads hang looks healthy to its peers and to most
// probes, so nobody replaces it (etcd #22214).

import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {readWaitsForLog} from '../../../checkers/processes/hangs.ts';
import {Client} from '../../../server-core/client/client.ts';
import {deleteRangeRequest, rangeRequest} from '../../../server-core/etcdserverpb/types.ts';
import type {Nemesis} from '../../control/faults/nemesis.ts';
import type {ClusterPort} from '../../port.ts';
import {clientAddress} from '../../protocol/etcdctl/commands.ts';

const PATIENCE_US = SECOND_US;
const PAUSE_US = 100_000;
/** Nothing has it, so deleting it makes an entry of the log and no revision. */
const ABSENT_KEY = '\xffetcdsim';

export interface LogScene {
  readonly port: ClusterPort;
  readonly nemesis: Nemesis;
}

/** Reads and writes at the member for as long as its log is blocked. */
export function* probeBlockedLog(env: Env, {port, nemesis}: LogScene, member: string): Fiber<void> {
  const faults = () => nemesis.unfinished.flatMap((event) => (event.kind === 'fault' ? [event] : []));
  const isBlocked = (): boolean =>
    faults().some(({fault, members}) => fault === 'block-log' && members.includes(member));
  // A write without a login would be logged where it is applied, and so stop all others.
  const {root: user} = port.recorder;
  const options = {endpoints: [clientAddress(member)], requestTimeoutUs: PATIENCE_US};
  const client = new Client(env, user === undefined ? options : {...options, user});
  // A rejection is an answer too.
  const isAnswered = function* (call: Parameters<Client['call']>[0]): Fiber<boolean> {
    const result = yield* client.call(call);
    return result.kind === 'ok' || !['DeadlineExceeded', 'Unavailable', 'Unknown'].includes(result.code);
  };
  client.start();
  for (; isBlocked(); yield* sleepUs(env.clock, PAUSE_US)) {
    if (yield* isAnswered({method: '/etcdserverpb.KV/Range', request: rangeRequest(ABSENT_KEY)})) continue;
    if (!(yield* isAnswered({method: '/etcdserverpb.KV/DeleteRange', request: deleteRangeRequest(ABSENT_KEY)})))
      continue;
    const goroutines = port.machines?.machine(member).inspector.process?.goroutines() ?? [];
    const found = readWaitsForLog(member, goroutines);
    if (found === undefined || !isBlocked()) continue;
    port.recorder.report({...found, ...port.place()});
    break;
  }
  client.close();
}
