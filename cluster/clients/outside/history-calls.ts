// cluster/clients/outside/history-calls.ts: the RPCs of real clients in the history, whether they came by gRPC or through the JSON gateway.
// One request on the wire is one operation: the members are judged, and not what a client repeats.
import {concatBytes} from '../../../base/byte-string.ts';
import {rpcNameOf} from '../../../base/rpcs.ts';
import {noteOfInput} from '../../../history/case-steps.ts';
import type {CallError} from '../../../server-core/client/client.ts';
import type {RangeChunk} from '../../../server-core/etcdserverpb/kv-messages.ts';
import type {LeaseKeepAliveResponse} from '../../../server-core/etcdserverpb/lease-messages.ts';
import type {SnapshotResponse} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import {type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {ERR_REQUEST_TOO_LARGE} from '../../../server-core/rpctypes/errors.ts';
import {unknownBytesOf} from '../../../server-core/server/unknown-bytes.ts';
import {seenInSnapshot} from '../../evidence/received-snapshot.ts';
import type {Caller} from '../../evidence/record-call.ts';
import {callOutcomeOf, logCall, RecordedRenewals, recordCall} from '../../evidence/record-call.ts';
import type {WatchRecording} from '../../evidence/record-watch.ts';
import {RecordedWatches} from './history-watches.ts';

/** Follows one RPC. A unary one has one message in each direction. */
export interface RecordedRpc {
  sent(message: object): void;
  received(message: object): void;
  /** The last call. Undefined: the member has ended it without an error. */
  ended(error: CallError | undefined): void;
}

/** The end of a call whose client has stopped waiting. The member may still execute it. */
export const GIVEN_UP: CallError = {
  kind: 'error',
  code: 'Canceled',
  message: 'the client has cancelled the call, or has lost its connection',
  effect: 'unknown',
};

/** `watches`: those of the run. */
export function recordRpc(caller: Caller, member: string, method: Method, watches: WatchRecording[]): RecordedRpc {
  switch (method) {
    case '/etcdserverpb.Watch/Watch':
      return new RecordedWatches(caller, member, watches);
    case '/etcdserverpb.Lease/LeaseKeepAlive':
      return renewals(caller, member);
    case '/etcdserverpb.KV/RangeStream':
      return oneRequest(caller, member, '/etcdserverpb.KV/Range', joinedRange);
    case '/etcdserverpb.Maintenance/Snapshot':
      return oneRequest(caller, member, method, (parts) =>
        seenInSnapshot(concatBytes(parts.map((part) => (part as SnapshotResponse).blob))),
      );
    default:
      if (method === '/v3electionpb.Election/Observe') caller.recorder.leftOut.add('observers');
      return oneRequest(caller, member, method, ([response]) => (RPCS[method].kind === 'unary' ? response : {}));
  }
}

/** `responseOf`: what the messages of the member say together; undefined: they are not complete. */
function oneRequest(
  caller: Caller,
  member: string,
  method: Method,
  responseOf: (messages: readonly object[]) => object | undefined,
): RecordedRpc {
  const messages: object[] = [];
  let returned: ReturnType<typeof recordCall> | undefined;
  let unknownBytes = 0;
  return {
    sent: (request) => {
      if (returned !== undefined) return;
      const note = noteOfInput(caller.recorder.now(), {do: 'call', method});
      if (note !== undefined) caller.recorder.event(note);
      unknownBytes = unknownBytesOf({request});
      returned = recordCall(caller, {method, request}, responseOf === joinedRange);
    },
    received: (message) => void messages.push(message),
    ended: (error) => {
      // The history lacks what has made the request too large.
      if (unknownBytes > 0 && error?.message === ERR_REQUEST_TOO_LARGE.message)
        return returned?.({...error, message: `${error.message} (with ${unknownBytes} bytes of unknown fields)`});
      const response = error === undefined ? responseOf(messages) : undefined;
      returned?.(response === undefined ? (error ?? GIVEN_UP) : {kind: 'ok', response, endpoint: member});
    },
  };
}

/** The last chunk has everything but the pairs of the others. etcd: rpc.proto, RangeStreamResponse. */
function joinedRange(messages: readonly object[]): object {
  const chunks = messages.flatMap((message) => (message as {readonly rangeResponse?: RangeChunk}).rangeResponse ?? []);
  return {...chunks.at(-1), kvs: chunks.flatMap(({kvs}) => kvs)};
}

function renewals(caller: Caller, member: string): RecordedRpc {
  const method = rpcNameOf('/etcdserverpb.Lease/LeaseKeepAlive');
  const recorded = new RecordedRenewals(caller.recorder, member);
  // Each request can use the token of the stream, which then does not expire.
  const logged = caller.user === undefined ? undefined : logCall(caller, method, {});
  return {
    sent: (message) => recorded.sent(message),
    received: (message) => {
      // While a client does not read, the member takes no further request, so one can wait for any time.
      caller.recorder.renewing((message as LeaseKeepAliveResponse).id);
      recorded.received(message);
    },
    ended: (error) => {
      logged?.(callOutcomeOf(error ?? {kind: 'ok', response: {}, endpoint: member}));
      for (const id of new Set(recorded.unanswered.map((request) => request.id))) {
        caller.recorder.renewing(id);
        logCall(caller, method, {id})(callOutcomeOf({...(error ?? GIVEN_UP), effect: 'unknown'}));
      }
    },
  };
}
