// explain/bug-report/play-script.ts: executes a script in the simulation, as its Go test does with real members.

import {gunzipSync} from 'node:zlib';
import {must} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import {after, condition, type Fiber, Signal, select, sleepUs, until} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {Intermediary} from '../../cluster/clients/intermediary/intermediary.ts';
import type {CallOf} from '../../cluster/clients/requests/request-schema.ts';
import {namesIdentity} from '../../cluster/clients/requests/rude-bytes.ts';
import {RudeConnections} from '../../cluster/clients/requests/rude-connections.ts';
import type {SimulatedOptions} from '../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {StartSpec} from '../../cluster/port.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import {type Fields, fieldsOf, textOf} from '../../cluster/protocol/generator/bindings.ts';
import {type Plain, sharedCodec} from '../../cluster/protocol/generator/codec.ts';
import type {Through} from '../../history/through.ts';
import type {HttpHead} from '../../server-core/api/payloads.ts';
import type {ClientStream} from '../../server-core/client/client-stream.ts';
import {Endpoint} from '../../server-core/client/endpoint.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {RpcError} from '../../server-core/rpctypes/error.ts';
import {costOfRun, spend} from '../repeat/budget.ts';
import {gatewayResponse, jsonIn} from '../script/gateway-paths.ts';
import {plainResponse, requestTypeOf, valueAt, withEachValue} from '../script/messages.ts';
import {
  type Action,
  type ActionOf,
  type Binding,
  CALL_US,
  EVENTS_US,
  idOf,
  isRepeated,
  PATIENCE_US,
  PROXY,
  peerUrlNamed,
  type Request,
  type Template,
  type Variable,
  variableOf,
  variablesUsedBy,
} from '../script/script.ts';
import {eventsFact, type Fact, factsOf, factsThrough, joinedRange} from './facts.ts';
import {detailOf} from './go-client-helpers.ts';
import {Links} from './play-links.ts';

export type Result =
  /** `hasEnded`: the stream of watches is closed, so no further event is due. */
  | {readonly kind: 'ok'; readonly facts: readonly Fact[]; readonly hasEnded?: boolean}
  /** `rejected`: etcd has decided so. `unavailable`: it may have succeeded at another moment. `exited`: the member has. `broken`: a promise is. */
  | {
      readonly kind: 'rejected' | 'unavailable' | 'exited' | 'broken';
      readonly error: string;
      readonly httpStatus?: number;
    }
  /** It needs a variable that has no value, or a stream that is not open. */
  | {readonly kind: 'skipped'};

/** What executes the script. */
export interface Stage extends Pick<SimulatedOptions, 'engine' | 'defects' | 'fixes'> {
  readonly specOf?: ((spec: StartSpec) => StartSpec) | undefined;
  /** Its results are the right ones. */
  readonly isReference?: boolean;
}

type Receiver = Pick<Request, 'member' | 'meant'>;
type Failure = Exclude<Result, {kind: 'ok'}>;
type Answer = {readonly kind: 'answered'; readonly response: Fields} | Failure;

interface WatchStream {
  readonly stream: ClientStream;
  readonly responses: Fields[];
  hasEnded?: true;
}

const DONE: Result = {kind: 'ok', facts: []};
const NO_ANSWER = {kind: 'unavailable', error: 'no response'} as const;
/** By seed, the time between two actions. A shell needs a while for each, and longer on a busy machine. */
const GAPS_US = [10_000, 0, 60_000, 250_000];
const ALL_GAPS_US_MAX = 3_000_000;
const LOOK_US = 10_000;
const REPEAT_US = 500_000;
/** With these, the gateway says that a request may succeed at another moment. */
const HTTP_UNAVAILABLE = [408, 499, 503, 504];
/** The Go test reads only these from JSON, and no enum. */
const FACTS_OF_JSON: readonly Fact['kind'][] = ['bytes', 'string', 'number', 'bool', 'count', 'presence'];
const WATCH: Method = '/etcdserverpb.Watch/Watch';

const failureOf = ({code, message}: RpcError): Failure => ({
  kind: ['Unavailable', 'DeadlineExceeded', 'Canceled'].includes(code) ? 'unavailable' : 'rejected',
  error: message,
});

