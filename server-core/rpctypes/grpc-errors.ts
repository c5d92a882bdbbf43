// server-core/rpctypes/grpc-errors.ts: errors of gRPC itself, which no service answers. google.golang.org/grpc.
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import {type RpcError, rpcError, unmapped} from './error.ts';

export const DEADLINE_EXCEEDED = rpcError('DeadlineExceeded', 'context deadline exceeded');
export const CANCELED = rpcError('Canceled', 'context canceled');
export const CLIENT_CLOSING = rpcError('Canceled', 'grpc: the client connection is closing');
/** What gRPC makes of a connection that ends under a call. */
export const CONNECTION_BROKEN = rpcError('Unavailable', 'error reading from server: connection reset');
/** The same if the server closes the connection. */
export const CONNECTION_CLOSED = rpcError('Unavailable', 'error reading from server: EOF');
/** There is no connection to send the call on. */
export const CONNECTION_ERROR = rpcError('Unavailable', 'connection error');
/** A stream that its server ends well is the end of the file, which has no gRPC code. */
export const END_OF_STREAM = unmapped('EOF');

/** gRPC's health service has no status for the service that a request names. */
export const UNKNOWN_HEALTH = rpcError('NotFound', 'unknown service');

/** What protobuf-go says of a string that is not UTF-8. */
export const NOT_UTF8 = 'string field contains invalid UTF-8';

/** The request is not a message of the method's type. */
export const undecodable = (reason: string): RpcError =>
  rpcError('Internal', `grpc: error unmarshalling request: ${reason}`);

/** The same on a stream. */
export const undecodableOnStream = (reason: string): RpcError =>
  rpcError('Internal', `grpc: failed to unmarshal the received message: ${reason}`);

/** An unknown method. Old versions of grpc-go do not name the service. grpc-go: Server.handleStream. */
export function unknownMethod(method: string, namesService = true): RpcError {
  const [, service = '', name = ''] = method.split('/');
  return rpcError('Unimplemented', `unknown method ${name}${namesService ? ` for service ${service}` : ''}`);
}

/** A method of a service that the release has not got. */
export const unknownService = (method: string): RpcError =>
  rpcError('Unimplemented', `unknown service ${method.split('/')[1] ?? ''}`);

/** A request above the server's limit; before 3.2.10, whose server sets no limit, above gRPC's own. */
export function tooLarge(release: string, sizeBytes: number, bytesMax: number): RpcError {
  return switchesOf(GRPC_CHANGES, release).limitsMessages
    ? rpcError('ResourceExhausted', `grpc: received message larger than max (${sizeBytes} vs. ${bytesMax})`)
    : rpcError('Internal', `grpc: received message length ${sizeBytes} exceeding the max size ${bytesMax}`);
}

/** How gRPC's errors about the size of a message begin, on both sides; numbers follow. */
const SIZE_ERRORS: readonly string[] = [
  'grpc: received message larger than max',
  'grpc: trying to send message larger than max',
  'trying to send message larger than max',
];

/** Did gRPC reject the message for its size, before a handler got it? */
export const isSizeError = ({message}: RpcError): boolean => SIZE_ERRORS.some((start) => message.startsWith(start));
