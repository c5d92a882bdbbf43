// cluster/evidence/program-rules/client-calls.ts: reads the calls of one process, and tells each rule what concerns it.
import {describeKeys} from '../../../history/findings/describe-watch.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {WatchEnd} from '../../../history/findings/rules/program-traffic.ts';
import {isReadOnly, type KvStep, type Operation} from '../../../history/operation.ts';
import type {LeaseKeepAliveResponse} from '../../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {RangeResponse, ResponseHeader, TxnResponse} from '../../../server-core/etcdserverpb/types.ts';
import type {WatchRequest, WatchResponse} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {ERR_COMPACTED, ERR_LEASE_NOT_FOUND} from '../../../server-core/rpctypes/errors.ts';
import {leavesOf, lockKeyIn, takenSteps} from '../program-steps.ts';
import {isSessionKey} from './key-ranges.ts';
import {type LockedWrite, LockRule, type Locks} from './locks.ts';
import type {Outages} from './outages.ts';
import {type ProgramClient, Recent} from './program-client.ts';
import {RegistrationRule} from './registration-rule.ts';
import {RetryRule} from './retry-rule.ts';
import {SilenceRule} from './silence-rule.ts';
import {WatchRules} from './watch-rules.ts';
import {type OpenWatch, type WatchListener, WatchStream} from './watch-stream.ts';

/** How a call has ended: with this error of the member, with its connection, or as both sides have wanted. */
export type CallEnd = {readonly error: string} | 'lost' | undefined;

export interface JudgedCall {
  /** `step`: the message as a request for keys. */
  sent(message: object, step: KvStep | undefined): void;
  received(message: object): void;
  ended(end: CallEnd): void;
}

const revisionIn = (response: object): number => (response as {readonly header?: ResponseHeader}).header?.revision ?? 0;
const rpcName = (method: Method): string => method.slice(method.lastIndexOf('/') + 1);

/** A candidate that has lost its key can never lead again. etcd: Election.Campaign puts a value, and a Mutex does not. */
const isCandidate = ({key, value}: {readonly key: string; readonly value: string}): boolean =>
  isSessionKey(key) && value !== '';

export class ClientCalls {
  readonly client: ProgramClient;
  private readonly locks: Locks;
  private readonly watchRules: WatchRules;
  private readonly retryRule: RetryRule;
  private readonly registrationRule: RegistrationRule;
  private readonly lockRule: LockRule;
  private readonly silenceRule: SilenceRule;

  constructor(client: ProgramClient, locks: Locks, operations: () => readonly Operation[]) {
    this.client = client;
    this.locks = locks;
    this.watchRules = new WatchRules(client, operations);
    this.retryRule = new RetryRule(client);
    this.registrationRule = new RegistrationRule(client);
    this.lockRule = new LockRule(client, locks);
    this.silenceRule = new SilenceRule(client);
  }

  judge(outages: Outages): Finding[] {
    const hindsight = this.client.hindsight(outages);
    const rules = [this.watchRules, this.silenceRule, this.retryRule, this.registrationRule, this.lockRule];
    return rules.flatMap((rule) => rule.judge(hindsight));
  }

  follow(method: Method, member: string): JudgedCall {
    if (method === '/etcdserverpb.Watch/Watch') return this.watches(member);
    return method === '/etcdserverpb.Lease/LeaseKeepAlive' ? this.keepAlives() : this.request(method, member);
  }

  private watches(member: string): JudgedCall {
    const {watchRules, silenceRule, retryRule, client} = this;
    const heard = (watch: OpenWatch): void =>
      silenceRule.waits(watch, member, () => `watch of ${describeKeys(watch.key, watch.end)}`);
    const listener: WatchListener = {
      created: (watch, firstRevision) => {
        watchRules.created(watch, firstRevision);
        heard(watch);
      },
      heard,
      closed: (watch, ended) => {
        silenceRule.ends(watch);
        watchRules.closed(watch, ended);
        if (ended?.how !== 'compacted') return;
        const {key, end, startRevision, sentUs} = watch;
        const name = `watch of ${describeKeys(key, end)} from revision ${startRevision}`;
        retryRule.rejected({name, content: {key, end, startRevision}, sentUs}, ERR_COMPACTED.message);
      },
    };
    const stream = new WatchStream(member, listener, client.nowUs);
    const endOf = (end: CallEnd): WatchEnd | undefined =>
      end === 'lost' ? {how: 'lost'} : end && {how: 'cancelled', reason: end.error};
    return {
      sent: (message) => stream.sent(message as WatchRequest),
      received: (message) => stream.received(message as WatchResponse),
      ended: (end) => stream.ended(endOf(end)),
    };
  }