/** One result for each action. */
export function playScript(
  actions: readonly Action[],
  {specOf, isReference = false, ...stage}: Stage,
  seed: number,
): Result[] {
  // Ids of leases and members come from the clock. No test may count on them, so they must differ between seeds.
  const port = new SimulatedCluster({...stage, seed, wallOffsetUs: seed * 1_000 * SECOND_US, isObserved: false});
  const player = new Player(port, isReference, specOf);
  try {
    const gapUs = Math.min(GAPS_US[(seed - 1) % GAPS_US.length] ?? 0, Math.floor(ALL_GAPS_US_MAX / actions.length));
    return actions.map((action) => {
      port.passTime(gapUs);
      return player.play(action);
    });
  } finally {
    spend(costOfRun(port.fingerprint.eventCount, 0));
    port.close();
  }
}

class Player {
  private readonly port: SimulatedCluster;
  private readonly isReference: boolean;
  private readonly specOf: (spec: StartSpec) => StartSpec;
  private readonly host: ReturnType<SimulatedCluster['host']>;
  /** A correct proxy answers as a member does, so on the model the first member stands for it. */
  private proxyAddressOf: (meant?: string) => string = () => '';
  private proxy: Intermediary | undefined;
  private through: Through | undefined;
  private release = '';
  private readonly links: Links;
  private readonly endpoints = new Map<string, Endpoint>();
  private readonly streams = new Map<number, WatchStream>();
  private readonly values = new Map<string, {readonly variable: Variable; readonly value: string}>();

  constructor(port: SimulatedCluster, isReference: boolean, specOf: Stage['specOf'] = (spec) => spec) {
    this.port = port;
    this.isReference = isReference;
    this.specOf = specOf;
    this.host = port.host('test');
    this.links = new Links(port);
  }

  play(action: Action): Result {
    const {port} = this;
    if (variablesUsedBy(action).some(({$, name}) => $ !== 'url' && !this.values.has(name))) return {kind: 'skipped'};
    switch (action.do) {
      case 'start':
        return this.start(action);
      case 'start-proxy':
        return this.startProxy(action);
      case 'stop':
        if (this.isRunning(action.member)) port.signal(action.member, action.signal);
        port.runUntil(() => !this.isRunning(action.member), PATIENCE_US);
        return this.isRunning(action.member) ? this.endOfHanging(action) : DONE;
      case 'signal':
        if (this.isRunning(action.member)) port.signal(action.member, action.signal);
        return DONE;
      case 'cut':
        this.links.cut(action.links);
        return DONE;
      case 'isolate':
        this.links.isolate(action.isOn);
        return action.isOn ? DONE : this.play({do: 'await', member: PROXY});
      case 'unpack':
        for (const {path, size, packed} of action.files)
          port.files.write(action.member, path, Buffer.concat([gunzipSync(Buffer.from(packed, 'base64'))], size));
        return DONE;
      case 'judge':
      case 'secure':
      case 'attempt':
      case 'load':
      case 'rounds':
      case 'no-crash':
        throw new Error(`only real time tries a script with ${action.do}`);
      case 'sleep':
        port.passTime(action.us);
        return DONE;
      case 'is-running':
        return this.exitOf(action.member) ?? DONE;
      case 'promise':
        return this.promise(action);
      default:
        return this.asClient((env) => this.ofClient(env, action));
    }
  }

  private endOfHanging({member, signal}: ActionOf<'stop'>): Result {
    this.port.signal(member, 'SIGKILL');
    return {kind: 'broken', error: `${member} still runs ${PATIENCE_US / SECOND_US} s after ${signal}`};
  }

  private isRunning(member: string): boolean {
    return ['starting', 'serving'].includes(this.port.stateOf(member).kind);
  }

  private startProxy({through, members}: ActionOf<'start-proxy'>): Result {
    const {port, release} = this;
    const first = must(members[0], 'a cluster has a member');
    const proxy = port.guests && new Intermediary(port, {through, members, release});
    this.proxyAddressOf = (meant = first) => proxy?.addressOf(meant) ?? clientAddress(meant);
    [this.proxy, this.through, this.links.proxy] = [proxy, through, proxy?.name];
    port.runUntil(() => proxy?.hasServed !== false, PATIENCE_US);
    // As in the Go test, the client has then connected.
    if (through.program === 'clientv3') this.play({do: 'await', member: PROXY});
    return DONE;
  }

  private promise({rule, detail}: ActionOf<'promise'>): Result {
    const {port, proxy} = this;
    this.links.isolate(false);
    proxy?.heal();
    const phases = proxy?.finish();
    for (let next = phases?.next(); next?.done === false; next = phases?.next(true))
      port.passTime(Math.max(1, next.value.untilUs - port.nowUs()));
    const broken = port.recorder.reported.find((one) => one.rule === rule && detailOf(one) === detail);
    return broken === undefined ? DONE : {kind: 'broken', error: broken.message};
  }

