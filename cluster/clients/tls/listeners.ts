// cluster/clients/tls/listeners.ts: the listeners of a member under the field `tls`, and the requests that callers send to each.
import {LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import {TLS_PORTS} from '../../setup/member-tls.ts';
import type {Side, Tls} from './tls-schema.ts';

export interface Request {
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

export function listenersOf({httpListener, metricsListener, peerAuth}: Tls): Listener[] {
  const pages = {requests: ['version'], further: ['versionByHttp2', 'gateway']} as const;
  const client = {name: 'client', port: TLS_PORTS.client, side: 'client'} as const;
  const plain = {side: undefined, requests: []} as const;
  const listeners: Listener[] = httpListener
    ? [
        {...client, requests: ['read'], further: []},
        {name: 'HTTP', port: TLS_PORTS.http, side: 'client', ...pages},
        {name: 'plain HTTP', port: LISTENER_PORTS.http, ...plain, further: ['version', 'gateway']},
      ]
    : [{...client, ...pages, requests: ['read', 'version']}];
  if (metricsListener === 'http')
    listeners.push({name: 'plain metrics', port: LISTENER_PORTS.metrics, ...plain, further: ['health', 'gateway']});
  if (metricsListener === 'https') {
    const further = ['healthByHttp2', 'gateway'] as const;
    listeners.push({name: 'metrics', port: TLS_PORTS.metrics, side: 'client', requests: ['health'], further});
  }
  if (peerAuth !== undefined)
    listeners.push({name: 'peer', port: LISTENER_PORTS.peer, side: 'peer', requests: ['version'], further: []});
  return listeners;
}
