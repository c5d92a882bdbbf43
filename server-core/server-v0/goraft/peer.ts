// server-core/server-v0/goraft/peer.ts: another member, as the leader sees it. Entries leave with heartbeats only, one request at a time, so a write waits for the
// next heartbeat. goraft: peer.go.

import {must} from '../../../base/assert.ts';
import type {ByteString} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {select} from '../../../base/env/fiber.ts';
import {Channel} from '../../../base/env/sync.ts';
import {Ticker} from '../../../base/env/ticker.ts';
import type {GoraftLog} from './log.ts';
import type {AppendEntries, AppendEntriesReply, RaftReplies, RaftRequest} from './messages.ts';
import type {GoraftSnapshot, ListedPeer} from './snapshot.ts';

/** Sends a request to a member; undefined: no reply in time. */
export type SendRaft = <Kind extends RaftRequest['kind']>(
  to: ByteString,
  request: Extract<RaftRequest, {kind: Kind}>,
) => Fiber<RaftReplies[Kind] | undefined>;

const ENTRIES_MAX = 2000;

/** What a peer needs of its server. */
export interface PeerHost {
  readonly env: Env;
  readonly name: ByteString;
  readonly log: GoraftLog;
  readonly heartbeatUs: number;
  readonly term: number;
  readonly snapshot: GoraftSnapshot | undefined;
  readonly send: SendRaft;
  /** `isCurrent`: the last entry that was sent is of this term. */
  replied(peer: ByteString, reply: AppendEntriesReply, isCurrent: boolean): void;
}

export class GoraftPeer implements ListedPeer {
  readonly name: ByteString;
  readonly connectionString: ByteString;
  /** The last entry that it has, as far as the leader can say. */
  prevIndex = 0;
  /** When it replied last; undefined while no heartbeats are sent. Monotonic microseconds. */
  activeUs: number | undefined;
  private readonly host: PeerHost;
  private stops = new Channel<'at-once' | 'after-flush'>(0);

  constructor(host: PeerHost, {name, connectionString}: ListedPeer) {
    this.host = host;
    this.name = name;
    this.connectionString = connectionString;
  }

  private seen(): void {
    this.activeUs = this.host.env.clock.monotonicUs();
  }

  start(): void {
    this.stops = new Channel(0);
    this.seen();
    this.host.env.spawn('heartbeat', this.beat(this.stops));
  }

  /** Waits until a request on its way has ended. */
  *stop(how: 'at-once' | 'after-flush'): Fiber<void> {
    this.activeUs = undefined;
    yield* this.stops.send(how);
  }

  private *beat(stops: Channel<'at-once' | 'after-flush'>): Fiber<void> {
    const {env, heartbeatUs} = this.host;
    const tick = new Ticker(env.clock, heartbeatUs);
    for (;;) {
      const next = yield* select(env, {stop: stops.receive, tick});
      if (next.kind === 'tick' || next.value === 'after-flush') yield* this.flush();
      if (next.kind === 'stop') return;
    }
  }

  private *flush(): Fiber<void> {
    const {log, term, name} = this.host;
    const {prevIndex} = this;
    const following = log.after(prevIndex, ENTRIES_MAX);
    if (following === undefined) return yield* this.offerSnapshot();
    const {entries, term: prevTerm} = following;
    const {commitIndex} = log;
    yield* this.append({kind: 'append', term, prevIndex, prevTerm, commitIndex, leader: name, entries});
  }

  private *append(request: AppendEntries): Fiber<void> {
    const {host} = this;
    const reply = yield* host.send(this.name, request);
    if (reply === undefined) return;
    this.seen();
    const last = request.entries.at(-1);
    if (reply.isSuccess) {
      if (last !== undefined) this.prevIndex = last.index;
    } else if (reply.term <= host.term) this.stepBack(request, reply);
    host.replied(this.name, reply, reply.isSuccess && last?.term === host.term);
  }

  private stepBack({term}: AppendEntries, reply: AppendEntriesReply): void {
    if (reply.term === term && reply.commitIndex >= this.prevIndex) this.prevIndex = reply.commitIndex;
    else if (this.prevIndex > 0) this.prevIndex = Math.min(this.prevIndex - 1, reply.index);
  }

  private *offerSnapshot(): Fiber<void> {
    const {name: leader, snapshot, send} = this.host;
    const {lastIndex, lastTerm} = must(snapshot, 'entries are removed after a snapshot only');
    const reply = yield* send(this.name, {kind: 'snapshot', leader, lastIndex, lastTerm});
    if (reply === undefined) return;
    this.seen();
    if (reply.isWanted) yield* this.sendSnapshot();
  }

  private *sendSnapshot(): Fiber<void> {
    const {name: leader, snapshot, send} = this.host;
    const {lastIndex, lastTerm, peers, state} = must(snapshot, 'there is a snapshot');
    const reply = yield* send(this.name, {kind: 'recovery', leader, lastIndex, lastTerm, peers, state});
    if (reply === undefined) return;
    this.seen();
    if (reply.isSuccess) this.prevIndex = lastIndex;
  }
}
