// scenarios/audit/auditor.ts: what all audits work with. An audit is the only client of a healthy cluster, and sends one request after the
// other. So each request has one right result, and an error, a late response or a missing one is a violation. During faults, all of these are legal.
// Members restart between the rounds of an audit, or miss one: what they read from disk or get from the leader must give the same results.

import type {Env} from '../../base/env/env.ts';
import type {Fiber, FiberHandle, Waitable} from '../../base/env/fiber.ts';
import {Deadline, select, sleepUs, until} from '../../base/env/fiber.ts';
import type {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {type AvoidedTraffic, maySend} from '../../cluster/clients/traffic/workloads/known-defects.ts';
import {untilMet} from '../../cluster/control/members/expectations.ts';
import type {Transcript} from '../../cluster/control/members/transcript.ts';
import {loggedFields} from '../../cluster/evidence/auth-calls.ts';
import {RecordedClient} from '../../cluster/evidence/recorded-client.ts';
import {callOf, kvRequestOf, outcomeOf} from '../../cluster/evidence/translate.ts';
import type {OperatedCluster} from '../../cluster/operator/audit-step.ts';
import type {StartSpec} from '../../cluster/port.ts';
import {clientAddress, curl, type HttpAnswer} from '../../cluster/protocol/etcdctl/commands.ts';
import {settingsOfMember} from '../../cluster/setup/member-settings.ts';
import {AUDIT_SYNC_KEY, type AuditSettings, requestTimeoutUsOf} from '../../cluster/setup/steps/audit-settings.ts';
import type {Step, StepOf} from '../../cluster/setup/steps/steps.ts';
import type {Waits} from '../../cluster/setup/waits.ts';
import {describeRequest} from '../../history/findings/describe-operation.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {show} from '../../history/findings/rules/audit.ts';
import {describeStepFailure, subjectOf} from '../../history/findings/step-failure.ts';
import type {KvRequest, KvResponse} from '../../history/operation.ts';
import {isServed} from '../../server-core/api/methods.ts';
import type {Call, CallResult, ClientOptions} from '../../server-core/client/client.ts';
import {Client} from '../../server-core/client/client.ts';
import {ClientStream} from '../../server-core/client/client-stream.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {ERR_USER_EMPTY} from '../../server-core/rpctypes/errors.ts';
import type {ServerConfigInput} from '../../server-core/server/config.ts';
import {Answers} from './answers.ts';
import {AuditEnded, CallChanges, type ChangedCall} from './call-changes.ts';
import {callTo, METHODS, type NamedRoute, type Route, type Rpc} from './calls.ts';
import {
  type Expected,
  expectBetween,
  expectEqual,
  expectResult,
  forbidden,
  OK,
  WrongResult,
  wrongResult,
} from './expect.ts';
import type {Parts} from './parts.ts';
import {grpcCall} from './sent-call.ts';
import {callOrStream} from './streamed-call.ts';

/** What receive() returns when a stream ends without an error. */
export const ENDED = 'the stream has ended';

/** The cluster of an audit. */
export interface AuditedCluster extends OperatedCluster {
  readonly settings: AuditSettings;
  readonly waits: Waits;
  readonly specOf: (member: string) => Pick<StartSpec, 'release' | 'flags'>;
  readonly transcript: Transcript | undefined;
}

/** An audit of one part of the API. Each function throws WrongResult. */
export interface Audit {
  /** Sends drawn requests. Streams end with the round. */
  round(): Fiber<void>;
  /** Reads everything that the audit has written, after members have restarted. `sinceUs`: a new leader was elected after that time; undefined: a shrunk audit has kept its leader. */
  review(sinceUs: number | undefined): Fiber<void>;
  /** Removes what would disturb later steps and clients. */
  finish(): Fiber<void>;
}

/** Clients of this release return errors about tokens. Newer ones repeat the call. */
const CLIENT_RELEASE = '3.4.18';
const TIMEOUT_US = 10 * SECOND_US;
const ELECTIONS_MAX = 20;
const PUTS_MAX = 100;
const LOOKS = 10;
/** Between two looks at something that may take the whole patience. */
export const RETRY_US = 200_000;

/** Sends the requests of an audit. They are part of the history, so the checks of all runs judge the keys and values in the responses. */
export class Auditor {
  readonly env: Env;
  /** Two views of one object: it draws, and keeps the draws of each part together. */
  readonly random: Random;
  readonly parts: Parts;
  readonly cluster: AuditedCluster;
  readonly changes: CallChanges;
  readonly answers = new Answers(() => this.nowUs);
  /** By member and token. */
  private readonly clients = new Map<string, Client>();
  private readonly kept: {close(): void}[] = [];
  /** In the history. */
  readonly number: number;
  /** Since the last step of the operator; 0: no response has shown it. */
  private term = 0;
  private readonly durationsUs: number[] = [];

  constructor(env: Env, parts: Parts, cluster: AuditedCluster, step: Pick<StepOf<'audit'>, 'calls' | 'lastCall'> = {}) {
    this.env = env;
    this.changes = new CallChanges(parts, step, cluster.transcript);
    this.random = parts;
    this.parts = parts;
    this.cluster = cluster;
    this.number = 1 + cluster.recorder.operations.reduce((max, {client}) => Math.max(max, client), -1);
  }

  get nowUs(): number {
    return this.env.clock.monotonicUs();
  }

  sleep(us: number): Fiber<void> {
    return sleepUs(this.env.clock, Math.max(0, Math.ceil(us)));
  }

  /** False: the release has a known bug that this would show. The record then lists it as not sent. */
  maySend(traffic: AvoidedTraffic): boolean {
    return maySend(traffic, [this.cluster.release], this.cluster.recorder);
  }

  oneIn(count: number): boolean {
    return this.random.below(count) === 0;
  }

  /** The voter that a part is about. After a run, the plan names one for each role. */
  memberFor(_role: 'member' | 'alone'): string {
    return this.random.pick(this.cluster.running());
  }

  /** What the command line of this member sets. */
  flagsOf(member: string): Partial<ServerConfigInput> {
    const {release, flags} = this.cluster.specOf(member);
    return settingsOfMember(release, flags);
  }

  /** For a rule of the checks of processes. An audit ends with its first finding, which the check `audit` has on every engine. */
  report({rule, detail, message, member}: Finding): void {
    throw forbidden(detail === undefined ? rule : `${rule}: ${detail}`, message, member === undefined ? {} : {member});
  }

  /** The part goes on after these requests, also if a run has left a cluster that rejects them. */
  ifPossible(requests: Fiber<unknown>): Fiber<unknown> {
    return requests;
  }

  /** Executes `count` actions, drawn by their weights. */
  *draw(count: number, actions: readonly (readonly [weight: number, () => Fiber<unknown>])[]): Fiber<void> {
    const items = actions.map(([weight, item]) => ({weight, item}));
    for (let done = 0; done < count; done++)
      yield* this.parts.optional('action', () => this.random.pickWeighted(items)());
  }

  /** Runs requests while the audit continues. The result waits for their end, and throws their WrongResult. */
  beside(requests: Fiber<unknown>): () => Fiber<void> {
    return this.start(requests).awaited;
  }

  /** As beside(), for requests that may have to be cancelled. */
  start(requests: Fiber<unknown>): {readonly fiber: FiberHandle<void>; readonly awaited: () => Fiber<void>} {
    let wrong: WrongResult | AuditEnded | undefined;
    const possible = this.ifPossible(requests);
    const {answers} = this;
    const guarded = function* (): Fiber<void> {
      try {
        yield* possible;
      } catch (error) {
        if (!(error instanceof WrongResult || error instanceof AuditEnded)) throw error;
        wrong = error instanceof WrongResult ? answers.attributed(error) : error;
      }
    };
    const fiber = this.env.spawn('requests', guarded());
    const awaited = function* (): Fiber<void> {
      yield* until(fiber.ended);
      if (wrong !== undefined) throw wrong;
    };
    return {fiber, awaited};
  }

  /** Makes a call that must have the expected result. Returns the response; undefined: an expected error. */
  *call<T>(rpc: Rpc, fields: object, expected: Expected, route: Route = {}): Fiber<T | undefined> {
    return yield* this.callAsChanged(rpc, this.changes.next(METHODS[rpc], fields), expected, route);
  }

  /** As call(). An omitted call has an empty response. */
  *callAsChanged<T>(rpc: Rpc, changed: ChangedCall, expected: Expected, route: Route): Fiber<T | undefined> {
    const {fields, isOmitted} = changed;
    const to = this.routeOf(changed, METHODS[rpc], route);
    if (isOmitted) return RPCS[METHODS[rpc]].response.make({}) as T;
    const what = `a request (${rpc} ${show(loggedFields(fields))})`;
    const result = yield* this.send(rpc, what, callTo(rpc, fields), expected, to);
    return result.kind === 'ok' ? (result.response as T) : undefined;
  }

  /** Makes a call once, whatever its result is. */
  attempt(call: Call, route: Route): Fiber<CallResult> {
    return callOrStream(this.clientOf(route), {...call, isRepeatable: false});
  }

  /** Makes a call that must succeed. */
  *ask<T>(rpc: Rpc, fields: object, route: Route = {}): Fiber<T> {
    return (yield* this.call<T>(rpc, fields, OK, route)) as T;
  }

  /** As call(), for an operation on keys. */
  *operate(request: KvRequest, expected: Expected = OK, route: Route = {}): Fiber<KvResponse | undefined> {
    const whole = callOf(request);
    const {method} = whole;
    const changed = this.changes.next(method, whole.request);
    const to = this.routeOf(changed, method, route);
    if (changed.isOmitted) return undefined;
    const call = changed.without === undefined ? whole : {...whole, request: RPCS[method].request.make(changed.fields)};
    const sent = call === whole ? request : (kvRequestOf(method, call.request) ?? request);
    const what = `a request (${describeRequest(sent)})`;
    const outcome = outcomeOf(sent, yield* this.send(request.kind, what, call, expected, to));
    return outcome.kind === 'ok' ? outcome.response : undefined;
  }

  /** The keys in a range, and the revision of the store. */
  *list(key: string, end: string, route: Route = {}): Fiber<{keys: string[]; revision: number}> {
    const response = yield* this.operate({kind: 'range', key, end}, OK, route);
    const kvs = response?.kind === 'range' ? response.kvs : [];
    return {keys: kvs.map((kv) => kv.key), revision: response?.revision ?? 0};
  }

  /** Writes many keys, in few transactions. */
  *putAll(pairs: readonly (readonly [key: string, value: string])[]): Fiber<void> {
    const size = Math.min(PUTS_MAX, this.cluster.settings.maxTxnOps);
    for (let from = 0; from < pairs.length; from += size) {
      const success = pairs.slice(from, from + size).map(([key, value]) => ({kind: 'put', key, value}) as const);
      yield* this.operate({kind: 'txn', compare: [], success, failure: []});
    }
  }

  /** The values of metrics without labels. */
  *metrics(member: string, names: readonly string[]): Fiber<number[]> {
    const lines = (yield* curl(this.env, member, '/metrics'))?.body.split('\n') ?? [];
    return names.map((name) => Number(lines.find((line) => line.startsWith(`${name} `))?.slice(name.length)));
  }

  /** Repeats the request until the member answers. It is still open when the patience ends, so that its goroutine can be seen. */
  *awaitPage(member: string, path: string): Fiber<HttpAnswer> {
    for (; ; yield* this.sleep(RETRY_US)) {
      const answer = yield* curl(this.env, member, path, {timeoutUs: 2 * this.cluster.waits.patienceUs});
      if (answer !== undefined) return answer;
    }
  }

  /** Opens a stream; it lasts until the round ends. */
  *open(rpc: Rpc, route: Route = {}): Fiber<ClientStream> {
    const client = this.clientOf(route);
    const call = grpcCall(this.cluster.transcript, {method: METHODS[rpc]}, route.token);
    const stream = yield* client.openStream(METHODS[rpc], false, client.contextOf({}));
    if (!(stream instanceof ClientStream))
      throw wrongResult(rpc, 'audit-request-failed', {what: rpc, rpc, error: stream.message}).of(call);
    this.answers.streamCalls.set(stream, call);
    return stream;
  }

  /** Makes a call that has one request and several responses. */
  *subscribe(rpc: Rpc, fields: object, route: Route = {}): Fiber<ClientStream> {
    const stream = yield* this.open(rpc, route);
    stream.send(RPCS[METHODS[rpc]].request.make(fields));
    stream.halfClose();
    return stream;
  }

  /** Do the members have this call? */
  serves(rpc: Rpc): boolean {
    return isServed(this.cluster.release, METHODS[rpc]);
  }

  /** The next message of a stream, or the error that ended it. It must arrive within `us` and the delays of the cluster, counted from `sinceUs`. */
  *receive<T>(stream: ClientStream, id: string, what: string, us = 0, sinceUs = this.nowUs): Fiber<T | string> {
    const event = yield* this.answers.to(
      this.answers.streamCalls.get(stream),
      this.within(stream.receive, id, what, us, sinceUs),
    );
    if (event.kind === 'message') return event.message as T;
    return (event.kind === 'end' ? event.failure?.message : undefined) ?? ENDED;
  }

  /** As receive(), for anything that can be awaited. */
  *within<T>(awaited: Waitable<T>, id: string, what: string, us = 0, sinceUs = this.nowUs): Fiber<T> {
    const limitUs = Math.ceil(us + this.cluster.settings.delayUsMax);
    const next = yield* select(this.env, {event: awaited, late: new Deadline(this.env.clock, sinceUs + limitUs)});
    if (next.kind === 'late') throw wrongResult(id, 'audit-response-late', {what, limitUs});
    return next.value;
  }

  /** Reads a value until it is the expected one, which it must be within `us` and the delays of the cluster. */
  *settle(id: string, what: string, read: () => Fiber<unknown>, expected: unknown, us = 0): Fiber<void> {
    const limitUs = us + this.cluster.settings.delayUsMax;
    const endUs = this.nowUs + limitUs;
    for (;;) {
      const isLast = this.nowUs >= endUs;
      const got = yield* read();
      if (isLast || JSON.stringify(got) === JSON.stringify(expected)) return expectEqual(id, what, got, expected);
      yield* this.sleep(limitUs / LOOKS);
    }
  }

  /** Waits until each member has applied all that was acknowledged. Members answer some calls by what they have applied. */
  *sync(): Fiber<void> {
    const {running, settings} = this.cluster;
    // Members that start together wait in vain for the hash of each peer. etcd: getPeerHashKVs.
    const hashesUs = settings.checksHashesAtStart ? (running().length - 1) * requestTimeoutUsOf(settings) : 0;
    // After that time, a client may pause for nearly the same time before it connects. gRPC: "Connection Backoff".
    const limitUs = ELECTIONS_MAX * settings.electionUs + 2 * hashesUs;
    for (const member of running()) {
      const failure = yield* untilMet(this.env, () => this.missingRead(member), limitUs);
      if (failure === undefined) continue;
      throw wrongResult('member-reads', 'audit-members-late', {what: failure.cause, limitUs: failure.limitUs, member});
    }
  }

  /** The name of the leader. */
  *leader(route: Route = {}): Fiber<string> {
    for (const member of this.cluster.running()) {
      const {header, leader} = yield* this.ask<StatusResponse>('Maintenance/Status', {}, {...route, member});
      if (header?.memberId === leader) return member;
    }
    throw forbidden('leader-exists', 'no member is the leader');
  }

  /** Sends requests while these members are down. They start again also after a wrong result, which a missing quorum would excuse otherwise. */
  *without(members: readonly string[], requests: () => Fiber<void>): Fiber<void> {
    yield* this.execute(members.map((member) => ({kind: 'kill', member})));
    const start = () => this.perform(...members.map((member): Step => ({kind: 'start', member})));
    try {
      yield* requests();
    } catch (error) {
      const wrong = error instanceof WrongResult ? this.answers.attributed(error) : error;
      yield* start();
      throw wrong;
    }
    yield* start();
  }

  /** Executes steps of the operator. */
  *execute(steps: readonly Step[]): Fiber<void> {
    this.term = 0;
    for (const step of steps) {
      const failure = yield* this.aside(this.cluster.perform(step));
      if (failure === undefined) continue;
      throw wrongResult(step.kind, 'audit-step-failed', {
        what: describeStepFailure(failure),
        failure,
        ...subjectOf(failure),
      });
    }
  }

  /** The operator repeats a request that gets no response, and kills a member that does not stop. So only the time shows either. */
  *executeWithin(id: string, what: string, step: Step, limitUs: number): Fiber<void> {
    const sinceUs = this.nowUs;
    yield* this.execute([step]);
    if (this.nowUs - sinceUs > limitUs) throw wrongResult(id, 'audit-response-late', {what, limitUs});
  }

  /** Executes steps of the operator, and waits until the members that run serve clients. */
  *perform(...steps: readonly Step[]): Fiber<void> {
    this.close();
    yield* this.execute(steps);
    yield* this.sync();
    // Without pre-votes, a member that has started can still cause an election.
    yield* this.sleep(2 * this.cluster.settings.electionUs);
    yield* this.sync();
  }

  /** Kills all members, and starts them again. */
  *restartAll(): Fiber<void> {
    // A single member of some releases answers before it has written the entry (#14370).
    yield* this.sync();
    // The last changes are in the database then. Otherwise members apply them again.
    if (!this.oneIn(3)) yield* this.sleep(SECOND_US);
    const all = this.cluster.running();
    const steps = (kind: 'kill' | 'start') => all.map((member): Step => ({kind, member}));
    yield* this.perform(...steps('kill'), ...steps('start'));
  }

  /** A member that forgets a message sends it with the next heartbeat, so only the time shows it. etcd documentation: "Performance". */
  checkSpeed(): void {
    const {usualUsMax} = this.cluster.settings;
    this.answers.forget();
    const slowCount = this.durationsUs.filter((us) => us > usualUsMax).length;
    const what = `requests, of ${this.durationsUs.length}, that took more than ${usualUsMax / 1_000} ms`;
    expectBetween('request-speed', what, slowCount, 0, Math.ceil(this.durationsUs.length / 5));
  }

  /** Ends all connections and streams. */
  close(): void {
    for (const client of this.clients.values()) client.close();
    this.clients.clear();
  }

  /** Ends what has outlasted the steps of the operator, too. */
  end(): void {
    this.close();
    for (const one of this.kept.splice(0)) one.close();
  }

  /** It is closed at the end of the audit at the latest. */
  keep<T extends {close(): void}>(one: T): T {
    this.kept.push(one);
    return one;
  }

  /** The client of a program, of the release of the members. It outlasts their restarts. Those that work at the same time have another `place`. */
  program(place: number, members: readonly string[], more: Partial<ClientOptions> = {}): Client {
    const {release, recorder} = this.cluster;
    const options = {endpoints: members.map(clientAddress), requestTimeoutUs: TIMEOUT_US, release, ...more};
    const client = new RecordedClient(this.env, options, recorder, this.number + 1 + place);
    client.start();
    return this.keep(client);
  }

  /** A client whose calls are not recorded, for those that concern no key. */
  unrecorded(member: string): Client {
    return this.connect(member, () => new Client(this.env, this.optionsOf(member)));
  }

  /** A client of the release of the members, which logs in by itself. */
  withPassword(user: User): Client {
    const {running, release, recorder} = this.cluster;
    const options = {...this.optionsOf(this.random.pick(running())), release, user, dialTimeoutUs: TIMEOUT_US};
    return this.connect(`user ${user.name}`, () => new RecordedClient(this.env, options, recorder, this.number));
  }

  /** For requests that only execute a step, or examine a failure. No story or report lists them. */
  aside<T>(fiber: Fiber<T>): Fiber<T> {
    return this.cluster.transcript?.during(this.env.network.host, 'aside', fiber) ?? fiber;
  }

  /** An omitted call draws its member too, so that later calls get the draws that they had. */
  private routeOf(changed: ChangedCall, method: Method, route: Route): NamedRoute {
    const drawn = route.member ?? this.memberOfCall();
    const member = changed.member ?? drawn;
    if (member !== undefined && !changed.isOmitted) this.changes.note(changed, method, {member});
    return {...route, ...(member !== undefined && {member}), name: changed.name};
  }

  /** Undefined: each attempt of the call draws one. */
  protected memberOfCall(): string | undefined {
    return this.random.pick(this.cluster.running());
  }

  private *missingRead(member: string): Fiber<string | undefined> {
    const timeoutUs = this.cluster.settings.electionUs;
    const result = yield* this.unrecorded(member).call({...callOf({kind: 'range', key: AUDIT_SYNC_KEY}), timeoutUs});
    // A member checks permissions after it has caught up. etcd: EtcdServer.Range.
    if (result.kind === 'ok' || result.message.includes(ERR_USER_EMPTY.message)) return undefined;
    return `${member} answers reads with "${result.message}"`;
  }

  protected *send(id: string, what: string, call: Call, expected: Expected, route: NamedRoute): Fiber<CallResult> {
    const sentUs = this.nowUs;
    const result = yield* this.answers.to(
      {...grpcCall(this.cluster.transcript, call, route.token), name: route.name},
      this.attempt(call, route),
    );
    this.durationsUs.push(this.nowUs - sentUs);
    if (result.kind === 'ok') this.checkTerm(result.response);
    expectResult(id, what, result.kind === 'ok' ? undefined : result.message, expected);
    return result;
  }

  /** A healthy cluster keeps its leader. */
  private checkTerm({header}: {readonly header?: {readonly raftTerm: number}}): void {
    this.term ||= header?.raftTerm ?? 0;
    expectEqual('stable-term', 'the term in a cluster without faults', header?.raftTerm || this.term, this.term);
  }

  protected clientOf({token, member = this.random.pick(this.cluster.running())}: Route): Client {
    const options = {...this.optionsOf(member), ...(token === undefined ? {} : {token})};
    const make = () => new RecordedClient(this.env, options, this.cluster.recorder, this.number);
    return this.connect(`${member} ${token}`, make);
  }

  private optionsOf(member: string) {
    return {endpoints: [clientAddress(member)], requestTimeoutUs: TIMEOUT_US, release: CLIENT_RELEASE};
  }

  private connect(name: string, make: () => Client): Client {
    const known = this.clients.get(name);
    if (known !== undefined) return known;
    const client = make();
    client.start();
    this.clients.set(name, client);
    return client;
  }
}