  private keepAlives(): JudgedCall {
    const {registrationRule, client} = this;
    /** When each lease was last sent. */
    const sent = new Recent<string, number>();
    return {
      sent: (message) => {
        const {id} = message as LeaseKeepAliveResponse;
        sent.set(id, client.nowUs());
        registrationRule.renewing(id);
      },
      received: (message) => {
        const {id, ttl} = message as LeaseKeepAliveResponse;
        registrationRule.renewed(id, ttl);
        if (ttl > 0) return;
        this.locks.expired(id, revisionIn(message));
        const attempt = {name: `keep-alive of the lease ${id}`, content: {id}, sentUs: sent.get(id) ?? 0};
        this.retryRule.rejected(attempt, ERR_LEASE_NOT_FOUND.message);
      },
      ended: (end) => {
        if (end !== undefined) for (const id of sent.keys()) registrationRule.interrupted(id);
      },
    };
  }

  private request(method: Method, member: string): JudgedCall {
    const sentUs = this.client.nowUs();
    let request: object = {};
    let step: KvStep | undefined;
    let locked: LockedWrite | undefined;
    const name = (): string => {
      const [first] = step === undefined ? [] : leavesOf(step);
      const hasKey = first !== undefined && 'key' in first;
      return rpcName(method) + (hasKey ? ` of ${describeKeys(first.key, 'end' in first ? first.end : '')}` : '');
    };
    this.silenceRule.waits(name, member, name);
    return {
      sent: (message, ofKeys) => {
        request = message;
        step = ofKeys;
        if (step !== undefined) locked = this.sending(step);
        else if (/\/(Unlock|Resign)$/.test(method)) this.lockRule.releasing({key: lockKeyIn(message)});
      },
      received: (response) => {
        this.silenceRule.ends(name);
        if (step === undefined) this.answered(method, request, response);
        else this.executed(step, response);
        if (locked !== undefined) this.lockRule.wrote(locked, revisionIn(response));
      },
      ended: (end) => {
        this.silenceRule.ends(name);
        if (typeof end === 'object')
          this.retryRule.rejected({name: name(), content: {method, request}, sentUs}, end.error);
      },
    };
  }

  /** Returns the write, if it relies on a lock. */
  private sending(step: KvStep): LockedWrite | undefined {
    const leaves = leavesOf(step);
    for (const leaf of leaves)
      if (leaf.kind === 'lease-revoke' || leaf.kind === 'delete-range') this.lockRule.releasing(leaf);
    if (step.kind === 'txn' && step.compare.length > 0) return undefined;
    const write = leaves.find((leaf) => !isReadOnly(leaf));
    // A key with a lease is a lock or a registration itself.
    const isPlain = write?.kind === 'put' ? write.lease === undefined : write?.kind === 'delete-range';
    return isPlain && write !== undefined && 'key' in write && !isSessionKey(write.key)
      ? this.lockRule.writing(write.key)
      : undefined;
  }

  private executed(request: KvStep, response: object): void {
    const {watchRules, registrationRule} = this;
    const revision = revisionIn(response);
    const isConditional = request.kind === 'txn' && request.compare.length > 0;
    for (const step of takenSteps(request, response)) {
      if (step.kind === 'range' && step.countOnly !== true) watchRules.read(step, step.revision || revision);
      if (step.kind === 'lease-revoke') registrationRule.revoked(step.lease);
      if (step.kind === 'delete-range') registrationRule.deleted(step);
      if (step.kind === 'put' && step.ignoreLease !== true)
        registrationRule.put(step.key, step.lease, isConditional && !isCandidate(step));
      if (!isReadOnly(step)) watchRules.wrote(revision);
    }
    if (request.kind === 'txn') this.acquiring(request, response as TxnResponse);
    // etcd: concurrency.waitDeletes.
    if (request.kind === 'range' && request.sortBy === 'create' && (response as RangeResponse).kvs.length === 0)
      this.lockRule.isFirst((request.maxCreateRevision ?? 0) + 1, revision);
  }

  /** etcd: Mutex.tryAcquire, which asks for its own key and the oldest one in the same transaction. */
  private acquiring({compare, success}: Extract<KvStep, {kind: 'txn'}>, response: TxnResponse): void {
    const isIfAbsent = (key: string): boolean =>
      compare.some((one) => one.key === key && one.operand === 0 && one.result === 'equal');
    const put = success.find((step) => step.kind === 'put' && step.lease !== undefined && isIfAbsent(step.key));
    if (put?.kind !== 'put' || put.lease === undefined) return;
    const {key, lease} = put;
    const revision = revisionIn(response);
    const read = response.responses.flatMap((one) => (one.kind === 'range' ? one.response.kvs.slice(0, 1) : []));
    if (!isSessionKey(key)) {
      if (response.succeeded) this.lockRule.took(key, lease, revision);
    } else if (read.at(-1)?.key === key) this.lockRule.took(key, lease, revision);
    else this.lockRule.queued(key, lease, response.succeeded ? revision : (read[0]?.createRevision ?? 0));
  }

  private answered(method: Method, request: object, response: object): void {
    if (method === '/etcdserverpb.Auth/Authenticate') this.retryRule.loggedIn();
    if (method === '/etcdserverpb.Lease/LeaseGrant') {
      const {id, ttl} = response as LeaseKeepAliveResponse;
      this.registrationRule.renewed(id, ttl);
    }
    if (/\/(Lock|Campaign)$/.test(method))
      this.lockRule.took(lockKeyIn(response), (request as {readonly lease: string}).lease, revisionIn(response));
  }
}
