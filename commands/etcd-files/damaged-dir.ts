// commands/etcd-files/damaged-dir.ts: what etcd will do on a damaged data directory. A simulated member starts on it and logs etcd's own last message, which
// users can search for. `upgrade`, `data-dir import` and `data-dir inspect` say the same.
import {lastWordsIn, reasonIn} from '../../cluster/binary/last-words.ts';
import type {LoggedLine} from '../../cluster/model/simulated-options.ts';
import {SimulatedCluster} from '../../cluster/simulated/simulated-cluster.ts';
import {pathBelow} from '../../server-core/datadir/inspect.ts';
import type {Damage} from '../../server-core/datadir/wal-dump.ts';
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
      ? 'Remove the member, and add it again with an empty directory. If no other member is left, restore a snapshot.'
      : 'Start the member once, stop it, and try again.',
  ];
}

export const damageText = ({file, offset, reason}: Damage): string => `${file}: offset ${offset}: ${reason}`;

/** At this virtual time every member has read its files. */
const START_US_MAX = 20_000_000;

/** Starts a member of each release on a copy of the files. */
export const startsOn = (dir: NamedFiles, releases: readonly string[]): DamagedStart[] =>
  releases.map((release) => startOn(dir, release));

function startOn({files, root}: NamedFiles, release: string): DamagedStart {
  const log: LoggedLine[] = [];
  const port = new SimulatedCluster({seed: 1, log: (line) => void log.push(line)});
  const name = 'm1';
  let hasEnded = false;
  port.onMemberEnd(() => {
    hasEnded = true;
  });
  for (const [path, bytes] of files) {
    const place = pathBelow(path, root);
    port.files.write(name, place.startsWith('member/') ? place : `member/${place}`, bytes);
  }
  port.start(name, {
    release,
    flags: {},
    initialCluster: [{name, peerUrl: port.urls(name).peerUrl}],
    initialClusterState: 'new',
    forceNewCluster: false,
  });
  port.runUntil(() => hasEnded || port.stateOf(name).kind === 'serving', START_US_MAX);
  if (!hasEnded) {
    // New entries with indexes that the database has already applied are skipped, and their clients get no answer.
    const {consistentIndex, raft} = port.server(name);
    return {release, exit: undefined, acceptsWrites: consistentIndex.index <= raft.node.lastIndex};
  }
  return {release, exit: exitReason(log), acceptsWrites: false};
}

/** Why a member has exited, as its release writes it. */
export const exitReason = (log: readonly LoggedLine[]): string =>
  reasonIn(lastWordsIn(log.flatMap((line) => formatLogLine(line) ?? []).join('\n')));
