// commands/fidelity/wire/raw-calls.ts: calls and streams as they are, to one member and without retries, with etcd's names and fields. Nothing here waits:
// tests let virtual time pass themselves (conformance/testing/talk.ts), and probes wait as cases do (boundaries/raw.ts).
import {must} from '../../../base/assert.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {Metadata, WireCalls} from './wire-calls.ts';

/** A response with etcd's fields, or `code message` of an error. */
export type Reply = Readonly<Record<string, unknown>> | string;

/** What to call, such as `KV/Put`, and on the member at which position. */
interface Target {
  readonly name: string;
  readonly member: number;
  readonly metadata: Metadata;
}

export interface OpenStream {
  send(request: object): void;
  /** The messages since the last time. */
  take(): Reply[];
  cancel(): void;
}

/** Starts a call; omitted fields are zero. The returned function gives the reply, and undefined while there is none. */
export function beginCall(
  calls: WireCalls,
  {name, member, metadata}: Target,
  request: object,
): () => Reply | undefined {
  const method = methodOf(name);
  const pending = calls.begin(member, method, encode(method, request), metadata);
  return () => {
    const {outcome} = pending;
    if (outcome === undefined) return undefined;
    return outcome.kind === 'error' ? statusText(outcome) : decode(method, outcome.response);
  };
}

export function openStream(calls: WireCalls, {name, member, metadata}: Target): OpenStream {
  const method = methodOf(name);
  const stream = calls.openStream(member, method, metadata);
  let takenCount = 0;
  return {
    send: (request) => stream.send(encode(method, request)),
    cancel: () => stream.cancel(),
    take: () => {
      const fresh = stream.received.slice(takenCount);
      takenCount += fresh.length;
      return fresh.map((event) => (event.kind === 'end' ? statusText(event) : decode(method, event.response)));
    },
  };
}

const statusText = ({code, message}: {readonly code: number; readonly message: string}): string => `${code} ${message}`;

function encode(method: Method, request: object): Uint8Array {
  const {request: codec} = RPCS[method];
  return codec.encode(codec.make(request));
}

const decode = (method: Method, bytes: Uint8Array): Reply =>
  RPCS[method].response.decode(bytes) as Readonly<Record<string, unknown>>;

function methodOf(name: string): Method {
  const found = (Object.keys(RPCS) as Method[]).find((method) => method.endsWith(`.${name}`));
  return must(found, 'no such RPC', {name});
}
