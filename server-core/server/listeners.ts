// server-core/server/listeners.ts: the ports on which a member answers clients, by its release and flags.
// etcd: embed/etcd.go (configureClientListeners, servePeers, serveMetrics).

import {hasFlagNamed} from '../release/flags.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {FLAG_CHANGES} from '../release/ledger/flags.ts';
import type {Flags} from './qualify-flags.ts';
import {flagsInScope} from './qualify-flags.ts';

/** `http`: --listen-client-http-urls, which leaves only gRPC on `client`. `metrics`: --listen-metrics-urls. */
export type ListenerName = 'client' | 'peer' | 'http' | 'metrics';

export interface MemberListener {
  readonly name: ListenerName;
  /** On the member's simulated machine. */
  readonly port: number;
  /** As its flag names them; none if the flag is not given. */
  readonly urls: readonly string[];
}

/** The flag that names the URLs of each listener. */
export const LISTENER_FLAGS: Readonly<Record<ListenerName, string>> = Object.freeze({
  client: 'listen-client-urls',
  peer: 'listen-peer-urls',
  http: 'listen-client-http-urls',
  metrics: 'listen-metrics-urls',
});

/** Whatever the URLs are, as with clients and peers. kubeadm and k3s use the same numbers. */
export const LISTENER_PORTS: Readonly<Record<ListenerName, number>> = Object.freeze({
  client: 2379,
  peer: 2380,
  metrics: 2381,
  http: 2382,
});

/** `client` and `peer`, then those that flags add. */
export function listenersOf(release: string, flags: Flags): MemberListener[] {
  const given = flagsInScope(release, flags);
  return (['client', 'peer', 'http', 'metrics'] as const).flatMap((name) => {
    const flag = LISTENER_FLAGS[name];
    const isKnown = name === 'http' ? switchesOf(FLAG_CHANGES, release).separatesHttp : hasFlagNamed(release, flag);
    const text = isKnown ? (given.get(flag)?.text ?? '') : '';
    const urls = text === '' ? [] : text.split(',');
    return name === 'client' || name === 'peer' || urls.length > 0 ? [{name, port: LISTENER_PORTS[name], urls}] : [];
  });
}

/** The port by which our own tools request /health and other pages of a member, whichever listener has them. No member listens on it. */
export const PAGES_PORT = 80;

/** Other numbers that lead to a listener: PAGES_PORT, and those in the URLs for HTTP and metrics, unless they are taken. */
export function otherPortsOf(listeners: readonly MemberListener[]): ReadonlyMap<number, ListenerName> {
  const ports = new Map<number, ListenerName>();
  for (const {name, urls} of listeners.filter((one) => one.name === 'http' || one.name === 'metrics'))
    for (const url of urls) ports.set(Number(url.slice(url.lastIndexOf(':') + 1)), name);
  for (const taken of Object.values(LISTENER_PORTS)) ports.delete(taken);
  return ports.set(PAGES_PORT, listeners.some(({name}) => name === 'http') ? 'http' : 'client');
}
