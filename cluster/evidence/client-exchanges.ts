// cluster/evidence/client-exchanges.ts: the calls of clients as the network carried them: which member got each request, and when it answered. A record
// has only what the client saw, which names no member for an error or a timeout.

import {hostOf} from '../../base/address.ts';
import type {Frame} from '../../base/env/network.ts';
import {clientPayloadOf} from '../../server-core/api/payloads.ts';

/** A request or a response. Times are microseconds of virtual time. */
export interface Transit {
  readonly sentUs: number;
  /** Undefined: it did not arrive. */
  receivedUs: number | undefined;
  /** The message itself. A client that tries again sends the same object. */
  readonly body: object;
  /** Of a response that is an error: etcd's message. */
  readonly error?: string | undefined;
}

/** One attempt of a call, or one stream. */
export interface Exchange {
  /** The machine of the client. */
  readonly host: string;
  readonly member: string;
  /** '/etcdserverpb.KV/Put', or HTTP for the v2 API and paths such as /health. */
  readonly method: string;
  readonly requests: Transit[];
  readonly responses: Transit[];
}

export const HTTP = 'HTTP';
/** More than a small run needs; a larger one keeps its end. */
const EXCHANGES_MAX = 50_000;

export class ClientExchanges {
  /** In the order in which they began. */
  readonly all: Exchange[] = [];
  /** By the address of the client and the id of the call. */
  private readonly open = new Map<string, Exchange>();
  private readonly inTransit = new WeakMap<Frame, Transit>();

  /** A frame leaves on a connection to a client port. `client` and `server` are the addresses of its ends. */
  sent(frame: Frame, {client, server, isRequest}: Ends, nowUs: number): void {
    const payload = clientPayloadOf(frame);
    if (!('id' in payload)) return;
    const {kind, id} = payload;
    const key = `${client} ${id}`;
    if (kind === 'call' || kind === 'open' || kind === 'http') {
      const method = kind === 'http' ? HTTP : payload.method;
      const begun = {host: hostOf(client), member: hostOf(server), method, requests: [], responses: []};
      this.open.set(key, begun);
      if (this.all.push(begun) > EXCHANGES_MAX) this.all.splice(0, EXCHANGES_MAX / 2);
    }
    const exchange = this.open.get(key);
    if (kind === 'reply' || kind === 'failure' || kind === 'end' || kind === 'cancel') this.open.delete(key);
    if (exchange === undefined || kind === 'open' || kind === 'half-close' || kind === 'cancel') return;
    const body =
      kind === 'call'
        ? payload.request
        : kind === 'reply'
          ? payload.response
          : kind === 'message'
            ? payload.message
            : payload;
    const error = 'error' in payload ? payload.error?.message : undefined;
    const transit = {sentUs: nowUs, receivedUs: undefined, body, error};
    (isRequest ? exchange.requests : exchange.responses).push(transit);
    this.inTransit.set(frame, transit);
  }

  arrived(frame: Frame, nowUs: number): void {
    const transit = this.inTransit.get(frame);
    if (transit !== undefined) transit.receivedUs = nowUs;
  }
}

interface Ends {
  readonly client: string;
  readonly server: string;
  readonly isRequest: boolean;
}
