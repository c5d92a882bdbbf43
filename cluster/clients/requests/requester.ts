// cluster/clients/requests/requester.ts: the client that sends the calls of a plan, each to the member that it is meant for.

import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select, sleepUs, until} from '../../../base/env/fiber.ts';
import type {ClientStream} from '../../../server-core/client/client-stream.ts';
import type {CallEnd} from '../../../server-core/client/endpoint.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {ERR_AUTH_FAILED} from '../../../server-core/rpctypes/errors.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {ClusterPort} from '../../port.ts';
import {type Fields, fieldsOf, NEEDS_TOKEN, textOf} from '../../protocol/generator/bindings.ts';
import type {Intermediary} from '../intermediary/intermediary.ts';
import {certificateTokenOf} from '../tls/driver-tls.ts';
import {KnownValues, namesMember, type PreparedCall} from './known-values.ts';
import {type MemberLink, MemberLinks} from './member-links.ts';
import {turnsOf} from './request-contents.ts';
import {type ApiCall, type CallOf, isApiCall, type PlannedCall} from './request-schema.ts';
import {namesIdentity} from './rude-bytes.ts';
import type {RudeConnections} from './rude-connections.ts';
import {WatchCreations} from './watch-creations.ts';

/** More than any run sends on one stream. */
const EVERYTHING_BYTES = 2 ** 30;

export interface RequesterOptions {
  readonly port: ClusterPort;
  readonly timeoutUs: number;
  /** No further call of the plan is sent. */
  readonly isHealed: () => boolean;
  /** The operator wants no traffic now. An intermediary would take the rest of a group to a cluster that is being restored. */
  readonly isPaused?: () => boolean;
  /** Takes the calls of sendAll(), except for HTTP. */
  readonly intermediary?: Intermediary | undefined;
  /** Only calls to an address of the intermediary go through it. Default: all do. */
  readonly takesAddresses?: boolean;
  /** A member can then send only that much of a snapshot ahead. Absent: any amount. */
  readonly snapshotWindowBytes?: number | undefined;
  /** Absent: connections with plain bytes cannot be made. */
  readonly rude?: RudeConnections | undefined;
}

export interface Answer {
  /** Undefined: there was no connection, or no end in time. */
  readonly end: CallEnd | {readonly kind: 'complete'} | undefined;
  /** Of an RPC with a stream of responses. */
  readonly messages?: readonly object[];
  /** Decodes the reply. */
  readonly fields?: () => Fields;
}

const keyOf = ({rpc, stream}: CallOf<'send' | 'read' | 'close'>): string => `${rpc} ${stream}`;

/** The driver logs in by itself, with the password of the caller's last login. */
const needsLogin = (error: string): boolean => NEEDS_TOKEN.test(error) || error === ERR_AUTH_FAILED.message;

export class Requester {
  private readonly env: Env;
  private readonly options: RequesterOptions;
  private readonly links: MemberLinks;
  readonly known: KnownValues;
  private readonly creations = new WatchCreations();
  /** The streams whose client reads slowly. */
  private readonly slow: ClientStream[] = [];
  /** What cancels each call that may wait for other clients. */
  private readonly detached = new Set<() => void>();

  constructor(env: Env, options: RequesterOptions) {
    this.env = env;
    this.options = options;
    this.links = new MemberLinks(env, options.port, options.intermediary);
    this.known = new KnownValues(options.port);
  }

  /** Ends early if the member takes no connection or no watch, or the faults are over. Returns the calls that it has not made. */
  *sendAll(calls: readonly PlannedCall[], target: string): Fiber<readonly PlannedCall[]> {
    const {env, links, known} = this;
    const {isHealed, isPaused, port, intermediary, takesAddresses = false} = this.options;
    for (const [at, call] of calls.entries()) {
      const member = call.op === 'http' || takesAddresses ? target : (intermediary?.addressOf(target) ?? target);
      if (call.op === 'sleep') yield* sleepUs(env.clock, call.us);
      else if (call.op === 'read') links.existing(member)?.streams.get(keyOf(call))?.credit(call.bytes);
      else if (call.op === 'close') this.close(call, member);
      else if (call.op === 'connect') {
        if (!(yield* this.connect(call, target))) return calls.slice(at);
      } else {
        if (isApiCall(call) && !known.hasMembers && namesMember(call.request))
          yield* this.ask({op: 'call', rpc: 'Cluster/MemberList'}, member);
        const link = yield* links.connected(member);
        if (link === undefined) port.trace.mark('requests: no connection');
        if (link === undefined || isHealed()) return calls.slice(at);
        if (intermediary !== undefined && isPaused?.() === true) return calls.slice(at);
        if (call.op === 'http') link.endpoint.http('GET', call.path);
        else if (call.op === 'send') {
          for (const one of turnsOf(call)) if (!(yield* this.sendInTurn(one, link))) return calls.slice(at);
        } else yield* this.call(call, member);
      }
      if (isHealed()) return calls.slice(at + 1);
    }
    return [];
  }

