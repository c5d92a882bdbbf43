// cluster/clients/outside/gate.ts: where programs outside the simulation reach members. Each of their connections is one simulated connection, frame by frame.
// No client of ours is in between: the real one retries, balances and resumes by itself. Deterministic; outputs and the tap change no event.

import {toBytes} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {type Connection, type Frame, NetworkError} from '../../../base/env/network.ts';
import {Fifo} from '../../../base/fifo.ts';
import {WireError} from '../../../base/wire.ts';
import {readDamaged, Undecodable} from '../../../server-core/api/damaged-request.ts';
import {type GrpcRules, messageLimitOf} from '../../../server-core/api/message-limit.ts';
import {
  type CallMetadata,
  type ClientPayload,
  clientFrame,
  clientPayloadOf,
} from '../../../server-core/api/payloads.ts';
import {certificateToken} from '../../../server-core/auth/certificate-token.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {CONNECTION_ERROR, undecodable, undecodableOnStream} from '../../../server-core/rpctypes/grpc-errors.ts';
import {LISTENER_PORTS, type ListenerName} from '../../../server-core/server/listeners.ts';
import {withUnknownBytes} from '../../../server-core/server/unknown-bytes.ts';
import type {SimNetwork} from '../../../sim/network.ts';
import type {CallId, FaultedProgram} from '../../evidence/program-activity.ts';
import type {ClusterPort, Host} from '../../port.ts';
import {withOriginal} from '../../protocol/wire/wire-bytes.ts';
import type {LineEnd, LineFlow, ListenerState, OutsideInput, OutsideOutput} from './inputs.ts';
import {STREAM_WINDOW_BYTES} from './inputs.ts';

/** The machine from which all connections come, for faults of the network. */
export const OUTSIDE_HOST = 'outside';

/** gRPC's time limit for a connection. */
const DIAL_US = 20_000_000;
/** While more than this waits for room in a connection, the client is not read. */
const BACKLOG_BYTES_MAX = 4 << 20;
/** Far above every --max-request-bytes that works. */
const BINARY_REQUEST_BYTES_MAX = 64 << 20;
/** A proposal adds less than this to a request. */
const PROPOSAL_OVERHEAD_BYTES_MAX = 1024;

/** Sees the frames of both directions, decoded. A call without a token has that of its certificate: see certificateNameOf(). */
export interface GateTap {
  sent(c: number, member: string, payload: ClientPayload): void;
  received(c: number, member: string, payload: ClientPayload | LineEnd): void;
}

/** Without `machines` there are no outputs about listeners, and no connection is frozen by a fault. */
export type GatePort = Pick<ClusterPort, 'host' | 'machines'> & Partial<Pick<ClusterPort, 'engine' | 'historyOf'>>;

type Connect = Extract<OutsideInput, {t: 'connect'}>;
type CallInput = Extract<OutsideInput, {id: number}>;

interface Line extends Connect {
  connection: Connection | undefined;
  /** From the member's first frame. */
  rules: GrpcRules | undefined;
  /** The member is a binary, which reads the client's own bytes. */
  readonly isToBinary: boolean;
  isClosed: boolean;
  /** By a fault. */
  isCut?: true;
  flow: LineFlow;
  readonly backlog: Fifo<Frame>;
  backlogBytes: number;
  readonly streams: Map<number, Method>;
  /** By id: the calls that a fault holds. */
  readonly held: Map<number, HeldCall>;
}

interface HeldCall {
  holdCount: number;
  readonly frames: Frame[];
}

export class Gate implements FaultedProgram {
  tap: GateTap | undefined;
  /** Sees each frame before it is forwarded, and may hold it or cut its connection. */
  watcher: GateTap | undefined;
  private readonly port: GatePort;
  private readonly host: Host;
  private readonly network: SimNetwork | undefined;
  private readonly lines = new Map<number, Line>();
  private readonly listeners = new Map<string, ListenerState>();
  private output: ((output: OutsideOutput) => void) | undefined;

  constructor(port: GatePort) {
    this.port = port;
    this.host = port.host(OUTSIDE_HOST);
    this.network = port.machines?.network;
  }

  /** The listener first hears the present state of all ports. It is called inside events, and must not apply an input at once. */
  onOutput(listener: (output: OutsideOutput) => void): void {
    this.output = listener;
    if (this.network !== undefined) this.network.onChange = () => this.look();
    this.listeners.clear();
    this.look();
  }

