// server-core/gateway/responses.ts: results and errors of calls as HTTP responses, as the version of grpc-gateway in each release writes them.
// grpc-gateway: runtime/errors.go, handler.go, mux.go. Not modelled: trailers, which only repeat gRPC's content type.
import {fromUtf8Text} from '../../base/byte-string.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import {HTTP_CHANGES} from '../release/ledger/http.ts';
import type {GrpcCode} from '../rpctypes/code.ts';
import {CODE_NUMBERS} from '../rpctypes/code.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {rpcError, statusText} from '../rpctypes/error.ts';
import type {HttpHeaders, HttpResponse} from '../v2api/http.ts';
import {errorResponse, jsonResponse} from '../v2api/http.ts';
import type {GatewaySwitches, Route} from './routes.ts';
import {jsonString, messageJson} from './write-json.ts';

type Status = readonly [number: number, text: string];

const BAD_REQUEST: Status = [400, 'Bad Request'];
const CONFLICT: Status = [409, 'Conflict'];
const FORBIDDEN: Status = [403, 'Forbidden'];
const REQUEST_TIMEOUT: Status = [408, 'Request Timeout'];
const SERVER_ERROR: Status = [500, 'Internal Server Error'];

const STATUSES: Readonly<Record<GrpcCode, Status>> = {
  Canceled: REQUEST_TIMEOUT,
  Unknown: SERVER_ERROR,
  InvalidArgument: BAD_REQUEST,
  DeadlineExceeded: [504, 'Gateway Timeout'],
  NotFound: [404, 'Not Found'],
  AlreadyExists: CONFLICT,
  PermissionDenied: FORBIDDEN,
  ResourceExhausted: [429, 'Too Many Requests'],
  FailedPrecondition: BAD_REQUEST,
  Aborted: CONFLICT,
  OutOfRange: BAD_REQUEST,
  Unimplemented: [501, 'Not Implemented'],
  Internal: SERVER_ERROR,
  Unavailable: [503, 'Service Unavailable'],
  DataLoss: SERVER_ERROR,
  Unauthenticated: [401, 'Unauthorized'],
};

const EARLY_STATUSES: Readonly<Partial<Record<GrpcCode, Status>>> = {
  DeadlineExceeded: REQUEST_TIMEOUT,
  ResourceExhausted: FORBIDDEN,
  FailedPrecondition: [412, 'Precondition Failed'],
};

const CLIENT_CLOSED: Status = [499, ''];

export class GatewayResponses {
  private readonly switches: GatewaySwitches;
  /** The headers of gRPC's response; older versions of grpc-go have none. */
  private readonly metadata: HttpHeaders;

  constructor(release: string) {
    this.switches = switchesOf(HTTP_CHANGES, release);
    const hasMetadata = switchesOf(GRPC_CHANGES, release).namesUnknownService;
    this.metadata = hasMetadata ? {'grpc-metadata-content-type': 'application/grpc'} : {};
  }

  /** Of a unary call. */
  result(route: Route, response: object): HttpResponse {
    return jsonResponse(200, this.json(route, response), this.metadata);
  }

  /** Of a unary call, or of a request that does not become a call. */
  error(error: RpcError): HttpResponse {
    const {gatewayOmitsErrorField, gatewaySortsErrorFields, gatewayAddsMessageField} = this.switches;
    const [status] = this.statusOf(error);
    const text = this.quoted(error.message);
    const [code, message] = [`"code":${CODE_NUMBERS[error.code]}`, `"message":${text}`];
    if (gatewayOmitsErrorField) {
      const challenge = error.code === 'Unauthenticated' ? {'www-authenticate': error.message} : {};
      return jsonResponse(status, `{${code},${message}}`, challenge);
    }
    const rest = gatewaySortsErrorFields ? [code, message] : gatewayAddsMessageField ? [message, code] : [code];
    return jsonResponse(status, `{"error":${text},${rest}}`);
  }

  notFound(): HttpResponse {
    const {gatewayOmitsErrorField} = this.switches;
    return gatewayOmitsErrorField ? this.error(rpcError('NotFound', 'Not Found')) : errorResponse(404, 'Not Found');
  }

  notAllowed(): HttpResponse {
    const text = 'Method Not Allowed';
    return this.switches.gatewayOmitsErrorField
      ? this.error(rpcError('Unimplemented', text))
      : errorResponse(405, text);
  }

  /** The head of a stream with its first message. */
  streamBegins(route: Route, response: object): HttpResponse {
    return jsonResponse(200, this.streamResult(route, response), this.metadata);
  }

  /** A stream that ends before its first message. */
  streamIsEmpty(error: RpcError | undefined): HttpResponse {
    const {gatewayOmitsErrorField, gatewayFailsStreams} = this.switches;
    if (error === undefined)
      return gatewayOmitsErrorField ? {status: 200, headers: {}, body: ''} : jsonResponse(200, '');
    return jsonResponse(gatewayFailsStreams ? this.statusOf(error)[0] : 200, this.streamError(error));
  }

  streamResult(route: Route, response: object): string {
    return `{"result":${this.json(route, response)}}${this.switches.gatewayJoinsMessages ? '' : '\n'}`;
  }

  streamError(error: RpcError): string {
    const {gatewayOmitsErrorField, gatewayAddsMessageField, gatewayFailsStreams} = this.switches;
    const code = CODE_NUMBERS[error.code];
    const message = `"message":${this.quoted(gatewayAddsMessageField ? error.message : statusText(error))}`;
    if (gatewayOmitsErrorField) return `{"error":{"code":${code},${message}}}\n`;
    const [status, text] = this.statusOf(error);
    const end = gatewayFailsStreams ? '' : '\n';
    return `{"error":{"grpc_code":${code},"http_code":${status},${message},"http_status":"${text}"}}${end}`;
  }

  private statusOf({code}: RpcError): Status {
    if (code === 'Canceled' && this.switches.gatewayOmitsErrorField) return CLIENT_CLOSED;
    return (this.switches.gatewayHasNewStatuses ? undefined : EARLY_STATUSES[code]) ?? STATUSES[code];
  }

  private quoted(text: string): string {
    return jsonString(this.switches, fromUtf8Text(text));
  }

  private json({method, response: name}: Route, response: object): string {
    return messageJson(this.switches, name, RPCS[method].response.encode(response));
  }
}
