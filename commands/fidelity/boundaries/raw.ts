// commands/fidelity/boundaries/raw.ts: calls as they are, to one member and without retries, for requests that the client of a case cannot send.

import {must} from '../../../base/assert.ts';
import type {Cluster} from '../../../library/run/cluster.ts';
import type {HttpHead} from '../../../server-core/api/payloads.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import {beginCall, openStream, type Reply} from '../wire/raw-calls.ts';
import type {HttpReply, Metadata} from '../wire/wire-calls.ts';
import {WireCalls} from '../wire/wire-calls.ts';

/** A stream; heard() returns the messages since the last time, after this number of milliseconds. */
export interface RawStream {
  send(request: object): void;
  heard(afterMs?: number): Promise<Reply[]>;
  cancel(): void;
}

export class Raw {
  private readonly cluster: Cluster;
  private readonly calls: WireCalls;

  private constructor(cluster: Cluster, calls: WireCalls) {
    this.cluster = cluster;
    this.calls = calls;
  }

  /** Connects to the current members, which must serve clients, from a machine of this name. */
  static async open(cluster: Cluster, host: string): Promise<Raw> {
    const calls = new WireCalls(
      cluster.port,
      cluster.members.map(({name}) => name),
      host,
    );
    await cluster.eventually(() => calls.connected.ready());
    return new Raw(cluster, calls);
  }

  /** Calls `KV/Put` and similar methods; omitted fields are zero. `member`: its position in the cluster. */
  async call(name: string, request: object = {}, metadata: Metadata = {}, member = 0): Promise<Reply> {
    const reply = beginCall(this.calls, {name, member, metadata}, request);
    await this.cluster.eventually(() => reply() !== undefined);
    return must(reply(), 'an ended call has a result');
  }

  /** As call(), without the response: `ok`, or `code message`. */
  async status(name: string, request: object = {}, metadata: Metadata = {}, member = 0): Promise<string> {
    const reply = await this.call(name, request, metadata, member);
    return typeof reply === 'string' ? reply : 'ok';
  }

  /** Opens a stream, for example `Watch/Watch`. */
  stream(name: string, metadata: Metadata = {}, member = 0): RawStream {
    const {send, take, cancel} = openStream(this.calls, {name, member, metadata});
    const heard = async (afterMs = 300) => {
      await this.cluster.sleep(`${afterMs}ms`);
      return take();
    };
    return {send, heard, cancel};
  }

  /** A request to the v2 API with its response. `PUT /v2/keys/a?value=x`; `body`: JSON. */
  async v2(request: string, body = ''): Promise<{readonly status: number; readonly body: string}> {
    const [method = '', target = ''] = request.split(' ');
    const headers = {'content-type': 'application/json; charset=utf-8'};
    const answer = await this.exchange({method, target, headers, body});
    return {status: answer.status, body: answer.body};
  }

  /** Any request over HTTP to the first member. Its response is read to the end, or until the body is enough. */
  async exchange(request: HttpRequest, isEnough = (_body: string): boolean => false): Promise<HttpHead> {
    const exchange = must(this.calls.openHttp(0, request), 'the member is connected');
    await this.cluster.eventually(() => exchange.ended.ready() || isEnough(exchange.body));
    const answer = {status: 0, headers: {}, ...exchange.head, body: exchange.body};
    if (!exchange.ended.ready()) exchange.cancel();
    return answer;
  }

  /** A plain HTTP request to the client port, or to the peer port. */
  async http(
    path: string,
    options: {method?: string; port?: 'client' | 'peer'; member?: number} = {},
  ): Promise<HttpReply> {
    const {method = 'GET', port = 'client', member = 0} = options;
    const reply = this.calls.http(member, port, path, method);
    await this.cluster.eventually(() => reply.ready());
    return reply.take();
  }
}
