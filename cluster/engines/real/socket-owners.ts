// cluster/engines/real/socket-owners.ts: which process opened a connection on loopback. Members use the same URL of a peer, and many of their requests
// (/version, /members, /leases, hashes) have no header with the sender, so only the kernel can answer: /proc/PID/fd has the inodes of a process's
// sockets, and /proc/net/tcp has the addresses of each inode. Reading the latter takes milliseconds on machines with much memory.
import {readdirSync, readFileSync, readlinkSync} from 'node:fs';

/** Only Linux has these files. */
export const canFindOwners = process.platform === 'linux';

/** Local port, remote address and inode of a line; the inode is 0 if the process has closed the socket. */
const SOCKET = /:([0-9A-F]{4}) ([0-9A-F]{8}:[0-9A-F]{4}) (?:\S+ +){6}([1-9]\d*) /g;

/** The owner of the socket that is connected from one port to another: a name, or that no named process has it, or that it was closed. */
export type FindOwner = (localPort: number, remotePort: number) => string | 'other' | 'closed';

/** Takes a look now at all sockets that are connected to this IPv4 address. `pids`: processes by name. */
export function socketOwners(pids: ReadonlyMap<string, number>, remoteHost: string): FindOwner {
  // In this order: a socket that the second list still has was open while the first was made.
  const owners = new Map<string, string>();
  for (const [name, pid] of pids) {
    for (const inode of socketsOf(pid)) owners.set(inode, name);
  }
  const inodes = new Map<string, string>();
  for (const [, local = '', remote = '', inode = ''] of readFileSync('/proc/net/tcp', 'latin1').matchAll(SOCKET)) {
    inodes.set(`${local} ${remote}`, inode);
  }
  const host = hexOf(remoteHost);
  return (localPort, remotePort) => {
    const inode = inodes.get(`${hex(localPort, 4)} ${host}:${hex(remotePort, 4)}`);
    return inode === undefined ? 'closed' : (owners.get(inode) ?? 'other');
  };
}

const hex = (value: number, length: number): string => value.toString(16).toUpperCase().padStart(length, '0');

/** The kernel prints the four bytes of an address as one number of this machine's byte order. */
const hexOf = (host: string): string =>
  hex(new Uint32Array(Uint8Array.from(host.split('.'), Number).buffer)[0] ?? 0, 8);

function socketsOf(pid: number): string[] {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).flatMap((name) => /^socket:\[(\d+)\]$/.exec(linkOf(`${folder}/${name}`))?.[1] ?? []);
  } catch {
    return []; // the process has ended
  }
}

function linkOf(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return ''; // closed in the meantime
  }
}
