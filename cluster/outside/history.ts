// cluster/outside/history.ts: the frames of real clients as the history that the checks take. It only looks, so a run has the same events without it.
import {hostOf} from '../../base/address.ts';
import {TOKEN_OWNER} from '../../history/call-log.ts';
import type {ClientPayload} from '../../server-core/api/payloads.ts';
import {certificateNameOf} from '../../server-core/auth/certificate-token.ts';
import {effectOf} from '../../server-core/client/effects.ts';
import type {AuthenticateRequest, AuthenticateResponse} from '../../server-core/etcdserverpb/auth-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import type {RpcError} from '../../server-core/rpctypes/error.ts';
import type {HttpRequest} from '../../server-core/v2api/http.ts';
import type {HttpAnswer} from '../etcdctl/commands.ts';
import type {Caller} from '../evidence/record-call.ts';
import {recordV2Write} from '../evidence/v2-writes.ts';
import type {ClusterPort} from '../port.ts';
import type {GateTap} from './gate.ts';
import {GIVEN_UP, type RecordedRpc, recordRpc} from './history-calls.ts';
import {type RecordedHttp, recordHttp} from './history-http.ts';
import {Senders} from './history-users.ts';
import type {LineEnd} from './inputs.ts';

/** An RPC of a real client. */
export interface SeenRpc extends Omit<Caller, 'recorder'> {
  readonly member: string;
  readonly method: Method;
  readonly token: string | undefined;
}

/** What follows the frames with one id. */
type Exchange = {readonly rpc: RecordedRpc; readonly method: Method} | {readonly http: RecordedHttp};

interface Line {
  readonly member: string;
  readonly open: Map<number, Exchange>;
  /** Its number in the history, from its first call without a token. */
  client?: number;
}

export class OutsideHistory implements GateTap {
  /** Also follows each RPC. */
  listener: ((rpc: SeenRpc) => RecordedRpc) | undefined;
  private readonly port: Pick<ClusterPort, 'historyOf'>;
  private readonly lines = new Map<number, Line>();
  private readonly senders = new Senders();

  constructor(port: Pick<ClusterPort, 'historyOf'>) {
    this.port = port;
  }

  sent(c: number, member: string, payload: ClientPayload): void {
    if (!('id' in payload)) return;
    const line = this.lines.get(c) ?? {member, open: new Map<number, Exchange>()};
    this.lines.set(c, line);
    const {id} = payload;
    const exchange = line.open.get(id);
    switch (payload.kind) {
      case 'call':
      case 'open': {
        const {method, metadata} = payload;
        const rpc = this.begin(line, method, metadata?.token);
        line.open.set(id, {rpc, method});
        if (payload.kind === 'call') rpc.sent(payload.request);
        return;
      }
      case 'http': {
        const {method, path: target, headers = {}, body = ''} = payload;
        const http = this.beginHttp(line, {method, target, headers, body});
        if (http !== undefined) line.open.set(id, {http});
        return;
      }
      case 'message':
        if (exchange !== undefined && 'rpc' in exchange) exchange.rpc.sent(payload.message);
        return;
      case 'cancel':
      case 'expire':
        return this.giveUp(line, id);
      default:
    }
  }

  received(c: number, _member: string, payload: ClientPayload | LineEnd): void {
    const line = this.lines.get(c);
    if (line === undefined) return;
    if (payload.kind === 'closed') {
      for (const id of line.open.keys()) this.giveUp(line, id);
      this.lines.delete(c);
    }
    const exchange = 'id' in payload ? line.open.get(payload.id) : undefined;
    if (exchange === undefined || !('id' in payload)) return;
    const isLast = payload.kind === 'http-reply' ? payload.isOpen !== true : payload.kind !== 'message';
    if (isLast) line.open.delete(payload.id);
    if ('http' in exchange) {
      const {http} = exchange;
      if (payload.kind === 'http-reply') http.head({headers: {}, ...payload});
      if (payload.kind === 'message') http.part((payload.message as {readonly body: string}).body);
      if (isLast) http.ended(payload.kind !== 'failure');
      return;
    }
    const {rpc, method} = exchange;
    if (payload.kind === 'message') rpc.received(payload.message);
    if (payload.kind === 'reply') rpc.received(payload.response);
    const error: RpcError | undefined = 'error' in payload ? payload.error : undefined;
    if (isLast) rpc.ended(error && {...error, effect: effectOf(error, method)});
  }

  /** Records an HTTP request of a case. `address`: a member, also with a port. Returns what records its response, or that there was none. */
  requestOfCase(address: string, request: HttpRequest): (answer: HttpAnswer | undefined) => void {
    if (!request.target.startsWith('/v3'))
      return recordV2Write(this.port.historyOf(address).recorder, address, request);
    const http = this.beginHttp({member: hostOf(address), open: new Map()}, request);
    return (answer) => {
      if (answer !== undefined) http?.head({headers: {}, ...answer});
      http?.ended(answer !== undefined);
    };
  }

  private beginHttp(line: Line, request: HttpRequest): RecordedHttp | undefined {
    const {member} = line;
    const {recorder} = this.port.historyOf(member);
    return recordHttp(request, {
      member,
      release: recorder.releaseOf(member) ?? recorder.oldestRelease,
      caller: () => this.callerOn(line),
      begin: (method, token) => this.begin(line, method, token),
    });
  }

  private giveUp({open}: Line, id: number): void {
    const exchange = open.get(id);
    open.delete(id);
    if (exchange === undefined) return;
    if ('http' in exchange) exchange.http.ended(false);
    else exchange.rpc.ended(GIVEN_UP);
  }

  private callerOn(line: Line, token?: string): Caller {
    const {recorder} = this.port.historyOf(line.member);
    const user = token === undefined ? undefined : certificateNameOf(token);
    if (token === undefined || user !== undefined) {
      line.client ??= this.senders.next();
      return {recorder, client: line.client, user: user === '' ? undefined : user};
    }
    const owner = this.senders.ownerOf(token);
    if (owner.user === TOKEN_OWNER) recorder.leftOut.add('unknown-tokens');
    return {recorder, ...owner};
  }

  private begin(line: Line, method: Method, token: string | undefined): RecordedRpc {
    const {member} = line;
    const isLogin = method === '/etcdserverpb.Auth/Authenticate';
    const {recorder, watches} = this.port.historyOf(member);
    const caller = isLogin ? {recorder, client: this.senders.next(), user: undefined} : this.callerOn(line, token);
    const recorded = isLogin ? this.login(caller, member) : recordRpc(caller, member, method, watches);
    const other = this.listener?.({client: caller.client, user: caller.user, member, method, token});
    return other === undefined ? recorded : both(recorded, other);
  }

  /** Only the request names the user. */
  private login(caller: Caller, member: string): RecordedRpc {
    let rpc: RecordedRpc | undefined;
    let user: string | undefined;
    return {
      sent: (request) => {
        user = (request as AuthenticateRequest).name;
        rpc = recordRpc({...caller, user}, member, '/etcdserverpb.Auth/Authenticate', []);
        rpc.sent(request);
      },
      received: (response) => {
        this.senders.loggedIn((response as AuthenticateResponse).token, {client: caller.client, user});
        rpc?.received(response);
      },
      ended: (error) => rpc?.ended(error),
    };
  }
}

const both = (first: RecordedRpc, second: RecordedRpc): RecordedRpc => ({
  sent: (message) => {
    first.sent(message);
    second.sent(message);
  },
  received: (message) => {
    first.received(message);
    second.received(message);
  },
  ended: (error) => {
    first.ended(error);
    second.ended(error);
  },
});
