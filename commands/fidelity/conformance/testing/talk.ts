// commands/fidelity/conformance/testing/talk.ts: calls to a simulated cluster with typed requests, for transcripts of real servers.

import {assert} from '../../../../base/assert.ts';
import type {SimulatedCluster} from '../../../../cluster/engines/simulated/simulated-cluster.ts';
import {startMembers} from '../../wire/compared-cluster.ts';
import {memberNames, simulatedLike} from '../../wire/fresh-clusters.ts';
import {beginCall, openStream, type Reply} from '../../wire/raw-calls.ts';
import type {HttpReply} from '../../wire/wire-calls.ts';
import {WireCalls} from '../../wire/wire-calls.ts';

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
  say(name: string, request: object = {}, member = 0): Reply {
    const reply = this.begin(name, request, member);
    this.until(() => reply() !== undefined, CALL_US_MAX);
    return reply() ?? 'no answer';
  }

  /** As say(); an error is a failure of the test. */
  ok(name: string, request: object = {}, member = 0): Readonly<Record<string, unknown>> {
    const said = this.say(name, request, member);
    if (typeof said === 'string') throw new Error(`${name}: ${said}`);
    return said;
  }

  /** Starts a call that may stay open; the returned function gives the response, undefined while there is none. */
  begin(name: string, request: object = {}, member = 0): () => Reply | undefined {
    return beginCall(this.calls, {name, member, metadata: this.metadata()}, request);
  }

  /** Opens a stream; heard() returns the messages since the last time, after this amount of virtual time. */
  stream(name: string, member = 0): {send(request: object): void; heard(afterMs?: number): Reply[]} {
    const {send, take} = openStream(this.calls, {name, member, metadata: this.metadata()});
    const heard = (afterMs = 300) => {
      this.advance(afterMs * 1000);
      return take();
    };
    return {send, heard};
  }

  private metadata(): Record<string, string> {
    const token = this.token === undefined ? {} : {token: this.token};
    return this.requiresLeader ? {...token, hasleader: 'true'} : token;
  }
}
