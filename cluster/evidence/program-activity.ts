// cluster/evidence/program-activity.ts: what the user's program is doing, as far as its calls show it: its leases and
// locks, its watches and its logins. Faults that are aimed at clients wait here for their moment, and reach the program
// through `program`. It is a part of the simulation, so a replay finds the same moments.

import {SECOND_US} from '../../base/time-units.ts';
import {isReadOnly, type KvStep, type Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {LeaseGrantResponse, LeaseKeepAliveRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {WatchRequest, WatchResponse} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {CallEnd} from './program-rules/client-calls.ts';
import {ProgramRules} from './program-rules/program-rules.ts';
import {leavesOf, lockKeyIn, takenSteps} from './program-steps.ts';
import {kvRequestOf} from './translate.ts';

/** By name: what the program does at that moment. A lock is any key with a lease, as in elections and registrations. */
export const PROGRAM_MOMENTS = {
  now: 'anything',
  lock: 'hold a lock',
  'locked-read': 'read while it held a lock',
  write: 'write',
  'locked-write': 'write while it held a lock',
  watch: 'create a watch',
  resume: 'watch or read from a revision',
} as const;

export type ProgramMoment = keyof typeof PROGRAM_MOMENTS;

/** One call or stream: `c` is its connection, and `id` names it there. */
export interface CallId {
  readonly c: number;
  readonly id: number;
}

/** What faults can do to a program. They call it while a frame is being reported, or in an event of their own. */
export interface FaultedProgram {
  /** SIGSTOP and SIGCONT. `replica`: its machine; undefined: all. */
  setPaused(isPaused: boolean, replica: string | undefined): void;
  /**
   * What the program sends for this call waits until the result is called, beginning with the frame that is being
   * reported. The other calls of the connection may have to wait too.
   */
  hold(call: CallId): () => void;
  /** Resets the connection. A frame that is being reported does not arrive. */
  cut(c: number): void;
  /** Ends a stream as unavailable, and keeps its connection. A message that is being reported does not arrive. */
  refuse(call: CallId): void;
  /** Of Go programs on machines of their own. */
  readonly replicas?: Replicas;
}

export interface Replicas {
  /** Their machines. */
  readonly hosts: ReadonlySet<string>;
  /** Ends the process, and returns what starts it again. */
  takeDown(replica: string, how: 'kill' | 'power-off'): () => void;
}

export interface ProgramCall extends CallId {
  readonly member: string;
  readonly method: Method;
  /** The machine of a Go program. */
  readonly replica: string | undefined;
}

/** A request that leaves the program, or a successful response that is about to reach it. */
export interface ProgramMessage {
  readonly side: 'request' | 'response';
  readonly call: ProgramCall;
  readonly moments: readonly ProgramMoment[];
  /** The first key that it reads, writes or watches. */
  readonly key?: string | undefined;
  /** Of a keep-alive. */
  readonly lease?: string | undefined;
  /** It ends a watch, because its revision was compacted. */
  readonly isCompacted?: boolean;
}

/** Follows the messages of one call. */
export interface FollowedCall {
  sent(message: object): void;
  received(message: object): void;
  ended(end: CallEnd): void;
}

export interface ProgramLease {
  readonly id: string;
  readonly replica: string | undefined;
  readonly ttlUs: number;
  /** Without another keep-alive, it expires soon after this time. */
  readonly endUs: number;
}

/** What has become of a fault. `acting`: its effect is not complete yet. */
export interface FaultProgress {
  state: 'waiting' | 'acting' | 'acted' | 'idle';
  /** What it has done, or why it has done nothing. */
  text: string;
}

const KEEP_ALIVE: Method = '/etcdserverpb.Lease/LeaseKeepAlive';
const RANGE: Method = '/etcdserverpb.KV/Range';
const WATCH: Method = '/etcdserverpb.Watch/Watch';
/** Leases and keys that have ended are forgotten when there are this many, or twice as many as after the last time. */
const SWEEP_COUNT_MIN = 1_000;

export class ProgramActivity {
  /** Undefined: no program takes part in the run. */
  program: FaultedProgram | undefined;
  /** Of the fault that began last. */
  newestFault: FaultProgress | undefined;
  /** Is told what a fault has done. It is called inside events, and must change nothing. */
  onFault: ((text: string) => void) | undefined;
  /** The passwords with which the program has logged in, by user. */
  readonly logins = new Map<string, string>();
  /** The last call of each connection that has had one. */
  readonly connections = new Map<number, ProgramCall>();
  readonly watchStreams = new Set<ProgramCall>();
  /** The requests that may change something, and have no answer yet. clientv3 does not repeat them. */
  readonly openWrites = new Set<ProgramCall>();
  /** Faults that have acted, but have not had the effect that their name promises. */
  readonly withoutEffect = new WeakSet<TimelineEvent>();
  readonly rules: ProgramRules;
  private readonly nowUs: () => number;
  private readonly leases = new Map<string, ProgramLease>();
  private readonly leaseOfKey = new Map<string, string>();
  private readonly listeners = new Set<(message: ProgramMessage) => void>();
  private sweepCount = SWEEP_COUNT_MIN;
  private readonly pauseCounts = new Map<string | undefined, number>();

  /** `operations`: of all clients. */
  constructor(nowUs: () => number, operations: () => readonly Operation[]) {
    this.nowUs = nowUs;
    this.rules = new ProgramRules(nowUs, operations);
  }

  /** Returns what ends that. */
  listen(listener: (message: ProgramMessage) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Several faults may want the pause, which lasts until the last one has ended. */
  pause(replica: string | undefined): () => void {
    const count = (by: number): number => {
      this.pauseCounts.set(replica, (this.pauseCounts.get(replica) ?? 0) + by);
      return this.pauseCounts.get(replica) ?? 0;
    };
    if (count(1) === 1) this.program?.setPaused(true, replica);
    return () => {
      if (count(-1) === 0) this.program?.setPaused(false, replica);
    };
  }

  get liveLeases(): ProgramLease[] {
    return [...this.leases.values()].filter(({id}) => this.isLive(id));
  }

  /** `replica`: undefined stands for any. */
  holdsLock(replica: string | undefined): boolean {
    for (const lease of this.leaseOfKey.values())
      if (this.isLive(lease) && (replica === undefined || this.leases.get(lease)?.replica === replica)) return true;
    return false;
  }

  /** A call begins. */
  follow(place: Omit<ProgramCall, 'replica'>): FollowedCall {
    const judged = this.rules.follow(place.c, place.method, place.member);
    const call = {...place, replica: this.rules.replicaOf(place.c)};
    this.connections.set(call.c, call);
    if (call.method === WATCH) this.watchStreams.add(call);
    else if (call.method !== KEEP_ALIVE && call.method !== RANGE) this.openWrites.add(call);
    let request: object = {};
    let step: KvStep | undefined;
    return {
      sent: (message) => {
        request = message;
        step = kvRequestOf(call.method, message);
        judged.sent(message, step);
        this.sent(call, message, step);
      },
      received: (response) => {
        if (step === undefined) this.answered(call, request, response);
        else this.executed(call, takenSteps(step, response));
        judged.received(response);
      },
      ended: (end) => {
        this.watchStreams.delete(call);
        this.openWrites.delete(call);
        judged.ended(end);
      },
    };
  }

  closed(c: number): void {
    this.connections.delete(c);
    this.rules.closed(c);
  }

  private sent(call: ProgramCall, request: object, step: KvStep | undefined): void {
    const {method} = call;
    if (method === '/etcdserverpb.Auth/UserChangePassword' || method === '/etcdserverpb.Auth/UserDelete')
      this.logins.delete((request as User).name);
    if (this.listeners.size === 0) return;
    const side = 'request';
    if (step !== undefined) this.tell({side, call, ...this.meaningOf(call, leavesOf(step))});
    if (method === KEEP_ALIVE) this.tell({side, call, moments: [], lease: (request as LeaseKeepAliveRequest).id});
    const create = method === WATCH ? (request as WatchRequest).create : undefined;
    if (create !== undefined)
      this.tell({side, call, key: create.key, moments: create.startRevision > 0 ? ['watch', 'resume'] : ['watch']});
  }

  /** The response to a request for keys. `steps`: those that the member has executed. */
  private executed(call: ProgramCall, steps: readonly KvStep[]): void {
    const meaning = this.listeners.size === 0 ? undefined : this.meaningOf(call, steps);
    for (const step of steps) {
      if (step.kind === 'lease-revoke') this.leases.delete(step.lease);
      else if (step.kind === 'put' && step.lease !== undefined) this.leaseOfKey.set(step.key, step.lease);
      else if (step.kind === 'delete-range' || (step.kind === 'put' && step.ignoreLease !== true))
        this.leaseOfKey.delete(step.key);
    }
    if (meaning !== undefined) this.tell({side: 'response', call, ...meaning});
  }

  private answered(call: ProgramCall, request: object, response: object): void {
    switch (call.method) {
      case '/etcdserverpb.Lease/LeaseGrant':
      case KEEP_ALIVE:
        return this.renewed(call, response as LeaseGrantResponse);
      case WATCH:
        if ((response as WatchResponse).compactRevision > 0)
          this.tell({side: 'response', call, moments: [], isCompacted: true});
        return;
      case '/etcdserverpb.Auth/Authenticate':
        return void this.logins.set((request as User).name, (request as User).password);
      case '/v3lockpb.Lock/Lock':
      case '/v3electionpb.Election/Campaign':
        this.leaseOfKey.set(lockKeyIn(response), (request as {readonly lease: string}).lease);
        return this.tell({side: 'response', call, moments: []});
      case '/v3lockpb.Lock/Unlock':
      case '/v3electionpb.Election/Resign':
        return void this.leaseOfKey.delete(lockKeyIn(request));
      default:
    }
  }

  private renewed({replica}: ProgramCall, {id, ttl}: Pick<LeaseGrantResponse, 'id' | 'ttl'>): void {
    const {leases, leaseOfKey} = this;
    const ttlUs = Math.max(0, ttl) * SECOND_US;
    leases.set(id, {id, replica, ttlUs, endUs: this.nowUs() + ttlUs});
    if (leases.size + leaseOfKey.size < this.sweepCount) return;
    for (const lease of leases.keys()) if (!this.isLive(lease)) leases.delete(lease);
    for (const [key, lease] of leaseOfKey) if (!leases.has(lease)) leaseOfKey.delete(key);
    this.sweepCount = Math.max(SWEEP_COUNT_MIN, 2 * (leases.size + leaseOfKey.size));
  }

  private isLive(lease: string): boolean {
    return (this.leases.get(lease)?.endUs ?? 0) > this.nowUs();
  }

  private meaningOf({replica}: ProgramCall, steps: readonly KvStep[]): Pick<ProgramMessage, 'moments' | 'key'> {
    const write = steps.find((step) => !isReadOnly(step) && step.kind !== 'lease-revoke');
    const first = write ?? steps[0];
    if (first === undefined || !('key' in first)) return {moments: []};
    const {key} = first;
    const isLocked = this.holdsLock(replica) && !steps.some((step) => this.isAboutLock(step));
    if (write !== undefined) return {key, moments: isLocked ? ['write', 'locked-write'] : ['write']};
    const isPast = first.kind === 'range' && (first.revision ?? 0) > 0;
    return {key, moments: [...(isLocked ? (['locked-read'] as const) : []), ...(isPast ? (['resume'] as const) : [])]};
  }

  /** Taking, awaiting and releasing a lock are not the work that it protects. etcd: concurrency.Mutex. */
  private isAboutLock(step: KvStep): boolean {
    if (step.kind === 'put') return step.lease !== undefined;
    if (step.kind === 'range' && step.sortBy === 'create') return true;
    return 'key' in step && this.leaseOfKey.has(step.key);
  }

  private tell(message: ProgramMessage): void {
    for (const listener of [...this.listeners]) listener(message);
  }
}
