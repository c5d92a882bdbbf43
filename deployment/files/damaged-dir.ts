// deployment/files/damaged-dir.ts: what etcd will do on a damaged data directory. A simulated member starts on it and logs etcd's own last message, which
// users can search for. `upgrade`, `data-dir import` and `data-dir inspect` say the same.
import {lastWordsIn, reasonIn} from '../../cluster/engines/binary/last-words.ts';
import type {LoggedLine} from '../../cluster/engines/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {MemberEnd} from '../../cluster/port.ts';
import type {VirtualEngine} from '../../history/engine.ts';
import {pathBelow} from '../../server-core/datadir/inspect.ts';
import type {Damage} from '../../server-core/datadir/wal-dump.ts';
import {REMOVED_FROM_CLUSTER} from '../../server-core/server/log-lines.ts';
import type {NamedFiles} from './data-dir-files.ts';
import {formatLogLine} from './log-format.ts';

/** What one release does on a directory. */
export interface DamagedStart {
  readonly release: string;
  /** Its last message, if it exits. */
  readonly exit: string | undefined;
  readonly acceptsWrites: boolean;
}

/** A directory that no copy of a healthy member has. */
export class DamagedDir extends Error {
  override readonly name = 'DamagedDir';
  readonly path: string;
  readonly starts: readonly DamagedStart[];
  readonly damages: readonly Damage[];

  constructor(path: string, starts: readonly DamagedStart[], damages: readonly Damage[]) {
    super(`${path}: ${starts.map(startText).join('; ')}`);
    this.path = path;
    this.starts = starts;
    this.damages = damages;
  }
}

/** `etcd 3.6.14 will exit with "walpb: crc mismatch"`. */
function startText({release, exit, acceptsWrites}: DamagedStart): string {
  if (exit !== undefined) return `etcd ${release} will exit with "${exit}"`;
  return `etcd ${release} will ${acceptsWrites ? 'start' : 'start, but accept no writes'}`;
}

/** False: etcd repairs the directory when it starts. */
export const isBroken = ({starts}: DamagedDir): boolean => starts.some(({acceptsWrites}) => !acceptsWrites);

/** What to print: a line for each release, the damage, and what to do. */
export function damagedLines(dir: DamagedDir): string[] {
  const {path, starts, damages} = dir;
  return [
    ...starts.map((start) => `${path}: ${startText(start)}`),
    ...damages.map(damageText),
    isBroken(dir)
      ? 'Copy the directories of all members before you change any: this one may have the only copy of some writes. Then give them and your backups to `etcdsim recover`, which tries the recoveries on copies.'
      : 'Copy the directory. Then start the member once, stop it, and try again.',
  ];
}

export const damageText = ({file, offset, reason}: Damage): string => `${file}: offset ${offset}: ${reason}`;

/** At this virtual time every member has read its files. */
const START_US_MAX = 20_000_000;

/** Starts a member of each release on a copy of the files. */
export const startsOn = (dir: NamedFiles, releases: readonly string[]): DamagedStart[] =>
  releases.map((release) => startOn(dir, release));

/** `engine`: a binary of that release. Default: the model. */
export function startOn({files, root}: NamedFiles, release: string, engine?: VirtualEngine): DamagedStart {
  const log: LoggedLine[] = [];
  const port = new SimulatedCluster({seed: 1, engine, isObserved: false, log: (line) => void log.push(line)});
  const name = 'm1';
  let end: MemberEnd | undefined;
  port.onMemberEnd((_, how) => {
    end = how;
  });
  for (const [path, bytes] of files) {
    const place = pathBelow(path, root);
    port.files.write(name, place.startsWith('member/') ? place : `member/${place}`, bytes);
  }
  try {
    port.start(name, {
      release,
      flags: {},
      initialCluster: [{name, peerUrl: port.urls(name).peerUrl}],
      initialClusterState: 'new',
      forceNewCluster: false,
    });
    port.runUntil(() => end !== undefined || port.stateOf(name).kind === 'serving', START_US_MAX);
    if (end !== undefined) {
      const exit = end.how === 'stop' ? REMOVED_FROM_CLUSTER : engine === undefined ? exitReason(log) : end.message;
      return {release, exit, acceptsWrites: false};
    }
    // New entries with indexes that the database has already applied are skipped, and their clients get no answer.
    const server = port.inside?.server(name);
    return {
      release,
      exit: undefined,
      acceptsWrites: (server?.consistentIndex.index ?? 0) <= (server?.raft.node.lastIndex ?? 0),
    };
  } finally {
    port.close();
  }
}

/** Why a member has exited, as its release writes it. */
export const exitReason = (log: readonly LoggedLine[]): string =>
  reasonIn(lastWordsIn(log.flatMap((line) => formatLogLine(line) ?? []).join('\n')));
