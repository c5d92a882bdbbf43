// cluster/clients/requests/rude-connections.ts: the listed connections that send plain bytes to a listener of a member: nothing, half a
// request, or one that is malformed or far too large. The member need not answer, but it must keep to its limits.
import {toBytes} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select, sleepUs, until} from '../../../base/env/fiber.ts';
import {type Connection, NetworkError} from '../../../base/env/network.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {isBehindListener} from '../../../history/findings/before-certificate.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {TRUSTED_PEERS} from '../../../history/findings/rules/processes.ts';
import {noteOf} from '../../../history/notes.ts';
import {isOn} from '../../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../../server-core/release/ledger/http.ts';
import {LEASE_CHANGES} from '../../../server-core/release/ledger/lease.ts';
import {LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import type {Inspection} from '../../../sim/inspection.ts';
import {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import type {ClusterPort} from '../../port.ts';
import type {Tunnel} from '../tls/tunnel.ts';
import type {CallOf} from './request-schema.ts';
import {describeConnection, routeOf, sizeOf, type Unfinished, unfinishedPartOf} from './rude-bytes.ts';

type Connect = CallOf<'connect'>;

const DIAL_US = SECOND_US;
const FRAME_BYTES = 256 << 10;
/** A member that takes no bytes for so long has stopped reading. */
const SEND_US = SECOND_US;
/** After each part, so that the member reads it by itself and can answer. */
const READ_US = 8_000;
/** A member may read so many times its limit of one request, and take so much more memory for it. */
const LIMIT_MULTIPLE = 8;
/** What happens to a member within this time is put down to a connection. */
const EFFECT_US = SECOND_US / 2;

const STRANGER = {needsNoCertificate: true} as const;

export interface RudeScene {
  readonly port: ClusterPort;
  /** --max-request-bytes. */
  readonly requestBytesMax: number;
  /** Undefined: the plan has no TLS. */
  readonly tunnel: Tunnel | undefined;
}

/** What takes the place of `{cluster}`, `{member}` and `{version}`. */
export type Identities = Readonly<Record<string, string>>;

interface Waiting {
  readonly member: string;
  readonly release: string;
  readonly listener: string;
  readonly part: Unfinished;
  readonly connection: Connection;
  readonly process: Inspection;
}

/** No fix has given a timeout to the headers on the listener for metrics, or to a connection that has not shown its protocol. */
function hasTimeout({part, listener, release}: Waiting): boolean {
  if (part === 'nothing' || (listener === 'metrics' && part === 'a header of HTTP')) return false;
  // etcd: ReadTimeout in servePeers, which is older than the other timeouts.
  return (listener === 'peer' && part === 'a header of HTTP') || isOn(HTTP_CHANGES.limitsHeaderTime, release);
}

/** gRPC has --max-request-bytes. */
const hasLimit = (route: string, release: string): boolean =>
  route === 'HTTP/2' || (/^\/leases(?:\/internal)?$/.test(route) && isOn(LEASE_CHANGES.limitsPeerRequests, release));

const plainAddressOf = (member: string, {listener}: Pick<Connect, 'listener'>): string =>
  `${member}:${LISTENER_PORTS[listener]}`;

const isEffectOf = (sentUs: number | undefined, atUs: number): boolean =>
  sentUs !== undefined && atUs <= sentUs + EFFECT_US;

export class RudeConnections {
  private readonly scene: RudeScene;
  private readonly waiting: Waiting[] = [];
  /** By member. */
  private readonly peerPortUs = new Map<string, number>();
  private readonly withoutCertificateUs = new Map<string, number>();

  constructor(scene: RudeScene) {
    this.scene = scene;
  }

  /** Has such a connection just sent something to its peer port? */
  hasMetPeerPort(member = '', atUs = this.scene.port.nowUs()): boolean {
    return isEffectOf(this.peerPortUs.get(member), atUs);
  }

  /** The exit of a member, with what these connections may have to do with it. */
  withOrigin(exit: Finding): Finding {
    const {rule, member = '', atUs = this.scene.port.nowUs(), stack} = exit;
    if (rule !== 'member-exited') return exit;
    if (isEffectOf(this.withoutCertificateUs.get(member), atUs) && !isBehindListener(stack))
      return {...exit, needsNoCertificate: true};
    return this.hasMetPeerPort(member, atUs) ? {...exit, message: exit.message + TRUSTED_PEERS} : exit;
  }

  private get stillOpen(): Waiting[] {
    return this.waiting.filter(
      ({member, connection, process}) => connection.ending === undefined && this.processOf(member) === process,
    );
  }

  /** Only a timeout of the member can end one of the connections. `isPromised`: one that etcd has promised. */
  awaitsTimeout(isPromised: boolean): boolean {
    return this.stillOpen.some((one) => !isPromised || hasTimeout(one));
  }

  /** After that time, in which nothing was sent. */
  keptOpen(us: number): Finding[] {
    return this.stillOpen.map((one) => {
      const {member, listener, part} = one;
      const facts = {member, listener, seconds: us / SECOND_US};
      if (!hasTimeout(one)) return finding('idle-connection-kept', facts);
      return finding('half-request-kept', {...facts, part, ...(part === 'a handshake of TLS' && STRANGER)});
    });
  }

  private processOf(member: string): Inspection | undefined {
    return this.scene.port.machines?.machine(member).inspector.process;
  }

  /** Returns when the bytes are sent, or the member takes no more. False: it has taken no connection. */
  *connect(env: Env, listed: Connect, member: string, identities: Identities): Fiber<boolean> {
    const {port, tunnel} = this.scene;
    // The peer port is the same with and without TLS.
    const meetsTls = tunnel?.addressOf(member, listed.listener) === plainAddressOf(member, listed);
    const call: Connect = meetsTls ? {...listed, tls: listed.tls ?? 'none'} : listed;
    // After any wait, this process may have ended.
    const process = this.processOf(member);
    const release = port.recorder.releaseOf(member);
    if (process === undefined || release === undefined) return false;
    const connection = yield* this.dial(env, call, member);
    if (connection === undefined) return false;
    port.recorder.event(noteOf(port.nowUs(), member, {kind: 'connection', text: describeConnection(listed)}));
    if (port instanceof SimulatedCluster) {
      // Without flags for other listeners, the one for clients serves their paths.
      const listener = call.listener === 'peer' ? 'peer' : 'client';
      port.transcript?.connections.push({atUs: port.nowUs(), member, listener, sends: call.sends, then: call.then});
    }
    this.noteActivity(call, member);
    if (call.then !== 'ignore') env.spawn('rude reader', discard(connection));
    const isLarge = sizeOf(call) > LIMIT_MULTIPLE * this.scene.requestBytesMax;
    const isMeasured = (): boolean => isLarge && this.processOf(member) === process;
    const beforeBytes = isMeasured() ? process.dataBytes() : 0;
    const sentBytes = yield* this.send(env, connection, call, member, identities);
    if (isMeasured()) this.judgeSize(call, member, release, sentBytes, process.dataBytes() - beforeBytes);
    const part = unfinishedPartOf(call);
    if (call.then === 'close') connection.close();
    else if (call.then === 'reset') connection.reset();
    else if (part !== undefined)
      this.waiting.push({member, release, listener: call.listener, part, connection, process});
    return true;
  }

  private noteActivity({tls}: Connect, member: string): void {
    if (tls === 'none') this.withoutCertificateUs.set(member, this.scene.port.nowUs());
  }

  private *dial(env: Env, {listener, tls}: Connect, member: string): Fiber<Connection | undefined> {
    const {tunnel} = this.scene;
    const network = env.network.carrier ?? env.network;
    try {
      if (tls === undefined) return yield* network.dial(plainAddressOf(member, {listener}), DIAL_US);
      const address = tunnel?.addressOf(member, listener);
      if (tunnel === undefined || address === undefined) return undefined;
      return yield* tls === 'none'
        ? network.dial(address, DIAL_US)
        : tunnel.dial(env, network, {address, listener, protocol: tls});
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      return undefined;
    }
  }

  /** Returns how many bytes the connection has taken. */
  private *send(
    env: Env,
    connection: Connection,
    call: Connect,
    member: string,
    identities: Identities,
  ): Fiber<number> {
    let sentBytes = 0;
    for (const part of call.sends) {
      for (const payload of framesOf(part, identities)) {
        if (call.listener === 'peer') this.peerPortUs.set(member, this.scene.port.nowUs());
        this.noteActivity(call, member);
        if (!(yield* isTaken(env, connection, payload))) return sentBytes;
        sentBytes += payload.length;
      }
      yield* sleepUs(env.clock, READ_US);
    }
    return sentBytes;
  }

  private judgeSize(call: Connect, member: string, release: string, sentBytes: number, grownBytes: number): void {
    const {port, requestBytesMax: limitBytes} = this.scene;
    if (Math.min(sentBytes, grownBytes) <= LIMIT_MULTIPLE * limitBytes) return;
    const facts = {member, listener: call.listener, route: routeOf(call), sentBytes, grownBytes, limitBytes};
    const isStranger = call.tls === 'none';
    const rule = isStranger || hasLimit(facts.route, release) ? 'request-kept-in-memory' : 'request-without-limit';
    port.recorder.report(finding(rule, {...facts, ...(isStranger && STRANGER), ...port.place()}));
  }
}

/** An empty frame would say that the connection is shut down. */
function* framesOf(part: Connect['sends'][number], identities: Identities): Generator<Uint8Array> {
  if (typeof part === 'string') {
    if (part !== '') yield toBytes(part.replaceAll(/\{(\w+)\}/g, (whole, name: string) => identities[name] ?? whole));
    return;
  }
  const countOfFrame = Math.ceil(FRAME_BYTES / part.text.length);
  const whole = toBytes(part.text.repeat(Math.min(part.count, countOfFrame)));
  for (let left = part.count; left > 0; left -= countOfFrame) yield whole.subarray(0, left * part.text.length);
}

function* isTaken(env: Env, connection: Connection, payload: Uint8Array): Fiber<boolean> {
  const sending = env.spawn('rude writer', sendOne(connection, payload));
  const outcome = yield* select(env, {sent: sending.ended, late: after(env.clock, SEND_US)});
  if (outcome.kind === 'late') sending.cancel();
  return outcome.kind === 'sent' && connection.ending === undefined;
}

function* sendOne(connection: Connection, payload: Uint8Array): Fiber<void> {
  try {
    yield* connection.send({payload, sizeBytes: payload.length});
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
  }
}

function* discard(connection: Connection): Fiber<void> {
  while ((yield* until(connection.receive)) !== undefined);
}