  /** An input for a connection or call that does not exist does nothing, so any part of a journal can be replayed. */
  apply(input: OutsideInput): void {
    if (input.t === 'connect') return this.connect(input);
    const line = this.lines.get(input.c);
    if (line === undefined || line.isClosed) return;
    if (input.t === 'close') {
      line.isClosed = true;
      line.held.clear();
      if (line.backlog.length === 0) line.connection?.close();
      return;
    }
    try {
      const frame = frameOf(line, input);
      if (frame !== undefined) this.send(line, frame);
    } catch (error) {
      if (!(error instanceof WireError || error instanceof Undecodable)) throw error;
      this.apply({t: 'cancel', c: line.c, id: input.id});
      const failure = input.t === 'call' ? undecodable(error.message) : undecodableOnStream(error.message);
      const payload = {kind: 'failure', id: input.id, error: failure} as const;
      this.output?.({kind: 'frame', c: line.c, payload});
    }
  }

  setPaused(isPaused: boolean): void {
    this.output?.({kind: 'pause', isPaused});
  }

  /** Other calls of the connection pass, as they do through a proxy, or if a goroutine of the client is slow. */
  hold({c, id}: CallId): () => void {
    const line = this.lines.get(c);
    if (line === undefined) return () => undefined;
    const call = line.held.getOrInsertComputed(id, () => ({holdCount: 0, frames: []}));
    call.holdCount++;
    return () => {
      if (--call.holdCount > 0 || !line.held.delete(id)) return;
      for (const frame of call.frames) this.forward(line, frame);
    };
  }

  cut(c: number): void {
    const line = this.lines.get(c);
    if (line === undefined) return;
    line.isCut = true;
    line.connection?.reset();
  }

  refuse({c, id}: CallId): void {
    const line = this.lines.get(c);
    if (line === undefined || !line.streams.has(id)) return;
    this.forward(line, clientFrame({kind: 'cancel', id}, 0));
    this.emit(line, {kind: 'end', id, error: CONNECTION_ERROR});
  }

  private connect(input: Connect): void {
    const state = {connection: undefined, rules: undefined, isClosed: false, flow: 'flowing', backlogBytes: 0} as const;
    const isToBinary = this.port.engine?.program === 'binary';
    const line: Line = {...input, ...state, isToBinary, backlog: new Fifo(), streams: new Map(), held: new Map()};
    this.lines.set(line.c, line);
    this.host.spawn('line', (env) => this.read(env, line));
  }

  private send(line: Line, frame: Frame): void {
    if (line.connection?.ending !== undefined) return;
    const payload = clientPayloadOf(frame);
    this.tap?.sent(line.c, line.member, payload);
    this.watcher?.sent(line.c, line.member, payload);
    const held = 'id' in payload ? line.held.get(payload.id) : undefined;
    if (held === undefined || !('id' in payload)) return this.forward(line, frame);
    if (payload.kind !== 'cancel' && payload.kind !== 'expire') return void held.frames.push(frame);
    // A single request is on its way, and takes effect although its client has given up. A stream just ends.
    if (held.frames.some((one) => clientPayloadOf(one).kind === 'call')) return;
    line.held.delete(payload.id);
    this.forward(line, frame);
  }

  private forward(line: Line, frame: Frame): void {
    const {connection, backlog} = line;
    if (connection?.ending !== undefined) return;
    if (backlog.length === 0 && connection?.trySend(frame) === true) return;
    backlog.push(frame);
    line.backlogBytes += frame.sizeBytes;
    if (backlog.length === 1 && connection !== undefined)
      this.host.spawn('backlog', () => this.drain(line, connection));
    this.lookAt(line);
  }

  private *drain(line: Line, connection: Connection): Fiber<void> {
    const {backlog} = line;
    try {
      for (let frame = backlog.first; frame !== undefined; frame = backlog.first) {
        yield* connection.send(frame);
        backlog.shift();
        line.backlogBytes -= frame.sizeBytes;
        this.lookAt(line);
      }
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
    }
    if (line.isClosed) connection.close();
  }

  private *read(env: Env, line: Line): Fiber<void> {
    let how: LineEnd['how'] = 'refused';
    try {
      const connection = yield* env.network.dial(`${line.member}:${LISTENER_PORTS[line.listener]}`, DIAL_US);
      line.connection = connection;
      // On the peer port the client speaks first, as members do.
      if (line.listener === 'peer') connection.trySend(clientFrame({kind: 'settings'}, 0));
      if (line.backlog.length > 0) this.host.spawn('backlog', () => this.drain(line, connection));
      else if (line.isClosed) connection.close();
      this.lookAt(line);
      const {receive} = connection;
      for (;;) {
        while (!receive.ready()) yield receive;
        const frame = receive.take();
        if (frame === undefined || line.isCut) break;
        const payload = clientPayloadOf(frame);
        this.emit(line, payload.kind === 'settings' && line.isToBinary ? this.settingsOfBinary(line) : payload);
      }
      how = connection.ending ?? 'closed';
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
    }
    this.lines.delete(line.c);
    this.emit(line, {kind: 'closed', how});
  }

