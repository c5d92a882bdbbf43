// server-core/gateway/exchange.ts: an HTTP exchange with the JSON gateway as the call and the answers that it stands for. Pure, for the history:
// requests through the gateway write, too.
import type {Method} from '../etcdserverpb/rpc.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import {codeOf} from '../rpctypes/code.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {ok, rpcError} from '../rpctypes/error.ts';
import type {HttpRequest} from '../v2api/http.ts';
import type {JsonValue} from './json-values.ts';
import {entriesOf, JsonError, JsonValues, textOf} from './json-values.ts';
import {ProtojsonReader} from './read-protojson.ts';
import type {GatewayCall} from './requests.ts';
import {readGatewayRequest} from './requests.ts';
import {routeTo} from './routes.ts';
import {schemaOf} from './schema.ts';

export type {GatewayCall} from './requests.ts';

/** The call that a member of the release makes of the request; undefined if it makes none: another path, or a body that it rejects. */
export function gatewayCallOf(release: string, request: HttpRequest): GatewayCall | undefined {
  const read = readGatewayRequest(release, request);
  return read !== undefined && 'requests' in read ? read : undefined;
}

/**
 * The answers in the body of a response, or in one of its parts: one for a unary call, any number for a stream, whose last may be an error. A
 * message that is cut is skipped. A response that is not the gateway's (it is off, or not on this port) is the error Unimplemented.
 */
export function gatewayAnswersOf(method: Method, status: number, body: string): Answer<object>[] {
  if (status !== 200 && !body.startsWith('{')) return [rpcError('Unimplemented', body.trim())];
  const values = new JsonValues(body);
  const answers: Answer<object>[] = [];
  try {
    for (let json = values.next(); json !== undefined; json = values.next()) {
      const result = RPCS[method].kind === 'unary' ? (status === 200 ? json : undefined) : fieldOf(json, 'result');
      answers.push(result === undefined ? errorOf(json) : ok(messageOf(method, body, result)));
    }
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
  }
  return answers;
}

function messageOf(method: Method, body: string, json: JsonValue): object {
  const reader = new ProtojsonReader(schemaOf(), body, json.start);
  return RPCS[method].response.decode(reader.message(routeTo(method)?.response ?? 'Empty', json));
}

function fieldOf(json: JsonValue, name: string): JsonValue | undefined {
  return json.kind === 'object' ? [...entriesOf(json)].find(([key]) => textOf(key) === name)?.[1] : undefined;
}

/** In each of its forms: responses.ts. */
function errorOf(json: JsonValue): RpcError {
  const inner = fieldOf(json, 'error');
  const status = inner?.kind === 'object' ? inner : json;
  const code = fieldOf(status, 'code') ?? fieldOf(status, 'grpc_code');
  const text = fieldOf(status, 'message') ?? inner;
  const message = text?.kind === 'string' ? textOf(text) : '';
  const isWrapped = status !== json && fieldOf(status, 'grpc_code') !== undefined;
  return rpcError(
    codeOf(Number(code?.token)),
    isWrapped ? message.replace(/^rpc error: code = \w+ desc = /, '') : message,
  );
}
