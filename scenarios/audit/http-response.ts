// scenarios/audit/http-response.ts: an HTTP request of an audit, and its response as it arrives.

import type {Fiber} from '../../base/env/fiber.ts';
import {after} from '../../base/env/fiber.ts';
import {connectTo, type HttpAnswer} from '../../cluster/protocol/etcdctl/commands.ts';
import type {HttpHead, HttpPart} from '../../server-core/api/payloads.ts';
import type {ClientStream} from '../../server-core/client/client-stream.ts';
import type {HttpRequest} from '../../server-core/v2api/http.ts';
import type {Auditor} from './auditor.ts';
import {wrongResult} from './expect.ts';
import {httpCall, type SentCall} from './sent-call.ts';

/** GET unless it says otherwise. `us`: how long the member may work on it. `rpc`, `name`: of a call to the JSON gateway. */
export type Asked = Partial<HttpRequest> &
  Pick<HttpRequest, 'target'> & {readonly us?: number} & Partial<Pick<SentCall, 'rpc' | 'name'>>;

export const NOT_FOUND = 404;
const ID = 'http-response';

export class Arriving {
  readonly status: number;
  readonly close: () => void;
  private readonly more: () => Fiber<HttpPart | string>;
  private text: string;

  constructor({status, body}: HttpHead, more: Arriving['more'], close: () => void) {
    this.status = status;
    this.text = body;
    this.more = more;
    this.close = close;
  }

  /** The next line of the body; '' after the last one. */
  *line(): Fiber<string> {
    while (!this.text.includes('\n') && (yield* this.read()));
    const end = this.text.indexOf('\n') + 1 || this.text.length;
    const line = this.text.slice(0, end);
    this.text = this.text.slice(end);
    return line;
  }

  *whole(): Fiber<HttpAnswer> {
    while (yield* this.read());
    this.close();
    return {status: this.status, body: this.text};
  }

  /** False: the response has ended. */
  private *read(): Fiber<boolean> {
    const part = yield* this.more();
    if (typeof part !== 'string') this.text += part.body;
    return typeof part !== 'string';
  }
}

/** Waits for the head of the response. `member` may have a port. Throws WrongResult. */
export function* requestOf(auditor: Auditor, member: string, {us = 0, rpc, name, ...asked}: Asked): Fiber<Arriving> {
  const {env, cluster} = auditor;
  const request = {method: 'GET', headers: {}, body: '', ...asked};
  const what = `the response of ${member} to ${request.method} ${request.target}`;
  const endpoint = auditor.keep(yield* connectTo(env, member, after(env.clock, cluster.settings.delayUsMax)));
  const call = {...httpCall(cluster.transcript, {member, request}, rpc), name};
  const stream: ClientStream | undefined = endpoint.state === 'ready' ? endpoint.openHttp(request) : undefined;
  if (stream === undefined) throw wrongResult(ID, 'audit-response-lost', {what, error: 'no connection'}).of(call);
  auditor.answers.streamCalls.set(stream, call);
  // A request can need several rounds of raft.
  const limitUs = us + cluster.settings.delayUsMax;
  const head = yield* auditor.receive<HttpHead>(stream, ID, what, limitUs);
  if (typeof head === 'string') throw wrongResult(ID, 'audit-response-lost', {what, error: head});
  const close = (): void => {
    stream.cancel();
    endpoint.close();
  };
  return new Arriving(head, () => auditor.receive<HttpPart>(stream, ID, `the rest of ${what}`, limitUs), close);
}

export function* pageOf(auditor: Auditor, member: string, asked: Asked): Fiber<HttpAnswer> {
  return yield* (yield* requestOf(auditor, member, asked)).whole();
}

/** A body that is no JSON is returned as it is, so that a comparison shows it. */
export function jsonOf({body}: Pick<HttpAnswer, 'body'>): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(body));
  } catch {
    return {body};
  }
}
