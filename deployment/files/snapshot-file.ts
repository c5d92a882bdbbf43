// deployment/files/snapshot-file.ts: reads and checks a file of `etcdctl snapshot save`, or a copy of a member's database.
import {createHash} from 'node:crypto';
import {must} from '../../base/assert.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {beginningOf, imageOf, piecesOf} from '../../base/env/file-image.ts';
import {InputError} from '../../base/input-error.ts';
import type {DbContent} from '../../server-core/datadir/db-content.ts';
import {hasTrailer, TRAILER_SIZE} from '../../server-core/datadir/db-file.ts';
import {type Survey, surveyFiles} from '../../server-core/datadir/inspect.ts';
import type {StoredState} from '../../server-core/datadir/stored-state.ts';
import {storedState} from '../../server-core/datadir/stored-state.ts';
import {stepsWith} from './data-dir-files.ts';
import {isFolder} from './data-dir-place.ts';
import {formatOfHead} from './file-format.ts';
import {releaseOfDir} from './import-data.ts';
import {readPackedDatabase} from './packed-data.ts';

export interface SnapshotFile {
  readonly path: string;
  /** As the restore tool gets it, after unpacking. */
  readonly file: FileData;
  /** Without the checksum at the end. It is read where it is needed. */
  readonly database: FileData;
  readonly content: DbContent;
  /** That of its last key; 0: it has none. */
  readonly revision: number;
  readonly state: StoredState;
  /** A usual release of its cluster version. */
  readonly release: string | undefined;
}

const SECTOR_SIZE = 512;

/** The file without its checksum, or what is wrong with it. */
export function checkedDatabase(
  path: string,
  data: FileData,
): {readonly database: FileData; readonly survey: Survey} | string {
  const database = hasTrailer(data.length) ? beginningOf(data, data.length - TRAILER_SIZE) : data;
  if (database.length % SECTOR_SIZE !== 0) return 'it does not end with a page';
  if (database !== data && !sha256Of(database).equals(imageOf(data).read(database.length, TRAILER_SIZE)))
    return 'its sha256 is wrong';
  const survey = surveyFiles(new Map([[path, database]]), 'db', path);
  const {db, damages} = survey;
  if (db === undefined) return damages[0]?.reason ?? 'it has no database';
  return db.sizeBytes > database.length ? `it has ${database.length} of ${db.sizeBytes} bytes` : {database, survey};
}

/** The hash of Node is several times faster than that of the simulation. */
export function sha256Of(data: FileData): Buffer {
  const hash = createHash('sha256');
  for (const {bytes} of piecesOf(data)) hash.update(bytes);
  return hash.digest();
}

/** Throws InputError. */
export async function readSnapshotFile(path: string): Promise<SnapshotFile> {
  if (isFolder(path)) throw new InputError(`--snapshot ${path}: it is a folder; for a data directory, use --data-dir`);
  const {files} = await readPackedDatabase(path);
  const [data = new Uint8Array(0)] = files.values();
  if (formatOfHead(Buffer.from(imageOf(data).read(0, SECTOR_SIZE))) !== 'bolt')
    throw new InputError(`--snapshot ${path}: not a snapshot of etcd; \`etcdctl snapshot save\` writes one`);
  stepsWith(path, files);
  const checked = checkedDatabase(path, data);
  if (typeof checked === 'string')
    throw new InputError(`${path}: the snapshot is cut off or damaged (${checked}); copy or save it again`);
  const {database, survey} = checked;
  const db = must(survey.db, 'the database was read');
  if (db.content.members.length === 0)
    throw new InputError(`--snapshot ${path}: it has no members, so it is not from a running cluster of etcd`);
  const state = must(storedState(survey), 'the database was read');
  return {path, file: data, database, content: db.content, revision: db.revision, state, release: releaseOfDir(survey)};
}
