// server-core/gateway/requests.ts: what the JSON gateway makes of an HTTP request: a call, or a response of its own.
// etcd: the generated rpc.pb.gw.go; grpc-gateway: runtime/mux.go, context.go.

import {RPCS} from '../etcdserverpb/rpc.ts';
import {isServed} from '../etcdserverpb/served.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {HTTP_CHANGES} from '../release/ledger/http.ts';
import {rpcError, unmapped} from '../rpctypes/error.ts';
import type {HttpHeaders, HttpRequest, HttpResponse} from '../v2api/http.ts';
import type {JsonValue} from './json-values.ts';
import {JsonError, JsonValues} from './json-values.ts';
import {JsonpbReader} from './read-jsonpb.ts';
import {ProtojsonReader} from './read-protojson.ts';
import {GatewayResponses} from './responses.ts';
import type {GatewaySwitches, Route} from './routes.ts';
import {prefixesOf, routeOf} from './routes.ts';
import {schemaOf} from './schema.ts';

/** The call that the gateway sends to its own member. */
export interface GatewayCall extends Route {
  /** One; of a watch or of keep-alives, all that the body has. */
  readonly requests: readonly object[];
  readonly metadata: {readonly token?: string; readonly requiresLeader?: boolean};
  /** The header Grpc-Timeout. */
  readonly timeoutUs: number | undefined;
}

/** Undefined: the path is not below a prefix of the gateway. */
export function readGatewayRequest(release: string, request: HttpRequest): GatewayCall | HttpResponse | undefined {
  const switches = switchesOf(HTTP_CHANGES, release);
  const [path = ''] = request.target.split('?', 1);
  const prefix = prefixesOf(switches).find((one) => path.startsWith(one));
  if (prefix === undefined) return undefined;
  const responses = new GatewayResponses(release);
  const route = routeOf(switches, path.slice(prefix.length));
  if (route === undefined || !isServed(release, route.method)) return responses.notFound();
  if (request.method !== 'POST') return responses.notAllowed();
  const timeout = request.headers['grpc-timeout'] ?? '';
  const timeoutUs = timeoutUsOf(timeout);
  if (Number.isNaN(timeoutUs)) return responses.error(rpcError('InvalidArgument', `invalid grpc-timeout: ${timeout}`));
  const isMany = RPCS[route.method].kind === 'bidirectional';
  const {requests, error} = readBody(release, route, request.body, isMany);
  // A stream continues with the requests before the broken one.
  if (error !== undefined && !isMany) return responses.error(rpcError('InvalidArgument', error));
  if (error !== undefined && requests.length === 0 && !switches.gatewayReadsProtojson)
    return responses.error(unmapped(error));
  return {...route, requests, metadata: metadataOf(switches, request.headers), timeoutUs};
}

function readBody(
  release: string,
  {method, request: name}: Route,
  body: string,
  isMany: boolean,
): {readonly requests: readonly object[]; readonly error?: string} {
  const switches = switchesOf(HTTP_CHANGES, release);
  const codec = RPCS[method].request;
  const schema = schemaOf(release);
  const wireOf = (json: JsonValue): Uint8Array =>
    switches.gatewayReadsProtojson
      ? new ProtojsonReader(schema, body, json.start).message(name, json)
      : new JsonpbReader(schema, switches).message(name, json);
  const values = new JsonValues(body);
  const requests: object[] = [];
  try {
    for (let json = values.next(); json !== undefined; json = isMany ? values.next() : undefined)
      requests.push(codec.decode(wireOf(json)));
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    return {requests, error: error.message};
  }
  if (isMany || requests.length > 0) return {requests};
  return switches.gatewayReadsEmptyBody ? {requests: [codec.make()]} : {requests, error: 'EOF'};
}

function metadataOf({gatewayReadsAuthorization}: GatewaySwitches, headers: HttpHeaders): GatewayCall['metadata'] {
  const authorization = headers['authorization'] ?? headers['grpc-metadata-authorization'];
  const token = headers['grpc-metadata-token'] ?? (gatewayReadsAuthorization ? authorization : undefined);
  const requiresLeader = headers['grpc-metadata-hasleader'] === 'true';
  return {...(token === undefined ? {} : {token}), ...(requiresLeader ? {requiresLeader} : {})};
}

const UNITS_US: Readonly<Record<string, number>> = {H: 3.6e9, M: 6e7, S: 1e6, m: 1e3, u: 1, n: 1e-3};

/** Undefined: no limit. NaN: the text is no time. */
function timeoutUsOf(text: string): number | undefined {
  if (text === '') return undefined;
  const [, count, unit = ''] = /^([+-]?\d{1,18})(.)$/.exec(text) ?? [];
  const us = Number(count) * (UNITS_US[unit] ?? Number.NaN);
  return us === 0 || us > Number.MAX_SAFE_INTEGER / 2 ? undefined : Math.max(0, Math.floor(us));
}
