// server-core/server/leader-transfer.ts: leadership is handed to a chosen member: on demand, and before an orderly stop.
// etcd: EtcdServer.MoveLeader, TryTransferLeadershipOnShutdown (TransferLeadership up to 3.5), longestConnected.

import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, sleepUs} from '../../base/env/fiber.ts';
import type {MemberId} from '../../base/ids.ts';
import type {Cluster} from '../membership/cluster.ts';
import type {Member} from '../membership/member.ts';
import type {Transport} from '../rafthttp/transport.ts';
import {ERR_TIMEOUT_LEADER_TRANSFER, ERR_UNHEALTHY} from '../rpctypes/errors.ts';
import type {ServerConfig} from './config.ts';
import {requestTimeoutUs} from './config.ts';
import {failedTransfer, finishedTransfer, startsTransfer} from './log-lines.ts';
import type {RaftLoop} from './raft-loop.ts';

export interface TransferParts {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly raft: RaftLoop;
  readonly leader: () => MemberId;
}

/** Starts the transfer in raft and waits until the target leads. False: it did not before `end`. */
export function* transferLeader(
  {env, config, raft, leader}: TransferParts,
  target: MemberId,
  end: Waitable<void>,
): Fiber<boolean> {
  const [self, startedUs] = [raft.node.id, env.clock.monotonicUs()];
  config.log?.(startsTransfer(self, target));
  raft.node.transferLeader(target);
  raft.stepped();
  while (leader() !== target) {
    if (end.ready()) return false;
    yield* sleepUs(env.clock, config.tickMs * 1000);
  }
  config.log?.(finishedTransfer(self, target, env.clock.monotonicUs() - startedUs));
  return true;
}

/** The member connected for the longest time, by id among equals; undefined if none is. Sorted members. */
function longestConnected(
  members: readonly Member[],
  activeSinceUs: (id: MemberId) => number | undefined,
): MemberId | undefined {
  let longest: MemberId | undefined;
  let oldestUs = Number.POSITIVE_INFINITY;
  for (const {id} of members) {
    const sinceUs = activeSinceUs(id);
    if (sinceUs === undefined || sinceUs >= oldestUs) continue;
    longest = id;
    oldestUs = sinceUs;
  }
  return longest;
}

/**
 * A leader that is about to stop transfers the leadership to the voter that is connected for the longest time. A
 * failure is only recorded, and a single voter has no target. Up to 3.3 every member was treated as a voter.
 */
export function* handOn(
  parts: TransferParts & {readonly cluster: Cluster; readonly transport: Pick<Transport, 'activeSinceUs'>},
): Fiber<void> {
  const {env, config, raft, cluster, transport, leader} = parts;
  if (leader() !== raft.node.id) return;
  const voters = cluster.votingMembers();
  if (voters.length <= 1) return;
  const target = longestConnected(voters, (id) => transport.activeSinceUs(id));
  const deadline = after(env.clock, requestTimeoutUs(config));
  const isDone = target !== undefined && (yield* transferLeader(parts, target, deadline));
  env.trace.mark(
    isDone ? 'server: leadership transferred before the stop' : 'server: leadership not transferred before the stop',
  );
  if (isDone) return;
  const {message} = target === undefined ? ERR_UNHEALTHY : ERR_TIMEOUT_LEADER_TRANSFER;
  config.observer?.noted(`leadership transfer failed: ${message}`);
  config.log?.(failedTransfer(raft.node.id, message));
}
