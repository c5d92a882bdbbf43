// cli/data-dir-import.ts: `etcdsim data-dir import <dir|snapshot.db> …`: starts simulated members on data of a real
// etcd. A snapshot file (or a plain database) is restored for m1…mN of a new cluster. Data directories belong to the
// members of one cluster. Each member runs on its own machine with the addresses of its peer URLs, so several may share
// a host. Then the state of the members is printed, so that it can be compared with the real ones: revision, hashKV,
// keys, leases, members, auth.

import {join} from 'node:path';
import {must} from '../base/assert.ts';
import {InputError} from '../base/input-error.ts';
import type {MemberAddresses} from '../cluster/simulated/simulated-cluster.ts';
import {SimulatedCluster} from '../cluster/simulated/simulated-cluster.ts';
import {DamagedDir, damagedLines, startsOn} from '../etcd-files/damaged-dir.ts';
import type {NamedFiles} from '../etcd-files/data-dir-files.ts';
import {memberFiles, readDataFiles, requireEmpty, stepsWith, writeDataFiles} from '../etcd-files/data-dir-files.ts';
import {KIND_TEXT, NO_FILES, notDataDir} from '../etcd-files/data-dir-place.ts';
import {BackendError} from '../server-core/backend/backend-error.ts';
import type {ImportedDir} from '../server-core/datadir/import-dir.ts';
import {ImportError, importDataDir} from '../server-core/datadir/import-dir.ts';
import type {DbReport, Survey} from '../server-core/datadir/inspect.ts';
import {inspectFiles, kindOf, surveyFiles} from '../server-core/datadir/inspect.ts';
import {purged} from '../server-core/datadir/purged.ts';
import {rangeRequest} from '../server-core/etcdserverpb/types.ts';
import {EXIT_INPUT, EXIT_OK, EXIT_VIOLATION} from './exit-code.ts';
import {parseCount, parseRelease, parseSeed} from './values.ts';

export interface ImportArguments {
  readonly release?: string;
  /** Of the new cluster for a snapshot, like the token; data directories contain their own. */
  readonly members?: string;
  readonly token?: string;
  readonly seed: string;
  readonly skipHashCheck?: boolean;
  readonly json?: boolean;
  /** Write the resulting disks of the members as real data directories. */
  readonly out?: string;
}

const DATA_DIR = '/etcd';
const DEFAULT_TOKEN = 'etcd-cluster';
/** If there is no leader or not everything is applied after this virtual time, it will not happen any more. */
const START_US_MAX = 60_000_000;
const LOOK_EVERY_US = 50_000;
/** At this time the batches of the backend are committed. */
const SETTLE_US = 2_000_000;
/** The default release of each minor: the newest one that was compared with a real server. */
export const PLAYED: Readonly<Record<string, string>> = {
  '3.3': '3.3.25',
  '3.4': '3.4.23',
  '3.5': '3.5.16',
  '3.6': '3.6.0',
  '3.7': '3.7.0',
};

/** The directory of one member, and its path. */
export interface Source {
  readonly path: string;
  readonly dir: ImportedDir;
}

interface Started {
  /** The member's name on the port: several may have published the same name. */
  readonly id: string;
  readonly name: string;
}

/** The state of one member. */
interface Served {
  readonly member: string;
  readonly revision: number;
  readonly compactRevision: number;
  readonly hashKv: number;
  readonly keyCount: number;
  readonly appliedIndex: number;
  readonly db: DbReport | undefined;
}

/** Starts the members and prints their state, or what etcd will do on a damaged directory. Returns the exit code. */
export function dataDirImportCommand(paths: readonly string[], given: ImportArguments): number {
  try {
    return importAndStart(paths, given);
  } catch (error) {
    if (!(error instanceof DamagedDir)) throw error;
    for (const line of damagedLines(error)) console.error(line);
    return EXIT_VIOLATION;
  }
}

