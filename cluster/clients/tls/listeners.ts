// cluster/clients/tls/listeners.ts: the listeners of a member under the field `tls`, and which requests callers send to each.
import type {Listener} from '../../../history/tls/attempt.ts';
import {LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import {TLS_PORTS} from '../../setup/member-tls.ts';
import type {Tls} from './tls-schema.ts';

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
