// scenarios/audit/streamed-call.ts: lets an audit make a call in the same way whether or not its RPC has streams.

import {type Fiber, select} from '../../base/env/fiber.ts';
import {WINDOW_BYTES} from '../../cluster/probes/processes/site.ts';
import type {Call, CallResult, Client} from '../../server-core/client/client.ts';
import {ClientStream} from '../../server-core/client/client-stream.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import type {RpcError} from '../../server-core/rpctypes/error.ts';
import {CONNECTION_BROKEN} from '../../server-core/rpctypes/grpc-errors.ts';

/** The response to a call of an RPC that takes many requests. */
export interface Opened<T> {
  readonly first: T;
  readonly stream: ClientStream;
}

const failed = (error: RpcError): CallResult => ({...error, effect: 'unknown'});

/** A stream that takes many requests stays open after its first message. Any other is read to its end, and its response is empty. */
export function* callOrStream(client: Client, call: Call): Fiber<CallResult> {
  const {method, request, requiresLeader = false} = call;
  const {kind, response} = RPCS[method];
  if (kind === 'unary') return yield* client.call(call);
  const context = client.contextOf(call);
  const windowBytes = method === '/etcdserverpb.Maintenance/Snapshot' ? WINDOW_BYTES : undefined;
  const stream = yield* client.openStream(method, requiresLeader, context, windowBytes);
  if (!(stream instanceof ClientStream)) return failed(stream);
  const succeeded = (response: object): CallResult => ({kind: 'ok', response, endpoint: stream.address});
  stream.send(request);
  if (kind !== 'bidirectional') stream.halfClose();
  for (;;) {
    const next = yield* select(client.env, {event: stream.receive, late: context});
    if (next.kind === 'late') {
      stream.cancel();
      return failed(context.failure);
    }
    const event = next.value;
    if (event.kind === 'broken') return failed(CONNECTION_BROKEN);
    if (event.kind === 'end' && event.failure !== undefined) return failed(event.failure);
    if (event.kind === 'end') return kind === 'bidirectional' ? failed(CONNECTION_BROKEN) : succeeded({});
    if (kind === 'bidirectional') return succeeded({first: event.message, stream});
    if (windowBytes !== undefined) stream.credit(response.size(event.message));
  }
}