  private exitOf(member: string): Result | undefined {
    if (member === PROXY) {
      const exit = this.port.recorder.reported.find(({rule}) => rule === 'intermediary-exited');
      return exit && {kind: 'exited', error: `${exit.program} has exited: ${exit.error}`};
    }
    const state = this.port.stateOf(member);
    if (this.isRunning(member)) return undefined;
    return {kind: 'exited', error: `${member} has exited${state.kind === 'exited' ? `: ${state.message}` : ''}`};
  }

  private start({starts}: ActionOf<'start'>): Result {
    const {port} = this;
    this.release ||= starts[0]?.spec.release ?? '';
    for (const {member, spec} of starts) if (!this.isRunning(member)) port.start(member, this.specOf(spec));
    for (const {member} of starts) this.links.members.add(member);
    port.runUntil(() => starts.every(({member}) => port.stateOf(member).kind !== 'starting'), PATIENCE_US);
    return starts.flatMap(({member}) => this.exitOf(member) ?? [])[0] ?? DONE;
  }

  private asClient(program: (env: Env) => Fiber<Result>): Result {
    let result: Result | undefined;
    this.host.spawn('action', function* (env) {
      result = yield* program(env);
    });
    this.port.runUntil(() => result !== undefined, 2 * PATIENCE_US);
    return result ?? NO_ANSWER;
  }

  private *ofClient(
    env: Env,
    action: ActionOf<
      'identify' | 'lead' | 'await' | 'call' | 'burst' | 'http' | 'connect' | 'watch' | 'events' | 'close'
    >,
  ) {
    switch (action.do) {
      case 'identify':
        return yield* this.identify(env, action);
      case 'lead':
        return yield* this.lead(env, action);
      case 'await': {
        const read = {member: action.member, rpc: 'KV/Range', request: {key: 'any'}};
        const answer = yield* this.repeat(env, read, ({kind}) => kind !== 'unavailable');
        return answer.kind === 'unavailable' ? answer : DONE;
      }
      case 'call':
        return yield* this.call(env, action);
      case 'http':
        return yield* this.http(env, action);
      case 'burst':
        return yield* this.burst(env, action);
      case 'connect':
        return yield* this.sendBytes(env, action);
      case 'watch':
        return yield* this.watch(env, action);
      default:
        return yield* this.endOfWatch(env, action);
    }
  }

  private *identify(env: Env, {member, variable}: ActionOf<'identify'>): Fiber<Result> {
    const answer = yield* this.ask(env, {member, rpc: 'Maintenance/Status', request: {}});
    if (answer.kind !== 'answered') return answer;
    this.values.set(variable.name, {variable, value: textOf(valueAt(answer.response, ['header', 'member_id']))});
    return DONE;
  }

  private *lead(env: Env, {member, among}: ActionOf<'lead'>): Fiber<Result> {
    // Only the leader accepts the request.
    for (const other of among)
      yield* this.ask(env, {member: other, rpc: 'Maintenance/MoveLeader', request: {targetID: idOf(member)}});
    return DONE;
  }

  private *call(env: Env, action: ActionOf<'call'>): Fiber<Result> {
    const {rpc, binds} = action;
    const answer = yield* this.repeat(env, action, ({kind}) => !isRepeated(action) || kind === 'answered');
    return answer.kind === 'answered' ? {kind: 'ok', facts: this.take(rpc, answer.response, binds)} : answer;
  }

  private *burst(env: Env, action: ActionOf<'burst'>): Fiber<Result> {
    const {count, counted, request, timeoutUs} = action;
    yield* this.connect(env, action);
    if (action.losesResponse === true) this.links.loseResponses();
    const clients = Array.from({length: count}, (_, turn) => {
      const own = counted === undefined ? {} : {[counted]: `${BigInt(textOf(request[counted])) + BigInt(turn)}`};
      return env.spawn('burst', this.ask(env, {...action, request: {...request, ...own}}, timeoutUs));
    });
    for (const {ended} of clients) yield* until(ended);
    return DONE;
  }

  /** Binds the variable, and returns the facts. */
  private take(rpc: string, response: Fields, binds: Binding | undefined): Fact[] {
    if (binds !== undefined)
      this.values.set(binds.variable.name, {...binds, value: textOf(valueAt(response, binds.path))});
    const named = (value: Plain): Plain =>
      [...this.values.values()].find((one) => one.value === value && one.variable.$ !== 'revision')?.variable ?? value;
    return factsThrough(this.through, factsOf(rpc, response, named));
  }