function importAndStart(paths: readonly string[], given: ImportArguments): number {
  const seed = parseSeed(given.seed);
  if (given.out !== undefined) requireEmpty(given.out);
  const {sources, release} = importAll(paths, given);
  requireOneCluster(sources);
  const dirs = sources.map(({dir}) => dir);
  const port = new SimulatedCluster({seed, addresses: new Map(dirs.map(({self}) => [self.id, addressesOf(self)]))});
  const failures = new Map<string, string>();
  port.onMemberEnd((id, {how, message}) => failures.set(id, `${how}: ${message}`));
  const started = dirs.map((dir) => start(port, dir, dirs, release));
  if (!runUntilServed(port, started, failures)) {
    for (const {id, name} of started)
      console.error(`etcdsim: ${name}: ${failures.get(id) ?? 'no leader, or not everything applied'}`);
    return EXIT_INPUT;
  }
  const served = started.map((member) => servedBy(port, member));
  if (given.out !== undefined) writeAll(given.out, port, started);
  if (given.json === true) console.log(JSON.stringify({release, members: served}));
  else for (const one of served) print(release, one);
  return EXIT_OK;
}

/** Reads and checks the files. Throws InputError, and DamagedDir with what this release and the `next` ones will do. */
export function importAll(
  paths: readonly string[],
  given: Omit<ImportArguments, 'seed'>,
  next: readonly string[] = [],
): {sources: Source[]; release: string} {
  const named = paths.map((path) => {
    const {root, files} = readDataFiles(path);
    stepsWith(path, files);
    return {path, root, files: purged(files)};
  });
  const [first] = named;
  if (first === undefined) throw new InputError('nothing to import');
  for (const {path, root, files} of named) {
    const kind = kindOf(files, root);
    if (kind === undefined) throw notDataDir(path, NO_FILES);
    if (kind === 'wal' || kind === 'snap')
      throw notDataDir(path, `${KIND_TEXT[kind]}, without the database of the member`);
  }
  const snapshot = named.find(isDatabase);
  if (snapshot !== undefined && named.length > 1)
    throw new InputError(`${snapshot.path}: a snapshot file is imported alone`);
  if (snapshot === undefined) refuseRestoreOptions(given);
  const memberCount = parseCount(given.members ?? '1', '--members', 1, 7);
  const names = Array.from({length: memberCount}, (_, i) => `m${i + 1}`);
  const release = given.release === undefined ? releaseFor(first.path, first, next) : parseRelease(given.release);
  const base = {
    release,
    dataDir: DATA_DIR,
    clusterToken: given.token ?? DEFAULT_TOKEN,
    initialCluster: names.map((name) => ({name, peerUrls: [`http://${name}:2380`]})),
    skipHashCheck: given.skipHashCheck === true,
  };
  const take = (source: NamedFiles & {path: string}, name: string): Source => {
    const {path, root, files} = source;
    return {path, dir: imported(source, [release, ...next], () => importDataDir(files, root, {...base, name}))};
  };
  const sources = snapshot === undefined ? named.map((one) => take(one, '')) : names.map((name) => take(first, name));
  return {sources, release};
}

function isDatabase({root, files}: NamedFiles): boolean {
  const kind = kindOf(files, root);
  return kind === 'snapshot' || kind === 'db';
}

/** Options that have no effect for a data directory. */
function refuseRestoreOptions({members, token, skipHashCheck}: Omit<ImportArguments, 'seed'>): void {
  const named = [
    members === undefined ? '' : '--members',
    token === undefined ? '' : '--token',
    skipHashCheck === true ? '--skip-hash-check' : '',
  ];
  const option = named.find((one) => one !== '');
  if (option !== undefined)
    throw new InputError(`${option} is only for a snapshot file; a data directory belongs to an existing cluster`);
}

/** Checks that each directory belongs to another member, and all to one cluster. */
export function requireOneCluster(sources: readonly Source[]): void {
  const [first] = sources;
  const pathOf = new Map<string, string>();
  for (const {path, dir} of sources) {
    const {id, name} = dir.self;
    const other = pathOf.get(id);
    if (other !== undefined)
      throw new InputError(`${other} and ${path}: both directories belong to member ${name || id}`);
    pathOf.set(id, path);
    if (first !== undefined && dir.clusterId !== first.dir.clusterId) {
      const {clusterId} = first.dir;
      throw new InputError(`${path}: belongs to cluster ${dir.clusterId}, but ${first.path} to cluster ${clusterId}`);
    }
  }
}

