// deployment/data/user-inputs.ts: reads the data that the user gives, in any mix: directories, their logs, archives and a snapshot file.
import {InputError} from '../../base/input-error.ts';
import type {UserFiles} from '../files/data-dir-files.ts';
import {PackedDirs} from '../files/packed-data.ts';
import {withLogs} from '../files/separate-log.ts';
import {readSnapshotFile} from '../files/snapshot-file.ts';
import type {ClusterFacts} from './cluster-facts.ts';
import {mergeFacts} from './cluster-facts.ts';
import {factsOfSnapshot} from './stored-facts.ts';
import type {UserData} from './user-data.ts';
import {dataOfDirs} from './user-data.ts';
import {dataOfSnapshot} from './user-snapshot.ts';

export interface UserInputs {
  readonly dataDirs?: readonly string[] | undefined;
  readonly walDirs?: readonly string[] | undefined;
  /** The values of --wal-dir in the flags or configurations of the members. */
  readonly configuredWalDirs?: readonly string[] | undefined;
  readonly snapshot?: string | undefined;
  /** What the running cluster says about itself. */
  readonly known?: ClusterFacts | undefined;
}

/** Undefined without directories and snapshot. Throws InputError, and DamagedDir with what the current release and the `next` ones will do. */
export async function readUserInputs(
  {dataDirs = [], walDirs = [], configuredWalDirs, snapshot: path, known}: UserInputs,
  from: string | undefined,
  next: readonly string[],
): Promise<UserData | undefined> {
  if (dataDirs.length === 0 && walDirs.length > 0)
    throw new InputError('--wal-dir is the log of a data directory; add --data-dir');
  const snapshot = path === undefined ? undefined : await readSnapshotFile(path);
  if (dataDirs.length === 0) return snapshot === undefined ? undefined : dataOfSnapshot(snapshot, from, known);
  const packed = new PackedDirs();
  const given = await readAll(packed, dataDirs, '--data-dir');
  const data = dataOfDirs(withLogs(given, await readAll(packed, walDirs, '--wal-dir'), configuredWalDirs), from, next);
  if (snapshot === undefined) return data;
  const {downgradeTarget: _oldJob, ...saved} = factsOfSnapshot(snapshot.state);
  if (!saved.members?.some(({id}) => data.facts.members?.some((member) => member.id === id)))
    throw new InputError(
      `${path}: none of its members is in the cluster of ${dataDirs[0]}; give the data of one cluster`,
    );
  // The snapshot may be old, so it adds nothing about the members.
  const facts = {...mergeFacts(data.facts, saved), members: data.facts.members ?? []};
  return {...data, facts, notes: [...data.notes, `The data directories were tried; they contain more than ${path}.`]};
}

async function readAll(packed: PackedDirs, paths: readonly string[], option: string): Promise<UserFiles[]> {
  const read: UserFiles[] = [];
  for (const path of paths) {
    if (path === '') throw new InputError(`${option}: there is an empty name between the commas`);
    read.push(...(await packed.read(path, option)));
  }
  return read;
}
