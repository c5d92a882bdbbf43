// server-core/client/v2-client.ts: a client of the v2 API, as the Go client of that time: one endpoint is used until it fails, then the next one.
// client/client.go: httpClusterClient.Do. Requests that may have taken effect are not repeated here.
import {addressOf} from '../../base/address.ts';
import {assert, must} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, condition, Signal, select} from '../../base/env/fiber.ts';
import type {HttpHead, HttpPart} from '../api/payloads.ts';
import type {HttpHeaders, HttpRequest} from '../v2api/http.ts';
import type {ClientStream, StreamEvent} from './client-stream.ts';
import {Endpoint} from './endpoint.ts';

export interface V2ClientOptions {
  /** 'host:port' of servers. */
  readonly endpoints: readonly string[];
  readonly requestTimeoutUs: number;
}

/** `effect`: what a failed request may have changed. */
export type V2Reply =
  | {
      readonly kind: 'ok';
      readonly status: number;
      readonly headers: HttpHeaders;
      readonly body: string;
      readonly endpoint: string;
    }
  | {readonly kind: 'error'; readonly error: string; readonly effect: 'none' | 'unknown'};

const REDIRECTIONS_MAX = 10;

const failure = (error: string, effect: 'none' | 'unknown'): V2Reply => ({kind: 'error', error, effect});

export class V2Client {
  private readonly env: Env;
  private readonly timeoutUs: number;
  private endpoints: readonly Endpoint[];
  private readonly changed = new Signal();
  /** Position of the endpoint in use. */
  private pinned = 0;

  constructor(env: Env, {endpoints, requestTimeoutUs}: V2ClientOptions) {
    assert(endpoints.length > 0, 'a client needs an endpoint');
    this.env = env;
    this.timeoutUs = requestTimeoutUs;
    this.endpoints = endpoints.map((address) => new Endpoint(env, address, this.changed));
  }

  start(): void {
    for (const endpoint of this.endpoints) this.env.spawn(`v2 ${endpoint.address}`, endpoint.run());
  }

  close(): void {
    for (const endpoint of this.endpoints) endpoint.close();
  }

  /** Uses these servers from now on. client/client.go: SetEndpoints. */
  setEndpoints(addresses: readonly string[]): void {
    const before = this.endpoints;
    if (addresses.length === before.length && before.every(({address}, i) => address === addresses[i])) return;
    this.pinned = 0;
    this.endpoints = addresses.map((address) => {
      const known = before.find((endpoint) => endpoint.address === address);
      return known ?? this.open(address);
    });
    for (const endpoint of before) if (!this.endpoints.includes(endpoint)) endpoint.close();
  }

  private open(address: string): Endpoint {
    const endpoint = new Endpoint(this.env, address, this.changed);
    this.env.spawn(`v2 ${address}`, endpoint.run());
    return endpoint;
  }

  /**
   * Sends a request and waits for the whole response, at most the request timeout or until `cancelled`. A response that has started and
   * breaks off is an error, too.
   */
  *send(request: HttpRequest, cancelled?: Waitable<unknown>): Fiber<V2Reply> {
    const end = cancelled ?? after(this.env.clock, this.timeoutUs);
    for (let i = 0; i < REDIRECTIONS_MAX; i++) {
      const reply = yield* this.sendOnce(request, end);
      const leader = reply.kind === 'ok' && reply.status === 307 ? reply.headers['location'] : undefined;
      if (leader === undefined) return reply;
      // A follower of 0.4 does not send requests on; it names the leader, which stays in use.
      const at = this.endpoints.findIndex(({address}) => address === addressOf(leader));
      if (at >= 0) this.pinned = at;
    }
    return failure('stopped after 10 redirects', 'none');
  }

  private *sendOnce(request: HttpRequest, end: Waitable<unknown>): Fiber<V2Reply> {
    const hasReady = condition(this.changed, () => this.nextReady() !== undefined);
    const found = yield* select(this.env, {hasReady, end});
    const endpoint = found.kind === 'end' ? undefined : this.nextReady();
    const stream = endpoint?.openHttp(request);
    if (endpoint === undefined || stream === undefined) return failure('no member is reached', 'none');
    const reply = yield* this.read(stream, endpoint.address, end);
    // The next request goes to another member. Go's client also moves on after a server error.
    if (reply.kind === 'error' || reply.status >= 500) this.pinned = (this.pinned + 1) % this.endpoints.length;
    return reply;
  }

  /** From the endpoint in use on, the first one with a connection. */
  private nextReady(): Endpoint | undefined {
    const {endpoints, pinned} = this;
    const at = endpoints.findIndex((_, i) => endpoints[(pinned + i) % endpoints.length]?.state === 'ready');
    if (at < 0) return undefined;
    this.pinned = (pinned + at) % endpoints.length;
    return must(endpoints[this.pinned], 'an endpoint');
  }

  private *read(stream: ClientStream, endpoint: string, end: Waitable<unknown>): Fiber<V2Reply> {
    let head: HttpHead | undefined;
    let body = '';
    for (;;) {
      const next = yield* select(this.env, {event: stream.receive, end});
      if (next.kind === 'end') {
        stream.cancel();
        return failure('no response in time', 'unknown');
      }
      const event = next.value as StreamEvent;
      if (event.kind === 'broken') return failure('the connection broke', 'unknown');
      if (event.kind === 'end') break;
      const part = event.message as HttpHead | HttpPart;
      if ('status' in part) head = part;
      body += part.body;
    }
    if (head === undefined) return failure('the response has no status', 'unknown');
    return {kind: 'ok', status: head.status, headers: head.headers, body, endpoint};
  }
}
