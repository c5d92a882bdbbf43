// fidelity/conformance/testing/talk.ts: calls to a simulated cluster with typed requests, for transcripts of real servers.
import {assert, must} from '../../../base/assert.ts';
import type {SimulatedCluster} from '../../../cluster/simulated/simulated-cluster.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {startMembers} from '../../wire/compared-cluster.ts';
import {memberNames, simulatedLike} from '../../wire/fresh-clusters.ts';
import type {HttpReply, WireStream} from '../../wire/wire-calls.ts';
import {WireCalls} from '../../wire/wire-calls.ts';

/** A response, or `code message` of an error, as transcripts write it. */
export type Said = Readonly<Record<string, unknown>> | string;

export interface TalkOptions {
  readonly release: string;
  readonly memberCount?: number;
  readonly seed?: number;
  readonly flags?: Readonly<Record<string, string>>;
}

/** How long members may take to start, and a call to complete, in virtual time. */
const START_US_MAX = 60_000_000;
const CALL_US_MAX = 30_000_000;

/** The ids in the transcripts follow from token and URLs. */
const TOKEN = 'tkn';
const urls = (name: string) => {
  const port = 22_900 + 2 * Number(name.slice(1));
  return {clientUrl: `http://127.0.0.1:${port}`, peerUrl: `http://127.0.0.1:${port + 1}`};
};

/** A new cluster and short functions for calls to it. */
export class Talk {
  readonly port: SimulatedCluster;
  private readonly calls: WireCalls;
  private crash: string | undefined;
  token: string | undefined;
  /** Calls and streams fail while the member has no leader: the metadata `hasleader: true`. */
  requiresLeader = false;

  constructor({release, memberCount = 1, seed = 1, flags = {}}: TalkOptions) {
    const members = memberNames(memberCount);
    this.port = simulatedLike({urls}, members, seed);
    const {port} = this;
    port.onMemberEnd((member, {how, message}) => {
      if (how === 'panic') this.crash ??= `${member} crashed: ${message}`;
    });
    startMembers(port, {members, release, flags: {'initial-cluster-token': TOKEN, ...flags}});
    assert(
      this.until(() => port.serving.length === memberCount, START_US_MAX),
      'the members do not serve',
    );
    this.calls = new WireCalls(port, members);
    assert(
      this.until(() => this.calls.connected.ready(), START_US_MAX),
      'the members are not reached',
    );
  }

  /** Lets virtual time pass until the condition holds, at most that long. Throws if a member crashes. */
  private until(holds: () => boolean, us: number): boolean {
    const isMet = this.port.runUntil(() => this.crash !== undefined || holds(), us);
    if (this.crash !== undefined) throw new Error(this.crash);
    return isMet;
  }

  /** Lets virtual time pass. */
  advance(us: number): void {
    this.until(() => false, us);
  }

  /** A plain HTTP request to the client port. */
  http(path: string, method = 'GET', member = 0): HttpReply {
    const reply = this.calls.http(member, 'client', path, method);
    assert(
      this.until(() => reply.ready(), CALL_US_MAX),
      'no response',
      {path},
    );
    return reply.take();
  }

  /** Calls `KV/Put` and similar methods; omitted fields are zero. */
  say(name: string, request: object = {}, member = 0): Said {
    const method = methodOf(name);
    const {request: codec, response} = RPCS[method];
    const pending = this.calls.begin(member, method, codec.encode(codec.make(request)), this.metadata());
    this.until(() => pending.ended.ready(), CALL_US_MAX);
    const reply = pending.outcome;
    if (reply === undefined) return 'no answer';
    if (reply.kind === 'error') return `${reply.code} ${reply.message}`;
    return response.decode(reply.response) as Readonly<Record<string, unknown>>;
  }

  /** As say(); an error is a failure of the test. */
  ok(name: string, request: object = {}, member = 0): Readonly<Record<string, unknown>> {
    const said = this.say(name, request, member);
    if (typeof said === 'string') throw new Error(`${name}: ${said}`);
    return said;
  }

  /** Starts a call that may stay open; the returned function gives the response, undefined while there is none. */
  begin(name: string, request: object = {}, member = 0): () => Said | undefined {
    const method = methodOf(name);
    const {request: codec, response} = RPCS[method];
    const pending = this.calls.begin(member, method, codec.encode(codec.make(request)), this.metadata());
    return () => {
      const {outcome} = pending;
      if (outcome === undefined) return undefined;
      if (outcome.kind === 'error') return `${outcome.code} ${outcome.message}`;
      return response.decode(outcome.response) as Readonly<Record<string, unknown>>;
    };
  }

  /** Opens a stream. */
  stream(name: string, member = 0): TalkStream {
    const method = methodOf(name);
    return new TalkStream(this, method, this.calls.openStream(member, method, this.metadata()));
  }

  private metadata(): Record<string, string> {
    const token = this.token === undefined ? {} : {token: this.token};
    return this.requiresLeader ? {...token, hasleader: 'true'} : token;
  }
}

class TalkStream {
  private readonly talk: Talk;
  private readonly method: Method;
  private readonly stream: WireStream;
  private readCount = 0;

  constructor(talk: Talk, method: Method, stream: WireStream) {
    this.talk = talk;
    this.method = method;
    this.stream = stream;
  }

  send(request: object): void {
    const {request: codec} = RPCS[this.method];
    this.stream.send(codec.encode(codec.make(request)));
  }

  /** The messages since the last call, after this amount of virtual time. */
  heard(afterMs = 300): Said[] {
    this.talk.advance(afterMs * 1000);
    const fresh = this.stream.received.slice(this.readCount);
    this.readCount = this.stream.received.length;
    return fresh.map((event) =>
      event.kind === 'end'
        ? `${event.code} ${event.message}`
        : (RPCS[this.method].response.decode(event.response) as Readonly<Record<string, unknown>>),
    );
  }
}

function methodOf(name: string): Method {
  const found = (Object.keys(RPCS) as Method[]).find((method) => method.endsWith(`.${name}`));
  return must(found, 'no such RPC', {name});
}
