// sim/linux/descriptors/name-server.ts: DNS for real programs. It is the only thing that a UDP socket can reach, and it answers at
// once, from the names of the virtual network. It has only A records. RFC 1035.
import {type HostNames, NAME_SERVER} from '../../host-names.ts';
import {E} from '../calls/abi.ts';
import {Descriptor, POLL, type ReadResult} from './descriptor.ts';
import type {SocketAddress} from './socket.ts';

/** What Go's resolver reads. */
export const RESOLVER_FILES: Readonly<Record<string, string>> = {
  '/etc/resolv.conf': `nameserver ${NAME_SERVER.ip}\n`,
  '/etc/nsswitch.conf': 'hosts: files dns\n',
  '/etc/hosts': '127.0.0.1 localhost\n',
};

const HEADER_BYTES = 12;
const TYPE_A = 1;
/** A response with authority, from a server that offers recursion. */
const FLAGS = {found: [0x85, 0x80], noSuchName: [0x85, 0x83]} as const;
/** A pointer to the name in the question, type A, class IN, 30 seconds to live, and the length of an address. */
const RECORD_HEAD = [0xc0, HEADER_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 30, 0, 4] as const;

export class UdpSocket extends Descriptor {
  readonly local: SocketAddress;
  remote: SocketAddress | undefined;
  private readonly names: HostNames;
  private readonly unknown: ((what: string) => void) | undefined;
  private readonly responses: Uint8Array[] = [];

  /** `unknown`: is told each name that does not exist. */
  constructor(names: HostNames, host: string, unknown?: (what: string) => void) {
    super();
    this.unknown = unknown;
    this.names = names;
    this.local = {ip: names.ipOf(host), port: 32_768};
  }

  connect(to: SocketAddress): number {
    if (to.ip !== NAME_SERVER.ip || to.port !== NAME_SERVER.port) return E.NETUNREACH;
    this.remote = to;
    return 0;
  }

  override write(query: Uint8Array): number {
    const labels: string[] = [];
    let at = HEADER_BYTES;
    for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
      labels.push(String.fromCharCode(...query.subarray(at + 1, at + 1 + length)));
      at += length + 1;
    }
    const name = labels.join('.');
    const exists = this.names.resolves(name);
    if (!exists) this.unknown?.(`host ${name}`);
    const isAnswered = exists && query[at + 1] === 0 && query[at + 2] === TYPE_A;
    const record = isAnswered ? [...RECORD_HEAD, ...this.names.ipOf(name).split('.').map(Number)] : [];
    const counts = [0, 1, 0, isAnswered ? 1 : 0, 0, 0, 0, 0];
    const header = [...query.subarray(0, 2), ...(exists ? FLAGS.found : FLAGS.noSuchName), ...counts];
    this.responses.push(Uint8Array.from([...header, ...query.subarray(HEADER_BYTES, at + 5), ...record]));
    this.notify();
    return query.length;
  }

  override read(bytesMax: number): ReadResult {
    return this.responses.shift()?.subarray(0, bytesMax) ?? E.AGAIN;
  }

  override readiness(): number {
    return POLL.OUT | (this.responses.length > 0 ? POLL.IN : 0);
  }
}
