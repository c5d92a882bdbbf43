// server-core/server-v0/registry.ts: the members of a cluster of etcd 0.4, which are keys in the store of its clients: /_etcd/machines/NAME. etcd 0.4: server/registry.go.
// Not modelled: the order of the members, which is that of a Go map. They come by name.
import type {ByteString} from '../../base/byte-string.ts';
import {fromUtf8Text} from '../../base/byte-string.ts';
import {panic} from '../../base/env/program-panic.ts';
import type {V2Error} from '../v2store/errors.ts';
import {isV2Error} from '../v2store/errors.ts';
import type {ShownNode} from '../v2store/node.ts';
import type {V2Store} from '../v2store/store.ts';
import type {ClusterSettings, Joiner} from './commands.ts';
import {jsonOf} from './commands.ts';

const MACHINES = '/_etcd/machines';
const CONFIG = '/_etcd/config';

export const DEFAULT_SETTINGS: ClusterSettings = Object.freeze({activeSize: 9, removeDelay: 1800, syncInterval: 5});
const LOWEST: ClusterSettings = {activeSize: 3, removeDelay: 2, syncInterval: 1};

interface Urls {
  readonly peerUrl: ByteString;
  readonly clientUrl: ByteString;
}

export class Registry {
  private readonly store: V2Store;
  /** Addresses that were read before. A member that was removed stays here until it joins again. */
  private readonly known = new Map<ByteString, Urls>();

  constructor(store: V2Store) {
    this.store = store;
  }

  register({name, raftURL, etcdURL}: Joiner): void {
    const value = urlsText({peerUrl: raftURL, clientUrl: etcdURL});
    this.store.create(`${MACHINES}/${name}`, {dir: false, value, unique: false});
  }

  /** An error if it was not there. */
  unregister(name: ByteString): V2Error | undefined {
    const removed = this.store.delete(`${MACHINES}/${name}`, false, false);
    return isV2Error(removed) ? removed : undefined;
  }

  movePeer(name: ByteString, peerUrl: ByteString): void {
    const {clientUrl = ''} = this.urlsOf(name) ?? {};
    this.store.update(`${MACHINES}/${name}`, urlsText({peerUrl, clientUrl}));
    this.forget(name);
  }

  forget(name: ByteString): void {
    this.known.delete(name);
  }

  has(name: ByteString): boolean {
    return !isV2Error(this.store.get(`${MACHINES}/${name}`, false));
  }

  urlsOf(name: ByteString): Urls | undefined {
    const known = this.known.get(name);
    if (known !== undefined || name === '') return known;
    const found = this.store.get(`${MACHINES}/${name}`, false);
    if (isV2Error(found)) return undefined;
    const urls = urlsIn(found.node.value ?? '');
    this.known.set(name, urls);
    return urls;
  }

  /** By name. */
  get names(): readonly ByteString[] {
    return this.nodes().map(({key}) => key.slice(MACHINES.length + 1));
  }

  private nodes(): readonly ShownNode[] {
    const found = this.store.get(MACHINES, false);
    return isV2Error(found) ? [] : (found.node.nodes ?? []);
  }

  /** The addresses of all members, that of the leader first. */
  urls(leader: ByteString): readonly Urls[] {
    const others = this.names.filter((name) => name !== leader);
    return [leader, ...others].flatMap((name) => this.urlsOf(name) ?? []);
  }

  get settings(): ClusterSettings {
    const found = this.store.get(CONFIG, false);
    if (isV2Error(found)) return DEFAULT_SETTINGS;
    return JSON.parse(found.node.value ?? '') as ClusterSettings;
  }

  /** Values that are too low are raised. */
  set settings(given: ClusterSettings) {
    const {activeSize, removeDelay, syncInterval} = given;
    const settings: ClusterSettings = {
      activeSize: Math.max(activeSize, LOWEST.activeSize),
      removeDelay: Math.max(removeDelay, LOWEST.removeDelay),
      syncInterval: Math.max(syncInterval, LOWEST.syncInterval),
    };
    this.store.set(CONFIG, false, jsonOf(settings));
  }
}

/** Go: url.Values.Encode. */
const urlsText = ({peerUrl, clientUrl}: Urls): ByteString => `etcd=${escaped(clientUrl)}&raft=${escaped(peerUrl)}`;

const escaped = (url: ByteString): ByteString => encodeURIComponent(url).replaceAll('%20', '+');

/** The addresses in the value of a member's key. */
export function urlsIn(value: ByteString): Urls {
  const values = new URLSearchParams(value);
  const [peerUrl, clientUrl] = [values.get('raft'), values.get('etcd')];
  if (peerUrl === null || clientUrl === null) panic('runtime error: index out of range [0] with length 0');
  return {peerUrl: fromUtf8Text(peerUrl), clientUrl: fromUtf8Text(clientUrl)};
}
