// cluster/protocol/wire/raw-call.ts: one gRPC call of bytes, to any path and on a connection of its own. It serves what our
// codecs cannot write, and RPCs that only a binary knows.

import {concatBytes} from '../../../base/byte-string.ts';
import type {Env} from '../../../base/env/env.ts';
import {after, type Fiber, select} from '../../../base/env/fiber.ts';
import {NetworkError} from '../../../base/env/network.ts';
import {errorOfReset, errorOfTrailers, headerBlockOf, PREFIX_SIZE} from './grpc-call.ts';
import {Http2Client} from './http2-client.ts';
import {writeUint32} from './http2-frames.ts';

export interface RawRequest {
  readonly address: string;
  readonly path: string;
  readonly message: Uint8Array;
  readonly token: string | undefined;
  readonly timeoutUs: number;
}

export type RawResult =
  /** `body`: all messages, each with its prefix. */
  | {readonly kind: 'ok'; readonly body: Uint8Array}
  | {readonly kind: 'error'; readonly message: string}
  | {readonly kind: 'late'};

export function* rawCall(env: Env, {address, path, message, token, timeoutUs}: RawRequest): Fiber<RawResult> {
  const late = after(env.clock, timeoutUs);
  const http2 = new Http2Client({onReady: () => undefined, onGoAway: () => undefined});
  const received: Uint8Array[] = [];
  let trailers: ReadonlyMap<string, string> | undefined;
  let result: RawResult | undefined;
  const end = (error: {readonly message: string} | undefined): void => {
    result = error === undefined ? {kind: 'ok', body: concatBytes(received)} : {kind: 'error', message: error.message};
  };
  const stream = http2.open(
    headerBlockOf({method: path, metadata: token === undefined ? {} : {token}}, address),
    {
      onHeaders: (headers) => {
        trailers = headers;
      },
      onData: (bytes) => void received.push(bytes.slice()),
      onEnd: () => end(errorOfTrailers(trailers)),
      onReset: (code) => end(errorOfReset(code)),
    },
    false,
  );
  http2.write(stream, [writeUint32(new Uint8Array(PREFIX_SIZE), 1, message.length), message], true);
  try {
    const socket = yield* (env.network.carrier ?? env.network).dial(address, timeoutUs);
    while (result === undefined) {
      const payload = http2.takeOutput();
      if (payload !== undefined) yield* socket.send({payload, sizeBytes: payload.length});
      const next = yield* select(env, {frame: socket.receive, late});
      const bytes = next.kind === 'frame' ? next.value?.payload : undefined;
      if (bytes instanceof Uint8Array) http2.receive(bytes);
      else result = next.kind === 'late' ? {kind: 'late'} : {kind: 'error', message: 'the connection has ended'};
    }
    socket.close();
    return result;
  } catch (error) {
    if (error instanceof NetworkError) return {kind: 'error', message: error.message};
    throw error;
  }
}