  private *http(env: Env, action: ActionOf<'http'>): Fiber<Result> {
    const {method, path: target, gatewayRpc, binds} = action;
    const headers = Object.fromEntries(Object.entries(action.headers).map(([name, text]) => [name, this.filled(text)]));
    // A connection has either HTTP/1 or gRPC, and curl makes a new one for each request.
    const endpoint = yield* this.dial(env, this.addressOf(action));
    const stream =
      endpoint.state === 'ready' && endpoint.openHttp({method, target, headers, body: this.filled(action.body)});
    const parts = stream ? yield* wholeStream(env, stream) : NO_ANSWER;
    endpoint.close();
    if (!Array.isArray(parts)) return parts;
    const [{status: httpStatus = 0} = {}] = parts as HttpHead[];
    const body = (parts as HttpHead[]).map((part) => part.body).join('');
    if (httpStatus === 200) {
      const facts = gatewayRpc === undefined ? [] : this.take(gatewayRpc, gatewayResponse(gatewayRpc, body), binds);
      return {
        kind: 'ok',
        facts: facts.filter(({kind, path}) => FACTS_OF_JSON.includes(kind) && path.at(-1) !== 'permType'),
      };
    }
    const json = gatewayRpc === undefined ? undefined : jsonIn(body);
    const error = textOf((fieldsOf(json?.['error']) ?? json)?.['message']);
    const isUnavailable = gatewayRpc !== undefined && HTTP_UNAVAILABLE.includes(httpStatus);
    return {kind: isUnavailable ? 'unavailable' : 'rejected', error, httpStatus};
  }

  /** The model takes no such connections, and nothing is expected of them. */
  private *sendBytes(env: Env, {member, listener, sends, then}: ActionOf<'connect'>): Fiber<Result> {
    const call: CallOf<'connect'> = {op: 'connect', listener, sends: [...sends], then};
    const status = namesIdentity(call) ? yield* this.ask(env, {member, rpc: 'Maintenance/Status', request: {}}) : DONE;
    const response = status.kind === 'answered' ? status.response : {};
    const id = (field: string): string => BigInt(textOf(valueAt(response, ['header', field]))).toString(16);
    const identities = {cluster: id('cluster_id'), member: id('member_id'), version: textOf(response['version'])};
    const scene = {port: this.port, requestBytesMax: Number.POSITIVE_INFINITY, tunnel: undefined};
    yield* new RudeConnections(scene).connect(env, call, member, {...identities, url: peerUrlNamed(member)});
    return DONE;
  }

  private filled(template: Template): string {
    const texts = template.map((part) => {
      if (typeof part === 'string') return part;
      const value = this.valueOf(part);
      return part.$ === 'key' ? Buffer.from(value, 'latin1').toString('base64') : value;
    });
    return texts.join('');
  }

  private valueOf({$, name}: Variable): string {
    return $ === 'url' ? peerUrlNamed(name) : (this.values.get(name)?.value ?? '');
  }

  private *watch(env: Env, action: ActionOf<'watch'>): Fiber<Result> {
    const {request, metadata} = this.prepare(action);
    const stream =
      this.streams.get(action.stream)?.stream ?? (yield* this.connect(env, action))?.openStream(WATCH, metadata);
    if (stream === undefined) return NO_ANSWER;
    const open = this.streams.getOrInsertComputed(action.stream, () => ({stream, responses: []}));
    const createdCount = (): number => received(open).filter(({created}) => created === true).length;
    const {count = 1} = action;
    const wanted = createdCount() + (action.request['create_request'] === undefined ? 0 : count);
    const late = after(env.clock, CALL_US);
    for (let turn = 0; turn < count; turn++) stream.send(request);
    while (createdCount() < wanted && !late.ready()) yield* sleepUs(env.clock, LOOK_US / 10);
    return DONE;
  }

  private *endOfWatch(env: Env, action: ActionOf<'events' | 'close'>): Fiber<Result> {
    const open = this.streams.get(action.stream);
    if (open === undefined) return {kind: 'skipped'};
    if (action.do === 'close') {
      open.stream.cancel();
      return DONE;
    }
    yield* sleepUs(env.clock, EVENTS_US);
    const facts = [eventsFact(received(open), action.hasHeaders)];
    return {kind: 'ok', facts, ...(open.hasEnded && {hasEnded: true})};
  }

