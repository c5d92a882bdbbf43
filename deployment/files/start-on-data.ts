// deployment/files/start-on-data.ts: starts simulated members on imported data, and reads their state, so that it can be compared with the real ones. Each
// member runs on its own machine with the addresses of its peer URLs, so several may share a host.
import {join} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {ImportedDir} from '../../server-core/datadir/import-dir.ts';
import type {DbReport} from '../../server-core/datadir/inspect.ts';
import {inspectFiles} from '../../server-core/datadir/inspect.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {DATA_DIR, memberFiles, stepsWith, writeDataFiles} from './data-dir-files.ts';
import {addressesOf} from './import-data.ts';

/** If there is no leader or not everything is applied after this virtual time, it will not happen any more. */
const START_US_MAX = 60_000_000;
const LOOK_EVERY_US = 50_000;
/** At this time the batches of the backend are committed. */
const SETTLE_US = 2_000_000;

interface Started {
  /** The member's name on the port: several may have published the same name. */
  readonly id: string;
  readonly name: string;
}

/** The state of one member. */
export interface Served {
  readonly member: string;
  readonly revision: number;
  readonly compactRevision: number;
  readonly hashKv: number;
  readonly keyCount: number;
  readonly appliedIndex: number;
  readonly db: DbReport | undefined;
}

/** The state of each member, or why each does not serve. */
export type StartResult =
  | {readonly served: readonly Served[]}
  | {readonly failed: readonly {readonly member: string; readonly reason: string}[]};

/** `out`: the folder for the resulting disks, as real data directories. Throws InputError if the directories are no quorum. */
export function startOnData(
  dirs: readonly ImportedDir[],
  {release, seed, out}: {readonly release: string; readonly seed: number; readonly out?: string | undefined},
): StartResult {
  const port = new SimulatedCluster({seed, addresses: new Map(dirs.map(({self}) => [self.id, addressesOf(self)]))});
  const failures = new Map<string, string>();
  port.onMemberEnd((id, {how, message}) => failures.set(id, `${how}: ${message}`));
  const started = dirs.map((dir) => start(port, dir, dirs, release));
  if (!runUntilServed(port, started, failures)) {
    const reasonOf = (id: string) => failures.get(id) ?? 'no leader, or not everything applied';
    return {failed: started.map(({id, name}) => ({member: name, reason: reasonOf(id)}))};
  }
  const served = started.map((member) => servedBy(port, member));
  if (out !== undefined) writeAll(out, port, started);
  return {served};
}

/** Copies a member's files to a machine of its own and starts it there. */
function start(port: SimulatedCluster, dir: ImportedDir, all: readonly ImportedDir[], release: string): Started {
  const {self, members} = dir;
  const missing = members.filter(({id}) => !all.some((other) => other.self.id === id));
  if (missing.length * 2 >= members.length) {
    const names = missing.map(({name, id}) => name || id).join(', ');
    throw new InputError(
      `${self.name}: its cluster has ${members.length} members; without ${names} there is no quorum. ` +
        'Give the directories of the other members too. To look at this one alone, use `etcdsim data-dir inspect`; if the others are lost, use `etcdsim recover`',
    );
  }
  const {id} = self;
  const name = self.name || id;
  for (const [path, bytes] of dir.files) port.files.write(id, path.slice(DATA_DIR.length + 1), bytes);
  port.start(id, {
    release,
    flags: {name},
    initialCluster: [{name, peerUrl: port.urls(id).peerUrl}],
    initialClusterState: 'new',
    forceNewCluster: false,
  });
  return {id, name};
}

function runUntilServed(
  port: SimulatedCluster,
  started: readonly Started[],
  failures: ReadonlyMap<string, string>,
): boolean {
  const {sim} = port;
  const ids = started.map(({id}) => id);
  while (sim.nowUs < START_US_MAX) {
    sim.runUntil(sim.nowUs + LOOK_EVERY_US);
    if (failures.size > 0) return false;
    if (port.leader() === undefined || !port.isCaughtUp(ids)) continue;
    sim.runUntil(sim.nowUs + SETTLE_US);
    return failures.size === 0;
  }
  return false;
}

function servedBy(port: SimulatedCluster, {id, name: member}: Started): Served {
  const files = memberFiles(port.machines.machine(id), DATA_DIR);
  const server = port.server(id);
  const {store} = server.applier;
  const hash = store.hashKv(0);
  const answer = store.range(rangeRequest('\0', {rangeEnd: '\0', countOnly: true}));
  return {
    member,
    revision: store.currentRevision,
    compactRevision: store.compactRevision,
    hashKv: 'hash' in hash ? hash.hash : 0,
    keyCount: 'count' in answer ? answer.count : 0,
    appliedIndex: server.appliedIndex,
    db: inspectFiles(files, 'data-dir', '', stepsWith(member, files)).db,
  };
}

/** One folder, or one subfolder for each member, as `kill -9` leaves them. */
function writeAll(folder: string, port: SimulatedCluster, started: readonly Started[]): void {
  for (const member of started) {
    port.signal(member.id, 'SIGKILL');
    const target = started.length === 1 ? folder : join(folder, folderOf(member, started));
    writeDataFiles(target, memberFiles(port.machines.machine(member.id), DATA_DIR));
  }
}

/** By name, unless the name is no valid folder name or another member has it too: then by id. */
function folderOf({id, name}: Started, started: readonly Started[]): string {
  const isAlone = started.every((other) => other.id === id || other.name !== name);
  return isAlone && /^[\w-][\w.-]*$/.test(name) ? name : id;
}
