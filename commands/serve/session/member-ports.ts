// commands/serve/session/member-ports.ts: which real URLs each served member has, by the options and by etcd's own flags, and the listeners on them.
import {isIP} from 'node:net';
import {resolve} from 'node:path';
import {InputError, OptionError} from '../../../base/input-error.ts';

import {type ReservedPorts, reservePorts} from '../../../cluster/engines/real/free-ports.ts';
import {LISTENER_FLAGS, type ListenerName} from '../../../server-core/server/listeners.ts';
import type {ListenOptions} from '../api.ts';
import type {Front, Listening} from '../front/front.ts';
import {limitsOfFlags} from '../front/http2-limits.ts';
import {GATEWAY_FLAG, tlsOfFlags} from '../front/tls.ts';

/** By name, as one release reads them. */
export type PlainFlags = Readonly<Record<string, string>>;
export type MemberListeners = Readonly<Partial<Record<ListenerName, readonly string[]>>>;

const LOOPBACK = '127.0.0.1';
/** All that reservePorts() gives. A member can be named at any time, and needs its URLs at once. */
const FREE_COUNT = 63;
const PORT_MAX = 65_535;
const KINDS = Object.keys(LISTENER_FLAGS) as ListenerName[];
const TCP_URL = /^(https?:\/\/)([^/]*):(\d+)\/?$/;

const isLoopback = (host: string): boolean =>
  /^(localhost|\[::1\])$/.test(host) || (isIP(host) === 4 && host.startsWith('127.'));

/** The URL to which a client on this machine connects. */
export const reachable = (url: string): string =>
  url.replace('//0.0.0.0:', `//${LOOPBACK}:`).replace('//[::]:', '//[::1]:');

export class MemberPorts {
  private readonly front: Front;
  private readonly options: ListenOptions;
  private readonly directory: string;
  private readonly reserved: ReservedPorts;
  private readonly free: number[];
  /** Free ports that were given out, by member, listener and place in the flag. */
  private readonly drawn = new Map<string, number>();
  /** With `port`: the place of each member, from 0. */
  private readonly places = new Map<string, number>();
  private readonly opened = new Map<string, {readonly setting: string; readonly done: Promise<Listening[]>}>();

  private constructor(front: Front, options: ListenOptions, directory: string, reserved: ReservedPorts) {
    this.front = front;
    this.options = options;
    this.directory = directory;
    this.reserved = reserved;
    this.free = [...reserved.ports];
  }

  /** Throws InputError. */
  static async reserve(front: Front, options: ListenOptions, directory = '.'): Promise<MemberPorts> {
    const {port = 0, host = LOOPBACK} = options;
    if (!Number.isInteger(port) || port < 0 || port > PORT_MAX)
      throw new OptionError('port', (name) => `${name}: ${port} is no port; use 1 to ${PORT_MAX}, or 0 for free ports`);
    if (typeof host !== 'string' || (isIP(host) === 0 && host !== 'localhost'))
      throw new OptionError(
        'host',
        (name) => `${name}: ${host} is no IP address; use one of this machine, or 0.0.0.0 for all`,
      );
    return new MemberPorts(front, options, directory, await reservePorts(FREE_COUNT));
  }

  /** The same for the same member and flags. `client` and `peer` are always there. Throws InputError. */
  urlsOf(member: string, flags: PlainFlags): MemberListeners {
    const entries = KINDS.flatMap((kind) => {
      const given = flags[LISTENER_FLAGS[kind]] ?? '';
      if (given !== '') return [[kind, given.split(',').map((url, at) => this.given(member, kind, url, at))]];
      return kind === 'client' || kind === 'peer' ? [[kind, [this.usual(member, kind, flags)]]] : [];
    });
    return Object.fromEntries(entries);
  }

  private usual(member: string, kind: 'client' | 'peer', flags: PlainFlags): string {
    const {port = 0, host = LOOPBACK} = this.options;
    const prefix = kind === 'peer' ? 'peer-' : '';
    const isSecure = (flags[`${prefix}cert-file`] ?? '') !== '' || flags[`${prefix}auto-tls`] === 'true';
    const number =
      port === 0 ? this.draw(`${member} ${kind} 0`) : port + 2 * this.placeOf(member) + (kind === 'peer' ? 1 : 0);
    if (number > PORT_MAX)
      throw new OptionError('port', (name) => `${name}: ${member} would need port ${number}; choose a lower one`);
    return `${isSecure ? 'https' : 'http'}://${isIP(host) === 6 ? `[${host}]` : host}:${number}`;
  }