/** From the cluster version. Throws InputError, and DamagedDir if the version cannot be read. */
function releaseFor(path: string, source: NamedFiles, next: readonly string[]): string {
  const {root, files} = source;
  const kind = must(kindOf(files, root), 'the kind was examined before');
  const release = releaseOfDir(surveyFiles(new Map([...files].filter(([file]) => !file.endsWith('.wal'))), kind, root));
  if (release !== undefined) return release;
  const {db, damages} = surveyFiles(files, kind, root);
  const [first] = damages;
  if (first !== undefined && kind === 'data-dir')
    throw new DamagedDir(path, startsOn(source, next.length === 0 ? Object.values(PLAYED) : next), damages);
  if (db === undefined && first !== undefined)
    throw new InputError(`${first.file}: offset ${first.offset}: ${first.reason}`);
  throw new InputError(`${path}: its cluster version is ${db?.content.clusterVersion || 'unknown'}; pass --release`);
}

/** The default release of the cluster version, which the database has, and up to 3.6 also each snapshot. */
export function releaseOfDir({db, snapshots}: Survey): string | undefined {
  const data = snapshots.at(-1)?.snapshot.data ?? new Uint8Array(0);
  const saved = /"Path":"\/0\/version",[^{}]*"Value":"([\d.]+)"/.exec(new TextDecoder().decode(data))?.[1];
  const version = db?.content.clusterVersion || saved || '';
  return PLAYED[version.split('.').slice(0, 2).join('.')];
}

function imported<T>(source: NamedFiles & {path: string}, releases: readonly string[], act: () => T): T {
  const {path} = source;
  try {
    return act();
  } catch (error) {
    if (error instanceof ImportError && error.damages.length > 0 && !isDatabase(source))
      throw new DamagedDir(path, startsOn(source, releases), error.damages);
    if (error instanceof ImportError) throw new InputError(`${path}: ${error.message}`);
    if (error instanceof BackendError)
      throw new InputError(`${error.file}: offset ${error.offset ?? 0}: ${error.reason}`);
    throw error;
  }
}

/** The URLs that a member had; its first peer's host with etcd's default port if it has published no client URL. */
export function addressesOf({id, peerUrls, clientUrls}: ImportedDir['self']): MemberAddresses {
  const [peerUrl] = peerUrls;
  if (peerUrl === undefined) throw new InputError(`${id}: its peer URLs are unknown`);
  return {peerUrls, clientUrls: clientUrls.length > 0 ? clientUrls : [`http://${new URL(peerUrl).hostname}:2379`]};
}

/** Copies a member's files to a machine of its own and starts it there. */
function start(port: SimulatedCluster, dir: ImportedDir, all: readonly ImportedDir[], release: string): Started {
  const {self, members} = dir;
  const missing = members.filter(({id}) => !all.some((other) => other.self.id === id));
  if (missing.length * 2 >= members.length) {
    const names = missing.map(({name, id}) => name || id).join(', ');
    throw new InputError(
      `${self.name}: its cluster has ${members.length} members; without ${names} there is no quorum`,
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

function print(release: string, {member, revision, compactRevision, hashKv, keyCount, appliedIndex, db}: Served): void {
  console.log(
    `${member} as etcd ${release}: revision ${revision}, compacted ${compactRevision}, applied ${appliedIndex}`,
  );
  console.log(`  ${keyCount} keys, hashKV ${hashKv}`);
  if (db === undefined) return;
  const {leases, members, auth, alarms} = db.content;
  console.log(`  leases: ${leases.map(({id, ttl}) => `${id} (${ttl} s)`).join(', ') || 'none'}`);
  console.log(`  members: ${members.map(({id, name}) => `${id} ${name}`).join(', ')}`);
  console.log(`  alarms: ${alarms.map((one) => `${one.member} ${one.alarm}`).join(', ') || 'none'}`);
  console.log(
    `  auth: ${auth.enabled ? 'enabled' : 'disabled'}, users ${auth.users.join(' ')}, roles ${auth.roles.join(' ')}`,
  );
}