  private *repeat(env: Env, request: Request, isFinal: (answer: Answer) => boolean): Fiber<Answer> {
    const late = after(env.clock, PATIENCE_US);
    for (;;) {
      const answer = yield* this.ask(env, request);
      if (isFinal(answer) || late.ready()) return answer;
      yield* sleepUs(env.clock, REPEAT_US);
    }
  }

  private *ask(env: Env, given: Request, timeoutUs = CALL_US): Fiber<Answer> {
    const {method, request, metadata} = this.prepare(given);
    const late = after(env.clock, timeoutUs);
    const endpoint = yield* this.connect(env, given);
    if (RPCS[method].kind !== 'unary') {
      const stream = endpoint?.openStream(method, metadata);
      if (stream?.send(request) !== true) return NO_ANSWER;
      if (given.rpc !== 'Lease/LeaseKeepAlive') {
        const parts = yield* wholeStream(env, stream);
        if (!Array.isArray(parts)) return parts;
        // The model streams as etcd does, but what is promised is the response of a Range.
        if (given.rpc === 'KV/RangeStream' && this.isReference)
          return yield* this.ask(env, {...given, rpc: 'KV/Range'});
        const ranges = given.rpc === 'KV/RangeStream' ? parts.map((part) => plainResponse(method, part)) : [];
        return {kind: 'answered', response: joinedRange(ranges)};
      }
      const next = yield* select(env, {event: stream.receive, late});
      stream.cancel();
      if (next.kind === 'late' || next.value.kind === 'broken') return NO_ANSWER;
      if (next.value.kind === 'end')
        return next.value.failure === undefined ? NO_ANSWER : failureOf(next.value.failure);
      return {kind: 'answered', response: plainResponse(method, next.value.message)};
    }
    const sent = endpoint?.send(method, request, metadata);
    if (sent === undefined) return NO_ANSWER;
    const next = yield* select(env, {end: sent.end, late});
    if (next.kind === 'late') endpoint?.forget(sent.id);
    else if (next.value.kind === 'failure') return failureOf(next.value.error);
    else if (next.value.kind === 'reply')
      return {kind: 'answered', response: plainResponse(method, next.value.response)};
    return NO_ANSWER;
  }

  private addressOf({member, meant}: Receiver): string {
    return member === PROXY ? this.proxyAddressOf(meant) : clientAddress(member);
  }

  private *connect(env: Env, receiver: Receiver): Fiber<Endpoint | undefined> {
    const address = this.addressOf(receiver);
    const known = this.endpoints.get(address);
    if (known?.state === 'ready') return known;
    known?.close();
    const endpoint = yield* this.dial(env, address);
    this.endpoints.set(address, endpoint);
    return endpoint.state === 'ready' ? endpoint : undefined;
  }

  private *dial(env: Env, address: string): Fiber<Endpoint> {
    const changed = new Signal();
    const endpoint = new Endpoint(env, address, changed);
    env.spawn('connection', endpoint.run());
    const dialled = condition(changed, () => endpoint.state !== 'connecting');
    yield* select(env, {dialled, late: after(env.clock, CALL_US)});
    return endpoint;
  }

  private prepare({rpc: name, request, token, requiresLeader = false}: Request) {
    const resolved = (value: Plain): Plain => {
      const variable = variableOf(value);
      return variable === undefined ? value : this.valueOf(variable);
    };
    const codec = sharedCodec();
    const rpc = codec.rpc(name);
    const method = rpc.path as Method;
    const bytes = codec.encode(rpc, withEachValue(requestTypeOf(name), request, resolved));
    const metadata = {requiresLeader, ...(token !== undefined && {token: textOf(resolved(token))})};
    return {method, request: RPCS[method].request.decode(bytes), metadata};
  }
}

/** All messages of a stream that ends by itself. */
function* wholeStream(env: Env, stream: ClientStream): Fiber<object[] | Failure> {
  const late = after(env.clock, CALL_US);
  const parts: object[] = [];
  for (;;) {
    const next = yield* select(env, {late, event: stream.receive});
    if (next.kind === 'late') stream.cancel();
    if (next.kind === 'late' || next.value.kind === 'broken') return NO_ANSWER;
    if (next.value.kind === 'end') return next.value.failure === undefined ? parts : failureOf(next.value.failure);
    parts.push(next.value.message);
  }
}

function received(open: WatchStream): readonly Fields[] {
  const {receive} = open.stream;
  while (receive.ready()) {
    const event = receive.take();
    if (event.kind === 'message') open.responses.push(plainResponse(WATCH, event.message));
    else open.hasEnded = true;
  }
  return open.responses;
}