  /** m4 has the fourth place, whenever it is named. */
  private placeOf(member: string): number {
    const {places} = this;
    const taken = new Set(places.values());
    let place = places.get(member);
    if (place !== undefined) return place;
    for (place = Number(/^m([1-9]\d?)$/.exec(member)?.[1] ?? 1) - 1; taken.has(place);) place++;
    places.set(member, place);
    return place;
  }

  private given(member: string, kind: ListenerName, url: string, at: number): string {
    const [, scheme, host, port] = TCP_URL.exec(url) ?? [];
    if (host === undefined) return url;
    if (!isLoopback(host) && this.options.host === undefined) {
      throw new OptionError(
        'host',
        (name) =>
          `--${LISTENER_FLAGS[kind]}: other machines could reach ${url}; use ${LOOPBACK}, or allow it with ${name}`,
        'the option host',
      );
    }
    return Number(port) === 0 ? `${scheme}${host}:${this.draw(`${member} ${kind} ${at}`)}` : url;
  }

  private draw(key: string): number {
    const port = this.drawn.get(key) ?? this.free.shift();
    if (port === undefined)
      throw new OptionError(
        'port',
        (name) => `a served cluster has at most ${FREE_COUNT} free ports; use ${name}`,
        'the option port',
      );
    this.drawn.set(key, port);
    return port;
  }

  /** Listens as these flags say, unless that is so already. From then on the gate opens and closes the ports. Throws InputError. */
  async open(member: string, flags: PlainFlags, kinds: readonly ListenerName[] = KINDS): Promise<void> {
    const urls = this.urlsOf(member, flags);
    const files = Object.entries(flags).filter(([name]) => isTlsFlag(name) || name === GATEWAY_FLAG);
    const limits = limitsOfFlags(flags);
    const setting = JSON.stringify([urls, files, limits]);
    const before = this.opened.get(member);
    if (before?.setting === setting) return void (await before.done);
    const paths = files.map(([name, text]) => [
      name,
      name.endsWith('-file') && text !== '' ? resolve(this.directory, text) : text,
    ]);
    const done = (async () => {
      for (const old of (await before?.done.catch(() => [])) ?? []) old.close();
      const made: Listening[] = [];
      try {
        for (const kind of kinds) {
          for (const url of urls[kind] ?? [])
            made.push(await this.front.listen(member, kind, url, tlsOfFlags(Object.fromEntries(paths), kind), limits));
        }
        return made;
      } catch (error) {
        for (const one of made) one.close();
        if (this.opened.get(member)?.setting === setting) this.opened.delete(member);
        throw error instanceof InputError ? new InputError(`${member}: ${error.message}`) : error;
      }
    })();
    this.opened.set(member, {setting, done});
    await done;
  }

  async close(): Promise<void> {
    this.front.close();
    // A port that is being opened would stay open.
    await Promise.allSettled([...this.opened.values()].map(({done}) => done));
    this.front.close();
    this.reserved.release();
  }
}

const isTlsFlag = (name: string): boolean =>
  /^(peer-)?(cert-file|key-file|ca-file|trusted-ca-file|client-cert-auth|client-cert-file|client-key-file|auto-tls)$/.test(
    name,
  ) ||
  /^(client-crl-file|peer-crl-file|(client|peer)-cert-allowed-(cn|hostname)|cipher-suites|tls-m(in|ax)-version|self-signed-cert-validity)$/.test(
    name,
  );

/** Flags that only the real ports read. No simulated member gets them. */
export const isOfPorts = (name: string): boolean =>
  isTlsFlag(name) ||
  name === 'grpc-keepalive-min-time' ||
  name === 'max-concurrent-streams' ||
  name === LISTENER_FLAGS.client ||
  name === LISTENER_FLAGS.peer ||
  name === 'initial-advertise-peer-urls';
