// deployment/examination/logs/peer-address.ts: whether a member has started with another peer URL than its cluster has for it.
// etcd ignores --initial-advertise-peer-urls once it has data, and logs no error. So the members only fail to reach each other.
import {fieldOf, type Sample} from './entry.ts';

const READY = 'ready to serve client requests';

/** As zap and capnslog print them. 3.3 names only the URL on which it listens. */
export const ADDRESS_PHRASES = [
  'initial-advertise-peer-urls',
  'initial advertise peer urls',
  'listening for peers on',
  'restarting member',
  'added member',
  'updated member',
  READY,
];

const OWN_URLS =
  /"(?:initial-advertise|listen)-peer-urls" ?: ?\[(.*?)\]|initial advertise peer URLs = (\S+)|listening for peers on (http\S+)/g;
const LISTED =
  /"(?:added|recovered-remote|updated-remote)-peer-id" ?: ?"(\w+)".*?-urls" ?: ?\[(.*?)\]|(?:added|updated) member (\w+) \[(.*?)\]/;

const urlsIn = (text = ''): string[] => text.match(/https?:\/\/[^\s",]+/g) ?? [];

export interface Move {
  readonly what: string;
  readonly line: Sample;
}

/** Gets the entries of one process in order. */
export class PeerAddress {
  private readonly own = new Set<string>();
  private id: string | undefined;
  private listed: {readonly urls: readonly string[]; readonly line: Sample} | undefined;
  private isReady = false;

  note(text: string, line: () => Sample): void {
    this.isReady ||= text.includes(READY);
    for (const [, ...found] of text.matchAll(OWN_URLS))
      for (const url of urlsIn(found.join(' '))) if (!/\/\/(?:0\.0\.0\.0|\[::\]):/.test(url)) this.own.add(url);
    this.id = fieldOf(text, 'local-member-id') ?? /restarting member (\w+)/.exec(text)?.[1] ?? this.id;
    const [id, urls] = LISTED.exec(text)?.slice(1).filter(Boolean) ?? [];
    const isIgnored = text.includes('ignore already added member');
    if (id !== undefined && id === this.id && !isIgnored) this.listed = {urls: urlsIn(urls), line: line()};
  }

  /** A member that has become ready is reached, perhaps under another name of the same address. */
  moveOf(member: string): Move | undefined {
    const {own, listed, isReady} = this;
    if (isReady || listed === undefined || own.size === 0 || listed.urls.some((url) => own.has(url))) return undefined;
    const what = `${member} has the peer URL ${[...own].join()}, but its cluster knows it as ${listed.urls.join()}`;
    return {what, line: listed.line};
  }
}
