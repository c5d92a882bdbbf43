// scenarios/audit/contenders.ts: a session that wants a lock or the leadership, in the audit of locks. It calls the Lock or Election service, or uses
// the recipe of clientv3 itself. All have the same keys, so they can wait in one queue. etcd: client/v3/concurrency.

import type {Fiber} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import type {LeaseId} from '../../base/ids.ts';
import {recordedCampaign, recordedLock} from '../../cluster/evidence/recorded-recipes.ts';
import {CallContext, type ContextOptions} from '../../server-core/client/call-context.ts';
import type {CallError, CallResult, Client} from '../../server-core/client/client.ts';
import {Election, Mutex} from '../../server-core/client/concurrency.ts';
import {LeaseClient} from '../../server-core/client/lease-client.ts';
import {newSession, Session} from '../../server-core/client/session.ts';
import {Watcher} from '../../server-core/client/watcher.ts';
import type {CampaignResponse, LeaderKey} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {Auditor} from './auditor.ts';
import {METHODS, type Rpc} from './calls.ts';
import {type Expected, expectResult, forbidden, OK, wrongResult} from './expect.ts';

export type Way = 'Lock/Lock' | 'Mutex.Lock' | 'Election/Campaign' | 'Election.Campaign';

/** Longer than a restart of all members. */
const SESSION_TTL = 600;

/** A session with a new lease, which its client keeps alive. Throws WrongResult. */
export function* sessionOf(client: Client, ttl = SESSION_TTL): Fiber<Session> {
  const recipe = {client, watcher: new Watcher(client), leases: new LeaseClient(client)};
  const session = yield* newSession(recipe, client.contextOf({}), {ttl});
  if (session instanceof Session) return session;
  throw wrongResult('session', 'audit-request-failed', {what: 'a new session', error: session.message});
}

export class Contender {
  readonly way: Way;
  readonly session: Session;
  readonly mutex: Mutex;
  readonly election: Election;
  /** Its key, if its lease has a positive id. */
  readonly key: string;
  private readonly auditor: Auditor;
  private readonly name: string;
  private outcome = new Promised<{readonly error: string | undefined}>();
  private leader: LeaderKey | undefined;

  constructor(auditor: Auditor, session: Session, way: Way, name: string) {
    this.auditor = auditor;
    this.session = session;
    this.way = way;
    this.name = name;
    this.mutex = new Mutex(session, name);
    this.election = new Election(session, name);
    this.key = `${name}/${session.lease.replace(/^0+/, '')}`;
  }

  get lease(): LeaseId {
    return this.session.lease;
  }

  /** Begins to wait for its turn. */
  enter(options: ContextOptions = {}, value = ''): void {
    const {env} = this.auditor;
    this.outcome = new Promised();
    env.spawn('contender', this.wait(new CallContext(env.clock, options), value));
  }

  /** Its call must end soon, or within `us`. Returns its error. */
  *expectEnd(when: string, expected: Expected = OK, us = 0): Fiber<string | undefined> {
    const {auditor} = this;
    const what = `${this.way} ${when}`;
    // It reads twice, and may delete its key.
    const limitUs = us + 2 * auditor.cluster.settings.delayUsMax;
    const {error} = yield* auditor.within(this.outcome, 'turn', `the end of ${what}`, limitUs);
    expectResult('turn', what, error, expected);
    return error;
  }

  expectWaiting(): void {
    if (!this.outcome.ready()) return;
    const {error} = this.outcome.take();
    const what = `${this.way} of a session whose turn has not come`;
    throw error === undefined
      ? forbidden('out-of-turn', `${what} has succeeded`)
      : wrongResult('out-of-turn', 'audit-request-failed', {what, error});
  }

  /** Unlocks or resigns. */
  *leave(): Fiber<void> {
    const context = this.session.recipe.client.contextOf({});
    const leave = {
      'Lock/Lock': () => this.call('Lock/Unlock', {key: this.key}, context),
      'Mutex.Lock': () => this.mutex.unlock(context),
      'Election/Campaign': () => this.call('Election/Resign', {leader: this.leader}, context),
      'Election.Campaign': () => this.election.resign(context),
    };
    expectResult('release', `the release after ${this.way}`, errorOf(yield* leave[this.way]()), OK);
  }

  *proclaim(value: string, expected: Expected): Fiber<void> {
    const context = this.session.recipe.client.contextOf({});
    const result = yield* this.way === 'Election/Campaign'
      ? this.call('Election/Proclaim', {leader: this.leader, value}, context)
      : this.election.proclaim(value, context);
    expectResult('proclaim', `a proclamation after ${this.way}`, errorOf(result), expected);
  }

  /** Revokes its lease. */
  *close(): Fiber<void> {
    expectResult('session-close', 'the end of a session', errorOf(yield* this.session.close()), OK);
  }

  private *wait(context: CallContext, value: string): Fiber<void> {
    const {name, lease, session, outcome} = this;
    const wait = {
      'Lock/Lock': () => this.call('Lock/Lock', {name, lease}, context),
      'Mutex.Lock': () => recordedLock(this.mutex, session, name, context),
      'Election/Campaign': () => this.call('Election/Campaign', {name, lease, value}, context),
      'Election.Campaign': () => recordedCampaign(this.election, session, {name, value}, context),
    };
    const result = yield* wait[this.way]();
    if (this.way === 'Election/Campaign' && result?.kind === 'ok')
      this.leader = (result.response as CampaignResponse).leader;
    outcome.resolve({error: errorOf(result)});
  }

  private call(rpc: Rpc, fields: object, within: CallContext): Fiber<CallResult> {
    const method = METHODS[rpc];
    return this.session.recipe.client.call({method, request: RPCS[method].request.make(fields), within});
  }
}

export const errorOf = (result: {readonly kind: 'ok'} | CallError | undefined): string | undefined =>
  result?.kind === 'error' ? result.message : undefined;
