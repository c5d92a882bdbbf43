// server-core/server/listen-urls.ts: checks the flags that name the URLs of listeners. They throw as those of qualify-flags.ts.
import {addressOf} from '../../base/address.ts';
import {FlagRefusal} from '../release/flag-refusal.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import type {GivenFlag} from './flag-values.ts';
import {inexact} from './flag-values.ts';

const LISTEN_URL = /^http:\/\/(\[[^/\]]*\]|[^/:]*):\d+$/;
const BINDABLE_HOST = /^(?:localhost|\d+(?:\.\d+){3}|\[[\da-fA-F:.]+\])$/;

/**
 * Other members connect to the advertised URL, which leads to this member whatever it listens on. etcd: checkBindURLs, configurePeerListeners.
 */
export function checkPeerListeners(release: string, given: GivenFlag): void {
  const urls = given.text.split(',');
  const hosts = urls.map((url) => LISTEN_URL.exec(url)?.[1]);
  if (hosts.includes(undefined) || new Set(urls).size > 1) throw inexact(given, 'only one http://IP:PORT is simulated');
  const {rejectsHostInListenUrl, listensTwice} = switchesOf(START_CHANGES, release);
  const [url = ''] = urls;
  if (rejectsHostInListenUrl && !BINDABLE_HOST.test(hosts[0] ?? '')) {
    throw new FlagRefusal(`expected IP in URL for binding (${url})`);
  }
  if (listensTwice && urls.length > 1) {
    throw new FlagRefusal(`listen tcp ${addressOf(url)}: bind: address already in use`);
  }
}

/** For HTTP and for metrics; listeners.ts opens them. TLS ends before a request reaches the member. etcd: checkBindURLs. */
export function checkHttpListeners(release: string, given: GivenFlag): void {
  for (const url of given.text === '' ? [] : given.text.split(',')) {
    const [, host] = LISTEN_URL.exec(url.replace(/^https:/, 'http:')) ?? [];
    if (host === undefined) throw inexact(given, 'only http://IP:PORT and https://IP:PORT are simulated');
    if (switchesOf(START_CHANGES, release).rejectsHostInListenUrl && !BINDABLE_HOST.test(host))
      throw new FlagRefusal(`expected IP in URL for binding (${url})`);
  }
}
