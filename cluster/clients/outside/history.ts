// cluster/clients/outside/history.ts: the frames of real clients as the history that the checks take. It only looks, so a run has the same events without it.
import {hostOf} from '../../../base/address.ts';
import {TOKEN_OWNER} from '../../../history/call-log.ts';
import {FIRST_PROGRAM_CLIENT} from '../../../history/program-log.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {certificateNameOf} from '../../../server-core/auth/certificate-token.ts';
import type {AuthenticateRequest, AuthenticateResponse} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {Caller} from '../../evidence/record-call.ts';
import type {ClusterPort} from '../../port.ts';
import type {HttpAnswer} from '../../protocol/etcdctl/commands.ts';
import type {GateTap} from './gate.ts';
import {type RecordedRpc, recordRpc} from './history-calls.ts';
import {type RecordedHttp, recordHttp} from './history-http.ts';
import {Senders} from './history-users.ts';
import type {LineEnd} from './inputs.ts';
import {type CallPlace, RpcTap} from './rpc-tap.ts';

/** An RPC of a real client. */
export interface SeenRpc extends Omit<Caller, 'recorder'> {
  readonly member: string;
  readonly method: Method;
  readonly token: string | undefined;
}

/** A process, or a connection whose process is not known. */
interface Origin {
  /** Its number in the history, from its first call without a token. */
  client?: number;
}

interface Line {
  readonly member: string;
  readonly origin: Origin;
}

export class OutsideHistory implements GateTap {
  /** Also follows each RPC. */
  listener: ((rpc: SeenRpc) => RecordedRpc) | undefined;
  private readonly port: Pick<ClusterPort, 'historyOf'>;
  /** By connection. */
  private readonly origins = new Map<number, Origin>();
  private readonly processes = new Map<number, Origin>();
  private readonly senders: Senders;
  private readonly tap = new RpcTap({
    rpc: (place, method, token) => this.begin(this.lineOf(place), method, token),
    http: (place, request) => this.beginHttp(this.lineOf(place), request),
    closed: (c) => void this.origins.delete(c),
  });

  constructor(port: Pick<ClusterPort, 'historyOf'>, firstClient = FIRST_PROGRAM_CLIENT) {
    this.port = port;
    this.senders = new Senders(firstClient);
  }

  /** The connection belongs to this process. All connections of a process are one client. */
  joined(c: number, process: number): void {
    const origin = this.processes.getOrInsertComputed(process, () => ({}));
    this.origins.set(c, origin);
  }

  sent(c: number, member: string, payload: ClientPayload): void {
    this.tap.sent(c, member, payload);
  }

  received(c: number, member: string, payload: ClientPayload | LineEnd): void {
    this.tap.received(c, member, payload);
  }

  private lineOf({c, member}: CallPlace): Line {
    const origin = this.origins.getOrInsertComputed(c, () => ({}));
    return {member, origin};
  }

  /** Records an HTTP request of a case. `address`: a member, also with a port. Returns what records its response, or that there was none. */
  requestOfCase(address: string, request: HttpRequest): (answer: HttpAnswer | undefined) => void {
    const http = this.beginHttp({member: hostOf(address), origin: {}}, request);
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

  private callerOn(line: Line, token?: string): Caller {
    const {recorder} = this.port.historyOf(line.member);
    const user = token === undefined ? undefined : certificateNameOf(token);
    if (token === undefined || user !== undefined) {
      line.origin.client ??= this.senders.next();
      return {recorder, client: line.origin.client, user: user === '' ? undefined : user};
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
