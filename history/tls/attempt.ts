// history/tls/attempt.ts: one request of a caller to a listener of a member, its result, and what was true meanwhile.

import type {ErrorKind} from '../error-kinds.ts';
import type {Certificate, CrlForm} from './certificate.ts';
import type {Side} from './settings.ts';

export const CALLERS_HOST = 'callers';

/** What a caller brings to a handshake. */
export interface Offer {
  readonly certificate?: Certificate;
  readonly minVersion: number;
  readonly maxVersion: number;
  /** Its only one. Absent: all that Go offers. */
  readonly cipherSuite?: string;
}

interface Request {
  readonly protocol: 'grpc' | 'http1' | 'http2';
  readonly path: string;
  /** In base64. Absent: the method is GET. */
  readonly body?: string;
  readonly description: string;
}

const GRPC = {protocol: 'grpc', path: '/etcdserverpb.KV/Range'} as const;
const GATEWAY = {protocol: 'http1', path: '/v3/kv/range'} as const;

/** A RangeRequest for the key `tls`, as a message of gRPC. */
const RANGE = '\x0a\x03tls';
const SERIALIZABLE = '\x38\x01';
const framed = (message: string): string => btoa(`\0\0\0\0${String.fromCharCode(message.length)}${message}`);
const json = (serializable: boolean): string => btoa(JSON.stringify({key: btoa('tls'), serializable}));

/**
 * None changes anything. A member answers most of them without a leader. A login is linearizable, so that the member has
 * applied the request that enables authentication.
 */
export const REQUESTS = {
  read: {...GRPC, body: framed(RANGE + SERIALIZABLE), description: 'a read through gRPC'},
  login: {...GRPC, body: framed(RANGE), description: 'a linearizable read through gRPC'},
  gateway: {...GATEWAY, body: json(true), description: 'a read through the gateway'},
  gatewayLogin: {...GATEWAY, body: json(false), description: 'a linearizable read through the gateway'},
  version: {protocol: 'http1', path: '/version', description: 'GET /version'},
  versionByHttp2: {protocol: 'http2', path: '/version', description: 'GET /version with HTTP/2'},
  health: {protocol: 'http1', path: '/health?serializable=true', description: 'GET /health'},
  healthByHttp2: {protocol: 'http2', path: '/health?serializable=true', description: 'GET /health with HTTP/2'},
} as const satisfies Record<string, Request>;

export type RequestName = keyof typeof REQUESTS;

export const isOfGateway = (request: RequestName): boolean => request === 'gateway' || request === 'gatewayLogin';

export interface Listener {
  readonly name: 'client' | 'HTTP' | 'metrics' | 'peer' | 'plain HTTP' | 'plain metrics';
  readonly port: number;
  /** Whose flags apply. Undefined: it has no TLS. */
  readonly side: Side | undefined;
  /** Every caller sends these. */
  readonly requests: readonly RequestName[];
  /** They take the same handshake, so only the good caller sends them. */
  readonly further: readonly RequestName[];
}

export interface Attempt {
  readonly member: string;
  readonly caller: string;
  readonly listener: Listener;
  readonly request: RequestName;
  /** Undefined: it does not use TLS. */
  readonly offer: Offer | undefined;
  /** Absent: the listener has no CRL, or a valid one in DER. */
  readonly crl?: CrlForm;
}

/** As driver/callers.go prints it. */
export interface Result {
  /** Of HTTP. 0: there was no response. */
  readonly status: number;
  /** Empty unless a server of gRPC has answered. */
  readonly grpcStatus: string;
  /** The error of the connection, or that in the response. It is only for people. */
  readonly error: string;
  /** Absent: there was no error. */
  readonly errorKind?: ErrorKind | undefined;
  /** Of the certificate that the member has presented. 0: there was none, or a session was resumed. */
  readonly serial: number;
}

/** What can change while a member runs. */
export interface Moment {
  /** On the member's own clock. */
  readonly wallMs: number;
  /** The serial numbers in the CRL of the listener. */
  readonly revoked: readonly number[];
}

/** What was true at some time between the beginning of an attempt and its result. */
export interface Circumstances {
  /** The earliest and the latest. None: a fault has set the member's clock, so the times between them are not known. */
  readonly moments: readonly Moment[];
  /** Of the certificates that the listener's file has had. */
  readonly serials: readonly number[];
  /** No fault lasted, and the member served clients. */
  readonly isCalm: boolean;
  /** The gateway is a client of its own member, and pauses after that has refused its certificate. */
  readonly hasGatewayPaused: boolean;
  /** Authentication was enabled all the time. */
  readonly hasAuth: boolean;
  /** It has waited until its timeout, while a connection to the same listener never began its handshake. */
  readonly mayBeBlocked?: boolean;
}