  /** A binary rejects large messages itself. */
  private settingsOfBinary({member, listener}: Line): ClientPayload {
    const release = this.port.historyOf?.(member).recorder.releaseOf(member);
    if (listener !== 'client' || release === undefined) return {kind: 'settings'};
    return {kind: 'settings', limit: messageLimitOf(release, BINARY_REQUEST_BYTES_MAX)};
  }

  private emit(line: Line, payload: ClientPayload | LineEnd): void {
    const {c, member, streams} = line;
    this.watcher?.received(c, member, payload);
    if (line.isCut && payload.kind !== 'closed') return;
    if (payload.kind === 'end') streams.delete(payload.id);
    if (payload.kind === 'settings') line.rules = payload.limit?.rules;
    this.tap?.received(c, member, payload);
    this.output?.({kind: 'frame', c, payload});
  }

  /** Reports what has changed about ports and connections. */
  private look(): void {
    const {network, listeners} = this;
    if (network === undefined) return;
    for (const member of network.hostNames) {
      if (member === OUTSIDE_HOST) continue;
      for (const listener of Object.keys(LISTENER_PORTS) as ListenerName[]) {
        const address = `${member}:${LISTENER_PORTS[listener]}`;
        const state = network.reachOf(OUTSIDE_HOST, address);
        if (listeners.get(address) === state) continue;
        listeners.set(address, state);
        this.output?.({kind: 'listener', member, listener, state});
      }
    }
    for (const line of this.lines.values()) this.lookAt(line);
  }

  private lookAt(line: Line): void {
    if (this.output === undefined) return;
    const given = (line.connection && this.network?.flowOf(line.connection)) ?? 'flowing';
    const flow = given !== 'forgotten' && line.backlogBytes > BACKLOG_BYTES_MAX ? 'full' : given;
    if (flow === line.flow) return;
    line.flow = flow;
    this.output({kind: 'flow', c: line.c, flow});
  }
}

/** Throws WireError or Undecodable. Undefined: a message for a stream that has ended. */
function frameOf(line: Line, input: CallInput): Frame | undefined {
  const {id} = input;
  switch (input.t) {
    case 'call': {
      const {method} = input;
      const bytes = bytesOf(input.data);
      const request = requestOf(line, method, bytes);
      return clientFrame({kind: 'call', id, method, request, metadata: metadataOf(line, input.metadata)}, bytes.length);
    }
    case 'open': {
      const {method} = input;
      line.streams.set(id, method);
      const metadata = metadataOf(line, input.metadata);
      return clientFrame({kind: 'open', id, method, metadata, windowBytes: STREAM_WINDOW_BYTES}, 0);
    }
    case 'message': {
      const method = line.streams.get(id);
      if (method === undefined) return undefined;
      const bytes = bytesOf(input.data);
      return clientFrame({kind: 'message', id, message: requestOf(line, method, bytes)}, bytes.length);
    }
    case 'http': {
      const {method, path, headers} = input;
      const body = new TextDecoder('utf-8', {ignoreBOM: true}).decode(bytesOf(input.data));
      const named = line.commonName === undefined ? {} : {commonName: line.commonName};
      const request = {id, method, path, headers, body, ...named};
      return clientFrame({kind: 'http', ...request, windowBytes: STREAM_WINDOW_BYTES}, body.length);
    }
    case 'credit':
      return clientFrame({kind: 'credit', id, bytes: input.bytes}, 0);
    default:
      if (input.t === 'cancel') line.streams.delete(id);
      return clientFrame({kind: input.t, id}, 0);
  }
}

function requestOf({rules, isToBinary}: Line, method: Method, bytes: Uint8Array): object {
  const codec = RPCS[method].request;
  const request = decoded(rules, method, bytes);
  if (isToBinary) withOriginal(request, bytes);
  const isNearLimit = bytes.length + PROPOSAL_OVERHEAD_BYTES_MAX > (rules?.keptBytesMax ?? Infinity);
  return isNearLimit ? withUnknownBytes(request, bytes.length - codec.size(request)) : request;
}

function decoded(rules: GrpcRules | undefined, method: Method, bytes: Uint8Array): object {
  try {
    return RPCS[method].request.decode(bytes);
  } catch (error) {
    if (!(error instanceof WireError) || rules === undefined) throw error;
    return readDamaged(rules.release, method, bytes);
  }
}

/** Throws WireError, for a journal that was edited. */
function bytesOf(data: string): Uint8Array {
  try {
    return toBytes(atob(data));
  } catch {
    throw new WireError('no base64', 0);
  }
}

/** etcd: EtcdServer.AuthInfoFromCtx. A binary sees no certificate, because TLS ends at the real port. */
function metadataOf({commonName, rules, isToBinary}: Line, given: CallMetadata = {}): CallMetadata {
  if (commonName === undefined || isToBinary || rules?.usesCertificate === 'never') return given;
  if (given.token !== undefined && rules?.usesCertificate !== 'always') return given;
  return {...given, token: certificateToken(commonName)};
}
