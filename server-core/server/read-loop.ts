// server-core/server/read-loop.ts: linearizable reads by ReadIndex. etcd 3.6: v3_server.go, linearizableReadLoop. Thesis 6.4.
// One round answers every read that waits when it begins; a read that arrives later joins the next round.
import {bigEndian, equalBytes} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, NEVER, Signal, select, until} from '../../base/env/fiber.ts';
import {NIL_POINTER, panic} from '../../base/env/program-panic.ts';
import type {Cell} from '../../base/env/sync.ts';
import {Promised} from '../../base/env/sync.ts';
import {idToWords} from '../../base/ids.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {ERR_LEADER_CHANGED, ERR_TIMEOUT} from '../rpctypes/errors.ts';
import type {ServerBehaviours} from './behaviours.ts';
import type {ServerConfig} from './config.ts';
import {requestTimeoutUs} from './config.ts';
import {readIndexIgnored, readIndexRetried, readIndexTimedOut} from './log-lines.ts';
import type {LogLine} from './member-log.ts';
import type {RaftLoop} from './raft-loop.ts';
import type {RequestIds} from './request-ids.ts';

/** readIndexRetryTime. */
const RETRY_US = 500_000;

/** What the loop needs to see of the server. */
export interface ReadLoopHost {
  readonly env: Env;
  readonly raft: RaftLoop;
  readonly requestIds: RequestIds;
  readonly config: ServerConfig;
  readonly behaviours: ServerBehaviours;
  readonly appliedIndex: () => number;
  /** Grows when a batch of entries has been applied. */
  readonly appliedWait: Cell<number>;
  /** Counts changes of the leader. */
  readonly leaderEpoch: Cell<number>;
  /** Counts first commits in a term: raft answers no ReadIndex before. */
  readonly firstCommitEpoch: Cell<number>;
}

type Round = Promised<RpcError | undefined>;

export class ReadLoop {
  private readonly host: ReadLoopHost;
  private round: Round = new Promised();
  private isWanted = false;
  private readonly wanted = new Signal();

  constructor(host: ReadLoopHost) {
    this.host = host;
  }

  /** Returns once a read may be served; an error if it must not be served. */
  *confirm(): Fiber<RpcError | undefined> {
    const {round} = this;
    this.isWanted = true;
    this.wanted.notify();
    return yield* until(round);
  }

  /** The loop. */
  *run(): Fiber<never> {
    const {env, appliedIndex, appliedWait, leaderEpoch} = this.host;
    const wanted: Waitable<void> = {
      ready: () => this.isWanted,
      take: () => {
        this.isWanted = false;
      },
      park: (task) => this.wanted.park(task),
    };
    for (;;) {
      const epoch = leaderEpoch.value;
      const leaderChanged = leaderEpoch.satisfies((now) => now !== epoch);
      const event = yield* select(env, {wanted, leaderChanged});
      if (event.kind === 'leaderChanged') continue;
      const {round} = this;
      this.round = new Promised();
      const confirmed = yield* this.requestIndex(leaderChanged);
      if (typeof confirmed !== 'number') {
        round.resolve(confirmed);
        continue;
      }
      if (appliedIndex() < confirmed) yield* until(appliedWait.satisfies((index) => index >= confirmed));
      round.resolve(undefined);
      this.host.config.observer?.did?.({kind: 'reads-served', index: confirmed, appliedIndex: appliedIndex()});
    }
  }

  private *requestIndex(changed: Waitable<unknown>): Fiber<number | RpcError> {
    const {env, raft, config, firstCommitEpoch, behaviours} = this.host;
    config.observer?.did?.({kind: 'read-index-requested'});
    const timeoutUs = requestTimeoutUs(config);
    const deadline = after(env.clock, timeoutUs);
    const leaderChanged = behaviours.endsReadsWithLeader ? changed : NEVER;
    // Any attempt's answer will do: each began after the reads that wait for it.
    const attempts = [this.ask(undefined)];
    const mayRetry = behaviours.retriesReadIndex;
    let retry = after(env.clock, mayRetry ? RETRY_US : timeoutUs);
    let epoch = firstCommitEpoch.value;
    for (;;) {
      const event = yield* select(env, {
        state: raft.readStates.receive,
        leaderChanged,
        firstCommit: firstCommitEpoch.satisfies((now) => mayRetry && now !== epoch),
        retry,
        deadline,
      });
      switch (event.kind) {
        case 'state': {
          if (behaviours.refusesIndexAfterLeaderChange && leaderChanged.ready()) return ERR_LEADER_CHANGED;
          const answered = event.value?.requestContext;
          if (!behaviours.refusesIndexAfterLeaderChange && leaderChanged.ready() && answered !== undefined) {
            if (isAmong(attempts, answered)) env.trace.act('21375', {index: event.value?.index});
          }
          if (event.value !== undefined && answered !== undefined && isAmong(attempts, answered))
            return event.value.index;
          this.log(readIndexIgnored(attempts.at(-1), answered));
          env.trace.mark('read loop: stale response ignored'); // of a round that timed out
          break;
        }
        case 'leaderChanged':
          return ERR_LEADER_CHANGED;
        case 'firstCommit':
        case 'retry':
          if (!mayRetry) {
            this.log(readIndexTimedOut(config));
            return ERR_TIMEOUT;
          }
          this.log(readIndexRetried(event.kind, attempts.at(-1), RETRY_US));
          env.trace.mark(`read loop: request repeated after ${event.kind}`);
          epoch = firstCommitEpoch.value;
          attempts.push(this.ask(behaviours.retriesWithSameId ? attempts[0] : undefined));
          retry = after(env.clock, RETRY_US);
          break;
        case 'deadline':
          this.log(readIndexTimedOut(config));
          return ERR_TIMEOUT;
      }
    }
  }

  /** 3.4.20 crashes where it writes these lines, without --logger=zap. */
  private log(line: LogLine): void {
    const {behaviours, config} = this.host;
    if (behaviours.exitsAtReadRetry && config.logger !== 'zap') {
      this.host.env.trace.act('14420');
      panic(NIL_POINTER);
    }
    config.log?.(line);
  }

  /** Requests an index from raft, with a new id unless one is given; returns the id of the request. */
  private ask(earlier: Uint8Array | undefined): Uint8Array {
    const {raft} = this.host;
    const context = earlier ?? this.newContext();
    raft.node.readIndex(context);
    raft.stepped();
    return context;
  }

  private newContext(): Uint8Array {
    const {high, low} = idToWords(this.host.requestIds.next());
    return bigEndian(high, low);
  }
}

function isAmong(contexts: readonly Uint8Array[], context: Uint8Array): boolean {
  for (const known of contexts) if (equalBytes(known, context)) return true;
  return false;
}
