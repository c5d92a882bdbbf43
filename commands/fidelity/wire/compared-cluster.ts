// commands/fidelity/wire/compared-cluster.ts: a cluster, real or simulated, for comparisons: calls to single members, in the cluster's own time. Real
// time cannot be controlled; simulated time only passes while a caller waits for a response or sleeps.

import {must} from '../../../base/assert.ts';
import type {Waitable} from '../../../base/env/fiber.ts';
import {InputError} from '../../../base/input-error.ts';
import {isPortTaken} from '../../../cluster/engines/real/free-ports.ts';
import type {ClusterPort, MemberUrls, StartSpec} from '../../../cluster/port.ts';
import type {HttpExchange} from '../../../cluster/protocol/wire/http-exchange.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {HttpReply, Metadata, PendingCall, WireAnswer, WireStream} from './wire-calls.ts';
import {WireCalls} from './wire-calls.ts';

/** The result of a unary call, or that nothing arrived within the time limit. */
export type Reply = WireAnswer | {readonly kind: 'silence'};

/** A member as both clusters know it. */
export interface MemberAddress extends MemberUrls {
  readonly name: string;
}

export interface ComparedCluster {
  readonly name: string;
  readonly members: readonly MemberAddress[];
  call(member: number, path: string, request: Uint8Array, metadata: Metadata): Promise<Reply>;
  begin(member: number, path: string, request: Uint8Array, metadata: Metadata): PendingCall;
  openStream(member: number, path: string, metadata: Metadata): WireStream;
  http(member: number, port: 'client' | 'peer', path: string): Promise<HttpReply>;
  /** An HTTP request whose response may stay open; undefined without a connection. */
  openHttp(member: number, request: HttpRequest): HttpExchange | undefined;
  /** Ends one member and starts it again on its data, with another release if one is given. Returns when it served again, on nowMs(). */
  restart(member: number, restart: RestartSpec): Promise<number>;
  /** Waits for this amount of the cluster's own time. */
  sleep(ms: number): Promise<void>;
  /** True if time costs nothing: such a cluster runs first, and shows what to wait for in the other. */
  readonly freeTime: boolean;
  /** The cluster's own clock, in milliseconds since its start. */
  nowMs(): number;
}

/** How a member is restarted. */
export interface RestartSpec {
  readonly how: 'stop' | 'kill';
  /** The release from now on; absent: as before. */
  readonly release?: string;
}

/** One of the clusters stopped: at its start an input that cannot be used, later a difference. */
export class ClusterStopped extends InputError {
  readonly cluster: string;
  readonly reason: string;

  constructor(cluster: string, reason: string) {
    super(`the ${cluster} cluster stopped: ${reason}`);
    this.cluster = cluster;
    this.reason = reason;
  }
}

/** Another process took one of the ports since they were chosen: start again with new ones. */
export class PortTaken extends InputError {}

/** The initial members of a cluster. */
export interface InitialCluster {
  readonly members: readonly string[];
  readonly release: string;
  readonly flags?: Readonly<Record<string, string>>;
}

export interface ComparedOptions extends InitialCluster {
  /** For reports: 'real', 'simulated'. */
  readonly name: string;
  /** How the cluster names the binary of a release, if not by the release. */
  readonly builds?: ReadonlyMap<string, string>;
}

/** A server responds to every request of a comparison well within its own timeout of 7 s. */
const CALL_US_MAX = 10_000_000;
const HTTP_US_MAX = 30_000_000;
const START_US_MAX = 40_000_000;
const LOOK_AGAIN_US = 10_000;
const REASON_SIZE_MAX = 600;

type Started = InitialCluster & Pick<ComparedOptions, 'builds'>;

/** How the processes of all members are started. */
function startSpec(port: ClusterPort, {members, release, flags = {}, builds}: Started): StartSpec {
  const initialCluster = members.map((name) => ({name, peerUrl: port.urls(name).peerUrl}));
  return {
    release: builds?.get(release) ?? release,
    flags,
    initialCluster,
    initialClusterState: 'new',
    forceNewCluster: false,
  };
}

