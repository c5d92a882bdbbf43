// sim/linux/descriptors/netlink.ts: the lists of interfaces and of their addresses, which programs ask the kernel for. A machine has
// `lo` and `eth0`, and no route to anywhere else. rtnetlink(7).

import {AF, E, int32s} from '../calls/abi.ts';
import {Descriptor, POLL} from './descriptor.ts';

const MESSAGE = {DONE: 3, NEW_LINK: 16, GET_LINK: 18, NEW_ADDRESS: 20, GET_ADDRESS: 22, GET_ROUTE: 26} as const;
const HEADER_BYTES = 16;
const MULTIPART = 2;
const DUMP = 0x300;
const LINK_ATTRIBUTE = {ADDRESS: 1, NAME: 3, MTU: 4} as const;
const ADDRESS_ATTRIBUTE = {ADDRESS: 1, LOCAL: 2} as const;

interface Interface {
  readonly name: string;
  /** ARPHRD_…, and IFF_…: both are up and running. */
  readonly type: number;
  readonly flags: number;
  readonly mtu: number;
  readonly hardware: Uint8Array;
  readonly ip: Uint8Array;
  readonly prefixLength: number;
}

function interfacesOf(ownIp: string): Interface[] {
  const ip = Uint8Array.from(ownIp.split('.').map(Number));
  return [
    {
      name: 'lo',
      type: 772,
      flags: 0x49,
      mtu: 65_536,
      hardware: new Uint8Array(6),
      ip: Uint8Array.of(127, 0, 0, 1),
      prefixLength: 8,
    },
    {name: 'eth0', type: 1, flags: 0x1043, mtu: 1_500, hardware: Uint8Array.of(2, 0, ...ip), ip, prefixLength: 15},
  ];
}

function attribute(type: number, value: Uint8Array): Buffer {
  const length = 4 + value.length;
  return Buffer.concat([int32s(length | (type << 16)), value], (length + 3) & ~3);
}

const linkOf = ({name, type, flags, mtu, hardware}: Interface, index: number): Buffer =>
  Buffer.concat([
    int32s(type << 16, index + 1, flags, 0),
    attribute(LINK_ATTRIBUTE.NAME, Buffer.from(`${name}\0`)),
    attribute(LINK_ATTRIBUTE.MTU, int32s(mtu)),
    attribute(LINK_ATTRIBUTE.ADDRESS, hardware),
  ]);

const addressOf = ({ip, prefixLength}: Interface, index: number): Buffer =>
  Buffer.concat([
    int32s(AF.INET | (prefixLength << 8), index + 1),
    attribute(ADDRESS_ATTRIBUTE.ADDRESS, ip),
    attribute(ADDRESS_ATTRIBUTE.LOCAL, ip),
  ]);

export class NetlinkSocket extends Descriptor {
  readonly portId: number;
  private readonly interfaces: readonly Interface[];
  private readonly responses: Buffer[] = [];

  constructor(ownIp: string, portId: number) {
    super();
    this.interfaces = interfacesOf(ownIp);
    this.portId = portId;
  }

  /** False: it is no request for one of the lists. */
  ask(request: Buffer): boolean {
    if (request.length <= HEADER_BYTES || (request.readUInt16LE(6) & DUMP) !== DUMP) return false;
    const {interfaces, portId} = this;
    const [type, sequence, family] = [request.readUInt16LE(4), request.readInt32LE(8), request[HEADER_BYTES]];
    const message = (kind: number, body: Buffer): Buffer =>
      Buffer.concat([int32s(HEADER_BYTES + body.length, kind | (MULTIPART << 16), sequence, portId), body]);
    const lists: Readonly<Record<number, Buffer[]>> = {
      [MESSAGE.GET_LINK]: interfaces.map((one, index) => message(MESSAGE.NEW_LINK, linkOf(one, index))),
      [MESSAGE.GET_ADDRESS]:
        family === AF.INET6 ? [] : interfaces.map((one, index) => message(MESSAGE.NEW_ADDRESS, addressOf(one, index))),
      [MESSAGE.GET_ROUTE]: [],
    };
    const list = lists[type];
    if (list === undefined) return false;
    this.responses.push(Buffer.concat([...list, message(MESSAGE.DONE, int32s(0))]));
    this.notify();
    return true;
  }

  receive(isPeek: boolean): Uint8Array | number {
    return (isPeek ? this.responses[0] : this.responses.shift()) ?? E.AGAIN;
  }

  override readiness(): number {
    return POLL.OUT | (this.responses.length > 0 ? POLL.IN : 0);
  }
}
