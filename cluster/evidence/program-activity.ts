// cluster/evidence/program-activity.ts: what the user's program is doing, as far as its calls show it: its leases and
// locks, its watches and its logins. Faults that are aimed at clients wait here for their moment, and reach the program
// through `program`. It is a part of the simulation, so a replay finds the same moments.

import {SECOND_US} from '../../base/time-units.ts';
import {isReadOnly, type KvStep} from '../../history/operation.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {LeaseGrantResponse, LeaseKeepAliveRequest} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {WatchRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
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
  /** SIGSTOP and SIGCONT. */
  setPaused(isPaused: boolean): void;
  /**
   * What the program sends for this call waits until the result is called, beginning with the frame that is being
   * reported. The other calls of the connection may have to wait too.
   */
  hold(call: CallId): () => void;
  /** Resets the connection. A frame that is being reported does not arrive. */
  cut(c: number): void;
}

export interface ProgramCall extends CallId {
  readonly member: string;
  readonly method: Method;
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
}

/** Follows the messages of one call. */
export interface FollowedCall {
  sent(message: object): void;
  received(message: object): void;
  ended(): void;
}

export interface ProgramLease {
  readonly id: string;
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
  /** The members of the connections that have had a call. */
  readonly connections = new Map<number, string>();
  readonly watchStreams = new Set<ProgramCall>();
  private readonly nowUs: () => number;
  private readonly leases = new Map<string, ProgramLease>();
  private readonly leaseOfKey = new Map<string, string>();
  private readonly listeners = new Set<(message: ProgramMessage) => void>();
  private sweepCount = SWEEP_COUNT_MIN;
  private pauseCount = 0;

  constructor(nowUs: () => number) {
    this.nowUs = nowUs;
  }

  /** Returns what ends that. */
  listen(listener: (message: ProgramMessage) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Several faults may want the pause, which lasts until the last one has ended. */
  pause(): () => void {
    if (this.pauseCount++ === 0) this.program?.setPaused(true);
    return () => {
      if (--this.pauseCount === 0) this.program?.setPaused(false);
    };
  }

  get liveLeases(): ProgramLease[] {
    return [...this.leases.values()].filter(({id}) => this.isLive(id));
  }

  get holdsLock(): boolean {
    for (const lease of this.leaseOfKey.values()) if (this.isLive(lease)) return true;
    return false;
  }

  /** A call begins. */
  follow(call: ProgramCall): FollowedCall {
    this.connections.set(call.c, call.member);
    if (call.method === WATCH) this.watchStreams.add(call);
    let request: object = {};
    let step: KvStep | undefined;
    return {
      sent: (message) => {
        request = message;
        step = kvRequestOf(call.method, message);
        this.sent(call, message, step);
      },
      received: (response) => {
        if (step === undefined) this.answered(call, request, response);
        else this.executed(call, takenSteps(step, response));
      },
      ended: () => void this.watchStreams.delete(call),
    };
  }

  private sent(call: ProgramCall, request: object, step: KvStep | undefined): void {
    const {method} = call;
    if (method === '/etcdserverpb.Auth/UserChangePassword' || method === '/etcdserverpb.Auth/UserDelete')
      this.logins.delete((request as User).name);
    if (this.listeners.size === 0) return;
    const side = 'request';
    if (step !== undefined) this.tell({side, call, ...this.meaningOf(leavesOf(step))});
    if (method === KEEP_ALIVE) this.tell({side, call, moments: [], lease: (request as LeaseKeepAliveRequest).id});
    const create = method === WATCH ? (request as WatchRequest).create : undefined;
    if (create !== undefined)
      this.tell({side, call, key: create.key, moments: create.startRevision > 0 ? ['watch', 'resume'] : ['watch']});
  }

  /** The response to a request for keys. `steps`: those that the member has executed. */
  private executed(call: ProgramCall, steps: readonly KvStep[]): void {
    const meaning = this.listeners.size === 0 ? undefined : this.meaningOf(steps);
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
        return this.renewed(response as LeaseGrantResponse);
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

  private renewed({id, ttl}: Pick<LeaseGrantResponse, 'id' | 'ttl'>): void {
    const {leases, leaseOfKey} = this;
    const ttlUs = Math.max(0, ttl) * SECOND_US;
    leases.set(id, {id, ttlUs, endUs: this.nowUs() + ttlUs});
    if (leases.size + leaseOfKey.size < this.sweepCount) return;
    for (const lease of leases.keys()) if (!this.isLive(lease)) leases.delete(lease);
    for (const [key, lease] of leaseOfKey) if (!leases.has(lease)) leaseOfKey.delete(key);
    this.sweepCount = Math.max(SWEEP_COUNT_MIN, 2 * (leases.size + leaseOfKey.size));
  }

  private isLive(lease: string): boolean {
    return (this.leases.get(lease)?.endUs ?? 0) > this.nowUs();
  }

  private meaningOf(steps: readonly KvStep[]): Pick<ProgramMessage, 'moments' | 'key'> {
    const write = steps.find((step) => !isReadOnly(step) && step.kind !== 'lease-revoke');
    const first = write ?? steps[0];
    if (first === undefined || !('key' in first)) return {moments: []};
    const {key} = first;
    const isLocked = this.holdsLock && !steps.some((step) => this.isAboutLock(step));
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

/** The steps of a request, with those of both branches of its transactions. */
const leavesOf = (step: KvStep): KvStep[] =>
  step.kind === 'txn' ? [...step.success, ...step.failure].flatMap(leavesOf) : [step];

/** Nested transactions are rare, and count with both branches. */
function takenSteps(step: KvStep, response: object): KvStep[] {
  if (step.kind !== 'txn') return [step];
  return ((response as {readonly succeeded: boolean}).succeeded ? step.success : step.failure).flatMap(leavesOf);
}

/** The key in a message of the Lock or Election service. */
function lockKeyIn(message: object): string {
  const {key, leader} = message as {readonly key?: string; readonly leader?: {readonly key: string}};
  return key ?? leader?.key ?? '';
}
