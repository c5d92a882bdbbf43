// deployment/files/import-data.ts: reads data of a real etcd for simulated members. A snapshot file (or a plain database) is restored for m1…mN of a new
// cluster. Data directories belong to the members of one cluster.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {MemberAddresses} from '../../cluster/port.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {BackendError} from '../../server-core/backend/backend-error.ts';
import type {ImportedDir} from '../../server-core/datadir/import-dir.ts';
import {ImportError, importDataDir} from '../../server-core/datadir/import-dir.ts';
import type {Survey} from '../../server-core/datadir/inspect.ts';
import {kindOf, surveyFiles} from '../../server-core/datadir/inspect.ts';
import {purged} from '../../server-core/datadir/purged.ts';
import {minorsFrom} from '../../server-core/release/ledger/release-set.ts';
import {isNewerThanTables} from '../../server-core/release/released.ts';
import {DamagedDir, startsOn} from './damaged-dir.ts';
import type {NamedFiles, UserFiles} from './data-dir-files.ts';
import {DATA_DIR, stepsWith} from './data-dir-files.ts';
import {KIND_TEXT, NO_FILES, notDataDir} from './data-dir-place.ts';

const DEFAULT_TOKEN = 'etcd-cluster';
/** Data shows only its minor. These are assumed, because the newest patch would hide the bugs that many clusters still have. */
export const DEFAULT_RELEASES: Readonly<Record<string, string>> = {
  '3.3': '3.3.25',
  '3.4': '3.4.23',
  '3.5': '3.5.16',
  ...Object.fromEntries(minorsFrom('3.6').map((minor) => [minor, `${minor}.0`])),
};

/** The directory of one member, and its path. */
export interface Source {
  readonly path: string;
  readonly dir: ImportedDir;
  /** Of a data directory, also of the segments that a start does not need. */
  readonly survey: Survey | undefined;
}

export interface ImportOptions {
  /** A release, or a minor for its newest patch. Default: from the cluster version. */
  readonly release?: string | undefined;
  /** Of the new cluster for a snapshot, like the token; data directories contain their own. */
  readonly members?: number | undefined;
  readonly token?: string | undefined;
  readonly skipHashCheck?: boolean | undefined;
}

/** Checks the files. Throws InputError, and DamagedDir with what this release and the `next` ones will do. */
export function importAll(
  read: readonly UserFiles[],
  given: ImportOptions,
  next: readonly string[] = [],
): {sources: Source[]; release: string} {
  // An upgrade can start from a release that the tables lack, because its answer says that this was not tried.
  const newer = next.length === 0 ? [] : [given.release ?? ''].filter(isNewerThanTables);
  const now = given.release === undefined ? [] : [releaseNamed(given.release, '--release', 'v3', newer)];
  // Those that an upgrade adds to its route are the newest of their minor.
  const readers = next.length === 0 ? undefined : [...now, ...next];
  const named = read.map((one) => {
    stepsWith(one.path, one.files);
    const survey =
      kindOf(one.files, one.root) === 'data-dir' ? surveyFiles(one.files, 'data-dir', one.root) : undefined;
    return {...one, survey, files: purged(one.files, readers, survey?.wal)};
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
  const names = Array.from({length: given.members ?? 1}, (_, i) => `m${i + 1}`);
  const release = now[0] ?? releaseFor(first.path, first, next);
  const base = {
    release,
    dataDir: DATA_DIR,
    clusterToken: given.token ?? DEFAULT_TOKEN,
    initialCluster: names.map((name) => ({name, peerUrls: [`http://${name}:2380`]})),
    skipHashCheck: given.skipHashCheck === true,
  };
  const take = (source: UserFiles & Pick<Source, 'survey'>, name: string): Source => {
    const {path, root, files, survey} = source;
    return {
      path,
      survey,
      dir: imported(source, [release, ...next], () => importDataDir(files, root, {...base, name}, survey)),
    };
  };
  const sources = snapshot === undefined ? named.map((one) => take(one, '')) : names.map((name) => take(first, name));
  return {sources, release};
}

function isDatabase({root, files}: NamedFiles): boolean {
  const kind = kindOf(files, root);
  return kind === 'snapshot' || kind === 'db';
}

/** Options that have no effect for a data directory. */
function refuseRestoreOptions({members, token, skipHashCheck}: ImportOptions): void {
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
    throw new DamagedDir(path, startsOn(source, next.length === 0 ? Object.values(DEFAULT_RELEASES) : next), damages);
  if (db === undefined && first !== undefined)
    throw new InputError(`${first.file}: offset ${first.offset}: ${first.reason}`);
  const version = db?.content.clusterVersion;
  if (!version) throw new InputError(`${path}: its cluster version is unknown; pass --release`);
  const advice = next.length === 0 ? '' : '; give the release of its members with --from';
  throw new InputError(`${path}: its cluster version is ${version}, which this etcdsim does not know${advice}`);
}

/** The default release of the cluster version, which the database has, and up to 3.6 also each snapshot. */
export function releaseOfDir({db, snapshots}: Survey): string | undefined {
  const data = snapshots.at(-1)?.snapshot.data ?? new Uint8Array(0);
  const saved = /"Path":"\/0\/version",[^{}]*"Value":"([\d.]+)"/.exec(new TextDecoder().decode(data))?.[1];
  const version = db?.content.clusterVersion || saved || '';
  return DEFAULT_RELEASES[version.split('.').slice(0, 2).join('.')];
}

function imported<T>(source: UserFiles, releases: readonly string[], act: () => T): T {
  const {path, origins} = source;
  try {
    return act();
  } catch (error) {
    if (error instanceof ImportError && error.damages.length > 0 && !isDatabase(source))
      throw new DamagedDir(
        path,
        startsOn(source, releases),
        error.damages.map((damage) => ({...damage, file: origins?.get(damage.file) ?? damage.file})),
      );
    if (error instanceof ImportError) throw new InputError(`${path}: ${error.message}`);
    if (error instanceof BackendError)
      throw new InputError(`${error.file}: offset ${error.offset ?? 0}: ${error.reason}`);
    throw error;
  }
}

/** The URLs that a member had; its first peer's host with etcd's default port if it has published no client URL. */
export function addressesOf({id, peerUrls, clientUrls}: MemberAddresses & {readonly id: string}): MemberAddresses {
  const [peerUrl] = peerUrls;
  if (peerUrl === undefined) throw new InputError(`${id}: its peer URLs are unknown`);
  return {peerUrls, clientUrls: clientUrls.length > 0 ? clientUrls : [`http://${new URL(peerUrl).hostname}:2379`]};
}