  /** Slow readers catch up, and nothing waits for a lock any more, or has an intermediary renew its leases. */
  heal(): void {
    for (const [key, stream] of this.links.streamsThrough) if (key.startsWith('Lease/')) stream.cancel();
    for (const stream of this.slow.splice(0)) stream.credit(EVERYTHING_BYTES);
    for (const cancel of this.detached) cancel();
    this.closeStale();
  }

  closeStale(): void {
    this.links.closeStale();
  }

  /** A later call makes a new connection. */
  disconnect(): void {
    this.links.closeAll();
  }

  /** One call. Like clientv3, it gets a new token if necessary. Returns what decodes the response; undefined: it has failed. */
  *ask(call: CallOf<'call'>, member: string): Fiber<(() => Fields) | undefined> {
    return (yield* this.answer(call, member)).fields;
  }

  /** Without `logsIn`, the caller keeps a token that has become invalid. */
  *answer(call: CallOf<'call'>, member: string, logsIn = true): Fiber<Answer> {
    const {known} = this;
    for (let mayLogIn = logsIn && call.rpc !== 'Auth/Authenticate'; ; mayLogIn = false) {
      const link = yield* this.links.connected(member);
      if (link === undefined) return {end: undefined};
      const prepared = this.prepare(call, link);
      const isUnary = RPCS[prepared.method].kind === 'unary';
      const answer = isUnary
        ? {end: yield* this.unary(call, prepared, link)}
        : yield* this.readAll(call, prepared, link);
      const {end} = answer;
      if (end?.kind === 'reply') return {end, fields: known.learn(call, prepared.method, end.response)};
      const needsToken = mayLogIn && end?.kind === 'failure' && needsLogin(end.error.message);
      const login = needsToken ? known.loginFor(call) : undefined;
      if (login === undefined || (yield* this.ask(login, member)) === undefined) return answer;
    }
  }

  /** Sends one message. Returns its stream; undefined: the member has taken no connection. */
  *post(call: CallOf<'send'>, member: string): Fiber<ClientStream | undefined> {
    const link = yield* this.links.connected(member);
    return link && this.send(call, link);
  }

  /** Undefined: the member has not answered. */
  *get(path: string, member: string): Fiber<CallEnd | undefined> {
    const sent = (yield* this.links.connected(member))?.endpoint.http('GET', path);
    if (sent === undefined) return undefined;
    const outcome = yield* select(this.env, {end: sent.end, late: after(this.env.clock, this.options.timeoutUs)});
    return outcome.kind === 'end' ? outcome.value : undefined;
  }

  /** Undefined: the member has taken no connection. */
  *openHttp(request: HttpRequest, member: string): Fiber<ClientStream | undefined> {
    return (yield* this.links.connected(member))?.endpoint.openHttp(request);
  }

  /** False: the member has taken no connection. */
  private *connect(call: CallOf<'connect'>, member: string): Fiber<boolean> {
    const {rude} = this.options;
    if (rude === undefined) return false;
    const status = namesIdentity(call) ? (yield* this.ask({op: 'call', rpc: 'Maintenance/Status'}, member))?.() : {};
    if (status === undefined) return false;
    const hexadecimal = (field: string): string => BigInt(textOf(fieldsOf(status['header'])?.[field])).toString(16);
    const identities = {
      cluster: hexadecimal('cluster_id'),
      member: hexadecimal('member_id'),
      version: textOf(status['version']),
    };
    return yield* rude.connect(this.env, call, member, identities);
  }

  private *call(call: CallOf<'call'>, member: string): Fiber<void> {
    const {times = 1, detached = false} = call;
    if (times === 1 && !detached) return void (yield* this.ask(call, member));
    const sent = turnsOf(call).map((one) => this.env.spawn(call.rpc, this.ask(one, member)));
    if (!detached) for (const {ended} of sent) yield* until(ended);
  }

