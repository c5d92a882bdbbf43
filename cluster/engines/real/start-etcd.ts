// cluster/engines/real/start-etcd.ts: the one way to start a real etcd in real time, for runs, tools and tests. The process gets
// none of the caller's settings for etcd or proxies, and it does not outlive this process.
import {type ChildProcess, spawn} from 'node:child_process';
import {closeSync, mkdtempSync, openSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {startWatchdog, type Watchdog} from '../binary/watchdog.ts';
import {childEnvironment} from './direct.ts';

export interface EtcdStart {
  readonly cwd?: string;
  /** Environment variables of etcd. */
  readonly variables?: NodeJS.ProcessEnv;
  /** The file that receives its output, or 'pipe' to read it from the child's `stderr`. Default: it is discarded. */
  readonly log?: {readonly path: string} | 'pipe';
  /** Default: one that lasts as long as this process. */
  readonly watchdog?: Watchdog;
}

let sharedWatchdog: Watchdog | undefined;

export function startEtcd(binary: string, args: readonly string[], start: EtcdStart = {}): ChildProcess {
  const {cwd, variables, log} = start;
  const file = typeof log === 'object' ? openSync(log.path, 'w') : undefined;
  const child = spawn(binary, args, {
    cwd,
    env: {...childEnvironment(), ...variables},
    stdio: ['ignore', file ?? 'ignore', log === 'pipe' ? log : (file ?? 'ignore')],
  });
  if (file !== undefined) closeSync(file);
  if (start.watchdog === undefined) sharedWatchdog ??= startWatchdog(mkdtempSync(join(tmpdir(), 'etcdsim-guard-')));
  (start.watchdog ?? sharedWatchdog)?.guard(child);
  return child;
}

/** A member that listens on the URLs that it advertises. */
export interface PlainMember {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
}

/** The command line of one of the initial members of a cluster, with its data directory in `folder`. */
export const plainFlags = (member: PlainMember, all: readonly PlainMember[], folder: string): string[] => [
  `--name=${member.name}`,
  `--data-dir=${join(folder, member.name)}`,
  `--listen-client-urls=${member.clientUrl}`,
  `--advertise-client-urls=${member.clientUrl}`,
  `--listen-peer-urls=${member.peerUrl}`,
  `--initial-advertise-peer-urls=${member.peerUrl}`,
  `--initial-cluster=${all.map(({name, peerUrl}) => `${name}=${peerUrl}`).join()}`,
];
