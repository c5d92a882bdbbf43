// library/testing/wire-client.ts: a client that sends raw inputs to a gate from the code of a case, as a real client does through its socket.

import type {LineEnd, OutsideInput, OutsideOutput} from '../../cluster/clients/outside/inputs.ts';
import type {ClientPayload} from '../../server-core/api/payloads.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {CaseTime} from '../run/time.ts';

/** The fields of a message; the others have their zero value. */
type Fields = Readonly<Record<string, unknown>>;
type Received = ClientPayload | LineEnd;

const WINDOW_BYTES = 2 ** 30;

/** The response to a unary call, or `{error}`. */
// biome-ignore lint/suspicious/noExplicitAny: tests read the fields of any message.
export type Reply = any;

export interface WireStream {
  readonly messages: Reply[];
  readonly send: (fields: Fields) => void;
  readonly cancel: () => void;
  readonly ended: Promise<Reply>;
}

/** `KV/Put` as gRPC names it. */
function methodOf(name: string): Method {
  return Object.keys(RPCS).find((method) => method.endsWith(`.${name}`)) as Method;
}

const dataOf = (method: Method, fields: Fields | Uint8Array): string => {
  if (fields instanceof Uint8Array) return Buffer.from(fields).toString('base64');
  const {request} = RPCS[method];
  return Buffer.from(request.encode({...request.decode(new Uint8Array()), ...fields})).toString('base64');
};

/** Makes connections. Give it the outputs of the gate. */
export class WireClients {
  private readonly lines: WireLine[] = [];
  private readonly apply: (input: OutsideInput) => void;
  private readonly time: CaseTime;

  constructor(apply: (input: OutsideInput) => void, time: CaseTime) {
    this.apply = apply;
    this.time = time;
  }

  readonly output = (output: OutsideOutput): void => {
    if (output.kind === 'frame') this.lines[output.c]?.take(output.payload);
  };

  connect(member: string, commonName?: string, process?: number): WireLine {
    const c = this.lines.length;
    const line = new WireLine(c, this.apply, this.time);
    this.lines.push(line);
    const known = {...(commonName === undefined ? {} : {commonName}), ...(process === undefined ? {} : {process})};
    this.apply({t: 'connect', c, member, listener: 'client', ...known});
    return line;
  }

  closeAll(): void {
    for (const line of this.lines) line.close();
  }
}

export class WireLine {
  isClosed = false;
  private readonly c: number;
  private readonly apply: (input: OutsideInput) => void;
  private readonly time: CaseTime;
  private readonly open = new Map<number, {readonly messages: Reply[]; readonly resolve: (reply: Reply) => void}>();
  private lastId = 0;

  constructor(c: number, apply: (input: OutsideInput) => void, time: CaseTime) {
    this.c = c;
    this.apply = apply;
    this.time = time;
  }

  /** Gives up after `withinUs`. */
  call(name: string, fields: Fields | Uint8Array = {}, {token = '', withinUs = 3_000_000} = {}): Promise<Reply> {
    const method = methodOf(name);
    const {id, ended} = this.begin(withinUs);
    this.apply({t: 'call', c: this.c, id, method, data: dataOf(method, fields), metadata: token === '' ? {} : {token}});
    return ended;
  }

  stream(name: string, token = ''): WireStream {
    const {c} = this;
    const method = methodOf(name);
    const {id, messages, ended} = this.begin();
    this.apply({t: 'open', c, id, method, metadata: token === '' ? {} : {token}});
    this.apply({t: 'credit', c, id, bytes: WINDOW_BYTES});
    const send = (fields: Fields) => this.apply({t: 'message', c, id, data: dataOf(method, fields)});
    return {messages, send, cancel: () => this.cancel(id), ended};
  }

  /** Gives `{status, body}` when the response has ended, or the client gives up. */
  async http(method: string, path: string, body = '', {headers = {}, withinUs = 3_000_000} = {}): Promise<Reply> {
    const {id, messages, ended} = this.begin(withinUs);
    const all = {'content-type': 'application/x-www-form-urlencoded', ...headers};
    this.apply({t: 'http', c: this.c, id, method, path, headers: all, data: Buffer.from(body).toString('base64')});
    await ended;
    return {status: messages[0]?.status, body: messages.map((part) => part.body).join('')};
  }

  close(): void {
    this.apply({t: 'close', c: this.c});
    this.take({kind: 'closed', how: 'closed'});
  }

  take(payload: Received): void {
    if (payload.kind === 'closed') {
      this.isClosed = true;
      for (const id of this.open.keys()) this.end(id, {error: payload.how});
    } else if (payload.kind === 'message') this.open.get(payload.id)?.messages.push(payload.message);
    else if (payload.kind === 'reply') this.end(payload.id, payload.response);
    else if (payload.kind === 'failure' || payload.kind === 'end')
      this.end(payload.id, {error: payload.error?.message});
    else if (payload.kind === 'http-reply') {
      this.open.get(payload.id)?.messages.push(payload);
      if (payload.isOpen !== true) this.end(payload.id, {});
    }
  }

  private begin(withinUs?: number) {
    const id = ++this.lastId;
    const {promise, resolve} = this.time.defer<Reply>();
    const messages: Reply[] = [];
    this.open.set(id, {messages, resolve});
    if (withinUs !== undefined) {
      const stop = this.time.after(withinUs, () => this.cancel(id));
      void promise.then(stop);
    }
    return {id, messages, ended: promise};
  }

  private cancel(id: number): void {
    if (this.open.has(id)) this.apply({t: 'cancel', c: this.c, id});
    this.end(id, {error: 'cancelled'});
  }

  private end(id: number, reply: Reply): void {
    this.open.get(id)?.resolve(reply);
    this.open.delete(id);
  }
}
