// sim/host-names.ts: the names on a virtual network, and the IP addresses that real programs see in their place. The
// network itself routes by name. A name gets its address when that is first needed.
import {hostOf} from '../base/address.ts';

const IPV4 = /^\d+\.\d+\.\d+\.\d+$/;

export const NAME_SERVER = {ip: '10.0.0.53', port: 53} as const;

export const isOwnAddress = (ip: string): boolean => ip === '0.0.0.0' || ip.startsWith('127.');

export class HostNames {
  /** The address that the connections of a host come from, if it is not that of its name. */
  readonly sources = new Map<string, string>();
  private readonly hosts: ReadonlyMap<string, unknown>;
  /** By 'host:port'. */
  private readonly aliases: ReadonlyMap<string, unknown>;
  private readonly ipByName = new Map<string, string>();
  private readonly nameByIp = new Map<string, string>();
  /** How many faults keep each name from resolving. */
  private readonly withheld = new Map<string, number>();

  constructor(hosts: ReadonlyMap<string, unknown>, aliases: ReadonlyMap<string, unknown>) {
    this.hosts = hosts;
    this.aliases = aliases;
  }

  resolves(name: string): boolean {
    if (this.isWithheld(name)) return false;
    return this.hosts.has(name) || [...this.aliases.keys()].some((address) => hostOf(address) === name);
  }

  /** What Go's resolver reports. */
  lookupError(name: string): string | undefined {
    if (this.resolves(name)) return undefined;
    return `lookup ${name} on ${NAME_SERVER.ip}:${NAME_SERVER.port}: no such host`;
  }

  isWithheld(name: string): boolean {
    return (this.withheld.get(name) ?? 0) > 0;
  }

  /** The name does not resolve until the fault is lifted. Connections that are open are not affected. */
  withhold(name: string): {lift(): void} {
    const count = (by: number): void => void this.withheld.set(name, (this.withheld.get(name) ?? 0) + by);
    count(1);
    let isLifted = false;
    return {
      lift: () => {
        if (!isLifted) count(-1);
        isLifted = true;
      },
    };
  }

  ipOf(name: string): string {
    if (IPV4.test(name)) return name;
    const known = this.ipByName.get(name);
    if (known !== undefined) return known;
    // RFC 2544 reserves 198.18.0.0/15 for tests, so no real cluster has these addresses.
    const number = this.ipByName.size + 1;
    const ip = `198.18.${number >> 8}.${number & 0xff}`;
    this.ipByName.set(name, ip);
    this.nameByIp.set(ip, name);
    return ip;
  }

  /** What a program on the host `from` reaches at this address, as 'host:port'. */
  addressAt(ip: string, port: number, from: string): string {
    if (ip === '127.0.0.1' && this.aliases.has(`localhost:${port}`)) return `localhost:${port}`;
    if (isOwnAddress(ip) && !this.aliases.has(`${ip}:${port}`)) return `${from}:${port}`;
    return `${this.nameByIp.get(ip) ?? ip}:${port}`;
  }
}
