// server-core/datadir/import-dir.ts: files that a real etcd wrote, made ready for a simulated disk.
// A data directory is taken as it is, so that the member recovers from it as real etcd would after a kill: with its WAL, torn end and
// all. A snapshot file, or a bare database, becomes a fresh directory by restore-snapshot.ts.

import {bytesOf} from '../../base/env/file-image.ts';
import type {MemberId} from '../../base/ids.ts';
import {toMemberId} from '../../base/ids.ts';
import {buildOf} from '../release/release.ts';
import type {Survey} from './inspect.ts';
import {inspectFiles, kindOf, pathBelow, surveyFiles} from './inspect.ts';
import type {DataFiles} from './memory-disk.ts';
import type {RestoreOptions} from './restore-snapshot.ts';
import {restoreSnapshot} from './restore-snapshot.ts';
import type {StoredState} from './stored-state.ts';
import {storedState} from './stored-state.ts';
import type {Damage} from './wal-dump.ts';

/** A member of the cluster to which the directory belongs. */
export interface ImportedMember {
  readonly id: MemberId;
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** What it published when it was started last. */
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** What to put on a simulated disk, and how to configure who starts on it. */
export interface ImportedDir {
  /** By absolute path on the simulated disk. */
  readonly files: DataFiles;
  readonly self: ImportedMember;
  readonly members: readonly ImportedMember[];
  /** As its WAL says, in hex without leading zeros: the directories of one cluster agree. */
  readonly clusterId: string;
  /** `3.5`, from the cluster version; undefined when it was not decided yet. Nothing older or newer should start on it. */
  readonly minor: string | undefined;
  /** The revision of the database; the WAL may hold more. */
  readonly revision: number;
  readonly state: StoredState;
}

/** Why files cannot be imported; the first damage says where. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
  readonly damages: readonly Damage[];
  constructor(message: string, damages: readonly Damage[] = []) {
    super(message);
    this.damages = damages;
  }
}

/**
 * Takes a data directory (or its member/), a snapshot file or a database; `root` is what was named, as for kindOf. Torn ends of a
 * WAL are left to the member. `survey`: of a directory that was read already. Throws ImportError.
 */
export function importDataDir(files: DataFiles, root: string, options: RestoreOptions, survey?: Survey): ImportedDir {
  const {dataDir} = options;
  const kind = kindOf(files, root);
  if (kind === undefined || kind === 'wal' || kind === 'snap')
    throw new ImportError('neither a data directory nor a snapshot file of etcd');
  if (kind === 'data-dir') return takeOver(files, root, dataDir, survey);
  const [[file, data] = ['', new Uint8Array(0)]] = files;
  refuseDamage(inspectFiles(files, kind, root));
  // The cluster that the file stands for was not restored, so the bugs of the tool are not its own.
  const release = buildOf(options.release, ['6370', '7192']);
  return takeOver(restoreSnapshot(file, bytesOf(data), {...options, release}), dataDir, dataDir);
}

function takeOver(
  files: DataFiles,
  root: string,
  dataDir: string,
  survey = surveyFiles(files, 'data-dir', root),
): ImportedDir {
  refuseDamage(survey);
  const {db, wal} = survey;
  const owner = wal?.metadata;
  const state = storedState(survey);
  if (db === undefined || state === undefined || owner === undefined)
    throw new ImportError('no record says whose WAL it is');
  const members = state.members.map(({isStoredAsLearner: _stored, ...member}) => member);
  const id = toMemberId(owner.nodeId);
  const self = members.find((member) => member.id === id);
  if (self === undefined)
    throw new ImportError(`member ${owner.nodeId} is not in the cluster of its own data directory`);
  const [major, minor] = db.content.clusterVersion.split('.');
  return {
    files: new Map([...files].map(([path, bytes]) => [placeOf(path, root, dataDir), bytes])),
    self,
    members,
    clusterId: owner.clusterId,
    minor: minor === undefined ? undefined : `${major}.${minor}`,
    revision: db.revision,
    state,
  };
}

/** Below `member/`, whether that or the folder above it was named. */
function placeOf(path: string, root: string, dataDir: string): string {
  const place = pathBelow(path, root);
  return place.startsWith('member/') ? `${dataDir}/${place}` : `${dataDir}/member/${place}`;
}

/** Damage that no start of a member would repair. A member renames a damaged .snap file and uses the one before. */
function refuseDamage({damages, wal}: Survey): void {
  const torn = wal?.damage !== undefined && wal.isTorn ? wal.damage : undefined;
  const fatal = damages.filter((damage) => damage !== torn && !damage.file.endsWith('.snap'));
  const [first] = fatal;
  if (first !== undefined) throw new ImportError(`${first.file}: offset ${first.offset}: ${first.reason}`, fatal);
}