/** Starts the processes of all members and returns at once. */
export function startMembers(port: ClusterPort, cluster: Started): void {
  for (const member of cluster.members) port.start(member, startSpec(port, cluster));
}

/** Starts the members, on data if their directories have any, and returns when all of them serve. Throws ClusterStopped and PortTaken. */
export async function startCompared(port: ClusterPort, options: ComparedOptions): Promise<ComparedCluster> {
  const {name, members} = options;
  const isReal = port.engine.clock === 'real';
  const addresses = members.map((member) => ({name: member, ...port.urls(member)}));
  let stopped: string | undefined;
  port.onMemberEnd((member, {how, message, sentence}) => {
    if (how === 'panic') stopped ??= `${member}: ${withNames(sentence ?? message ?? '', addresses)}`;
  });
  const check = (): void => {
    if (stopped !== undefined && isPortTaken(stopped)) throw new PortTaken(stopped);
    if (stopped !== undefined) throw new ClusterStopped(name, stopped);
  };
  /** Lets time pass until it is ready, at most that long. */
  const settled = async (what: Waitable<unknown>, us: number): Promise<boolean> => {
    check();
    await port.passTime(us, what);
    check();
    return what.ready();
  };
  /** Lets time pass until the condition holds. */
  const reached = async (holds: () => boolean, problem: string): Promise<void> => {
    for (const deadlineUs = port.nowUs() + START_US_MAX; !holds();) {
      await port.passTime(LOOK_AGAIN_US);
      check();
      if (port.nowUs() > deadlineUs) throw new ClusterStopped(name, problem);
    }
  };
  const allServe = (): boolean => members.every((member) => port.stateOf(member).kind === 'serving');
  startMembers(port, options);
  await reached(allServe, 'a member did not start to serve');
  const calls = new WireCalls(port, members);
  if (!(await settled(calls.connected, START_US_MAX))) throw new ClusterStopped(name, 'a member is not reached');
  const startUs = port.nowUs();
  const releases = new Map(members.map((member) => [member, options.release]));
  return {
    name,
    members: addresses,
    freeTime: !isReal,
    async call(member, path, request, metadata) {
      const pending = calls.begin(member, path, request, metadata);
      await settled(pending.ended, CALL_US_MAX);
      if (pending.outcome === undefined) pending.cancel();
      return pending.outcome ?? {kind: 'silence'};
    },
    begin: (...call) => calls.begin(...call),
    openStream: (...stream) => calls.openStream(...stream),
    async http(member, to, path) {
      const reply = calls.http(member, to, path);
      return (await settled(reply, HTTP_US_MAX)) ? reply.take() : {status: 0, body: 'no response'};
    },
    openHttp: (...request) => calls.openHttp(...request),
    async restart(index, {how, release}) {
      const member = must(members[index], 'no such member', {index});
      if (release !== undefined) releases.set(member, release);
      port.signal(member, how === 'stop' ? 'SIGTERM' : 'SIGKILL');
      await reached(() => port.stateOf(member).kind === 'down' && !calls.isConnected(index), 'a member did not stop');
      port.start(member, startSpec(port, {...options, release: releases.get(member) ?? options.release}));
      await reached(allServe, 'a restarted member did not start to serve');
      const servedMs = (port.nowUs() - startUs) / 1000;
      await reached(() => calls.isConnected(index), 'a restarted member is not reached');
      return servedMs;
    },
    async sleep(ms) {
      check();
      await port.passTime(Math.ceil(ms * 1000));
      check();
    },
    nowMs: () => (port.nowUs() - startUs) / 1000,
  };
}

/** Addresses are replaced by member names, because they differ each time. */
function withNames(reason: string, members: readonly MemberAddress[]): string {
  const named = members.reduce(
    (text, {name, peerUrl, clientUrl}) => text.replaceAll(peerUrl, name).replaceAll(clientUrl, name),
    reason,
  );
  return named.slice(0, REASON_SIZE_MAX);
}
