// cluster/probes/experiments/gateway.ts: sends requests over HTTP, such as a call as JSON to etcd's gRPC gateway.
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {ApiCall} from '../../clients/requests/request-schema.ts';
import type {Requester} from '../../clients/requests/requester.ts';
import {type Plain, sharedCodec} from '../../protocol/generator/codec.ts';

/** The response to a watch never ends. */
const SILENCE_US = 300_000;
/** That of a backup has the whole database, with the salts of its passwords. */
const BODY_LENGTH_MAX = 20_000;

/** protobuf's JSON has bytes in base64. */
function jsonOf(type: string, message: Plain): unknown {
  if (Array.isArray(message)) return message.map((item) => jsonOf(type, item));
  const shapes = sharedCodec().fieldsOf(type);
  const fields = Object.entries(message ?? {}).map(([name, value]): [string, unknown] => {
    const shape = shapes.get(name);
    if (shape?.kind === 'bytes') return [name, btoa(String(value))];
    return [name, shape?.message === undefined ? value : jsonOf(shape.message, value)];
  });
  return Object.fromEntries(fields);
}

const BYTES = /^(?:key|value|range_end|name|keys)$/;
const DRAWN =
  /^(?:cluster_id|member_id|raft_term|raftTerm|raft\w*Index|dbSize\w*|hash|token|ID|leader|memberID|TTL|version)$/;

/** The names and types of the fields stay, because they are what can differ from gRPC. */
function parsed(line: string): unknown {
  try {
    return JSON.parse(line, (name, value: unknown) => {
      if (DRAWN.test(name) || /revision$/i.test(name)) return `a ${typeof value}`;
      if (name === 'peerURLs') return 'URLs';
      return BYTES.test(name) && typeof value === 'string' ? value.slice(0, 64) : value;
    });
  } catch {
    return line;
  }
}

interface Sender {
  readonly env: Env;
  readonly requester: Requester;
}

/** Undefined: there was no response. */
export function* exchange(
  {env, requester}: Sender,
  request: HttpRequest,
  receiver: string,
): Fiber<{readonly status: number; readonly body: string} | undefined> {
  const stream = yield* requester.openHttp(request, receiver);
  let status: number | undefined;
  let body = '';
  while (stream !== undefined) {
    const next = yield* select(env, {event: stream.receive, late: after(env.clock, SILENCE_US)});
    if (next.kind === 'late' || next.value.kind !== 'message') break;
    const part = next.value.message as {readonly status?: number; readonly body?: string};
    status ??= part.status;
    body += part.body ?? '';
  }
  stream?.cancel();
  return status === undefined ? undefined : {status, body};
}

/** Undefined: there was no response. */
export function* postToGateway(
  sender: Sender,
  call: ApiCall,
  {route, receiver}: {readonly route: string; readonly receiver: string},
): Fiber<unknown> {
  const {request, token} = sender.requester.known.resolved(call);
  const body = JSON.stringify(jsonOf(sharedCodec().rpc(call.rpc).requestType, request));
  const headers = token === undefined ? {} : {authorization: token};
  const page = yield* exchange(sender, {method: 'POST', target: route, headers, body}, receiver);
  if (page === undefined) return undefined;
  const lines = page.body.length > BODY_LENGTH_MAX ? [] : page.body.split('\n').filter(Boolean).map(parsed);
  return {status: page.status, body: lines.length === 1 ? lines[0] : lines};
}
