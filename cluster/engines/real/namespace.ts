// cluster/engines/real/namespace.ts: a network namespace without a way out, in which the addresses and names of other machines are local.
// It also has its own process ids, so everything in it ends with its first process, and its own mounts, for /etc/hosts.
import {execFileSync, spawnSync} from 'node:child_process';
import {existsSync, readFileSync, readlinkSync, writeFileSync} from 'node:fs';
import {isIP} from 'node:net';
import {join} from 'node:path';
import {childEnvironment} from './direct.ts';

/** Why there is no such namespace. */
export class NotIsolated extends Error {}

/** The namespaces of a process, as the kernel names them. */
export interface Namespaces {
  readonly net: string;
  readonly mnt: string;
}

const UNSHARE = ['--net', '--mount', '--pid', '--fork', '--kill-child'];
/** Root needs no user namespace, and could not read the files of other users in one. */
const WAYS = [UNSHARE, ['--user', '--map-root-user', ...UNSHARE]];
/** The kernel puts these into every namespace when their module is loaded. They can only send through another interface. */
const FALLBACK_TUNNEL = /^(?:tunl|sit|gre|gretap|erspan|ip_vti|ip6_vti|ip6tnl|ip6gre)0$/;

export const ownNamespaces = (): Namespaces => ({
  net: readlinkSync('/proc/self/ns/net'),
  mnt: readlinkSync('/proc/self/ns/mnt'),
});

/** The arguments of `unshare` that work here, before the command. Throws NotIsolated. */
export function unshareArguments(): readonly string[] {
  if (process.platform !== 'linux') throw new NotIsolated('only Linux has them');
  let reason = '';
  for (const way of WAYS) {
    const {status, error, stderr} = spawnSync('unshare', [...way, process.execPath, '--version'], {encoding: 'utf8'});
    if (status === 0) return way;
    reason = error === undefined ? (stderr.trim().split('\n')[0] ?? '') : 'the program unshare is not on the PATH';
  }
  throw new NotIsolated(reason);
}

/** What a process can see of its network. */
export interface NetworkView extends Namespaces {
  /** The text of /proc/net/dev. */
  readonly devices: string;
}

/** Throws NotIsolated unless the view is that of new namespaces, which have no interface but loopback. */
export function requireIsolated(outer: Namespaces, {net, mnt, devices}: NetworkView): void {
  if (net === outer.net || mnt === outer.mnt) throw new NotIsolated('unshare has not made a new namespace');
  const names = [...devices.matchAll(/^\s*([^\s:|]+):/gm)].map(([, name = '']) => name);
  const other = names.find((name) => name !== 'lo' && !FALLBACK_TUNNEL.test(name));
  if (other !== undefined) throw new NotIsolated(`the new namespace has the interface ${other}`);
  if (!names.includes('lo')) throw new NotIsolated('the interfaces of the new namespace cannot be read');
}

/**
 * Called inside. Verifies the namespace before it changes anything, then makes the hosts local. Returns the address of each. Throws NotIsolated.
 */
export function occupy(outer: Namespaces, hosts: readonly string[], folder: string): ReadonlyMap<string, string> {
  requireIsolated(outer, {...ownNamespaces(), devices: readFileSync('/proc/self/net/dev', 'utf8')});
  run('ip', 'link', 'set', 'lo', 'up');
  const addresses = new Map(hosts.filter((host) => isIP(host)).map((host) => [host, host]));
  for (const address of addresses.keys()) {
    if (/^(?:127\.|::1$|0\.0\.0\.0$|::$)/.test(address)) continue;
    run('ip', 'address', 'add', address, 'dev', 'lo', ...(isIP(address) === 6 ? ['nodad'] : []));
  }
  const names = [...new Set(hosts)].filter((host) => !isIP(host));
  let last = 0;
  for (const name of names) {
    do last++;
    while (addresses.has(`127.0.53.${last}`));
    addresses.set(name, name === 'localhost' ? '127.0.0.1' : `127.0.53.${last}`);
  }
  const lines = names.map((name) => `${addresses.get(name)} ${name}\n`);
  if (names.length > 0) replaceFile('/etc/hosts', `${lines.join('')}127.0.0.1 localhost\n`, folder);
  // Other sources of names are services of the machine, which are reached through files.
  if (names.length > 0 && existsSync('/etc/nsswitch.conf')) replaceFile('/etc/nsswitch.conf', 'hosts: files\n', folder);
  return addresses;
}

/** Only for this mount namespace: unshare makes all mounts private. */
function replaceFile(path: string, text: string, folder: string): void {
  const own = join(folder, path.replaceAll('/', '-'));
  writeFileSync(own, text);
  run('mount', '--no-mtab', '--bind', own, path);
}

function run(program: string, ...args: string[]): void {
  // The PATH of a user often lacks the folder of `ip`.
  const env = {...childEnvironment(), PATH: `${process.env['PATH']}:/usr/sbin:/sbin`};
  try {
    execFileSync(program, args, {env, encoding: 'utf8', stdio: ['ignore', 'ignore', 'pipe']});
  } catch (error) {
    const {code, stderr = ''} = error as {code?: string; stderr?: string};
    const reason = code === 'ENOENT' ? 'the program is not installed' : stderr.trim().split('\n')[0];
    throw new NotIsolated(`${program} ${args.join(' ')}: ${reason}`);
  }
}