  private *unary(
    call: CallOf<'call'>,
    {method, request, metadata}: PreparedCall,
    {endpoint}: MemberLink,
  ): Fiber<CallEnd | undefined> {
    const sent = endpoint.send(method, request, metadata);
    if (sent === undefined) return undefined;
    const cancel = (): void => endpoint.forget(sent.id);
    if (call.detached === true) this.detached.add(cancel);
    const outcome = yield* select(this.env, {end: sent.end, late: this.deadlineOf(call)});
    this.detached.delete(cancel);
    if (outcome.kind === 'end') return outcome.value;
    cancel();
    return undefined;
  }

  /** For an RPC with one request and a stream of responses. */
  private *readAll(
    call: CallOf<'call'>,
    {method, request, metadata}: PreparedCall,
    {endpoint}: MemberLink,
  ): Fiber<Answer> {
    const windowBytes = call.rpc === 'Maintenance/Snapshot' ? this.options.snapshotWindowBytes : undefined;
    const stream = endpoint.openStream(method, metadata, windowBytes);
    if (stream === undefined) return {end: undefined};
    const messages: object[] = [];
    stream.send(request);
    stream.halfClose();
    const late = this.deadlineOf(call);
    for (;;) {
      const next = yield* select(this.env, {event: stream.receive, late});
      if (next.kind === 'event' && next.value.kind === 'message') {
        messages.push(next.value.message);
        if (windowBytes !== undefined) stream.credit(RPCS[method].response.encode(next.value.message).length);
        continue;
      }
      stream.cancel();
      if (next.kind === 'late' || next.value.kind !== 'end') return {end: undefined, messages};
      const {failure: error} = next.value;
      return {end: error === undefined ? {kind: 'complete'} : {kind: 'failure', error}, messages};
    }
  }

  private deadlineOf({timeoutUs = this.options.timeoutUs}: CallOf<'call'>): ReturnType<typeof after> {
    return after(this.env.clock, timeoutUs);
  }

  /** Through a driver that has certificates for users, those take the place of their tokens. */
  private prepare(call: ApiCall, {endpoint}: MemberLink): PreparedCall {
    const prepared = this.known.prepare(call);
    const {intermediary} = this.options;
    const hasCertificates = intermediary?.tls?.logsIn === true && intermediary.isAt(endpoint.address);
    if (!hasCertificates || prepared.metadata.token === undefined || call.rpc === 'Auth/Authenticate') return prepared;
    const token = certificateTokenOf(call.as);
    return token === undefined ? prepared : {...prepared, metadata: {...prepared.metadata, token}};
  }

  /** False: it has waited in vain for the response to an earlier creation of a watch. */
  private *sendInTurn(call: CallOf<'send'>, link: MemberLink): Fiber<boolean> {
    const {intermediary, timeoutUs} = this.options;
    const takesTurns = intermediary?.name === 'grpc-proxy' && call.request?.['create_request'] !== undefined;
    const open = takesTurns ? link.streams.get(keyOf(call)) : undefined;
    if (open !== undefined && !(yield* this.creations.awaitTurn(this.env, open, timeoutUs))) return false;
    const stream = this.send(call, link);
    if (takesTurns && stream !== undefined) this.creations.begin(stream);
    return true;
  }

  private send(call: CallOf<'send'>, link: MemberLink): ClientStream | undefined {
    const {endpoint, streams} = link;
    const {method, request, metadata} = this.prepare(call, link);
    const takesMany = RPCS[method].kind === 'bidirectional';
    const open = streams.get(keyOf(call));
    if (takesMany && open !== undefined && !this.creations.drain(open) && open.send(request)) return open;
    open?.cancel();
    const stream = endpoint.openStream(method, metadata, call.windowBytes);
    if (stream === undefined) return undefined;
    streams.set(keyOf(call), stream);
    if (call.windowBytes !== undefined) this.slow.push(stream);
    stream.send(request);
    if (!takesMany) stream.halfClose();
    return stream;
  }

  private close(call: CallOf<'close'>, member: string): void {
    const streams = this.links.existing(member)?.streams;
    const stream = streams?.get(keyOf(call));
    streams?.delete(keyOf(call));
    if (call.how === 'half') stream?.halfClose();
    else stream?.cancel();
  }
}
