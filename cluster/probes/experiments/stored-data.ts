// cluster/probes/experiments/stored-data.ts: what a member has on its disk, in a form that compares across runs and builds.
import {fromBytes} from '../../../base/byte-string.ts';
import {ProgramPanic} from '../../../base/env/program-panic.ts';
import {BackendError} from '../../../server-core/backend/backend-error.ts';
import {readDb} from '../../../server-core/datadir/db-file.ts';
import type {SimDisk} from '../../../sim/disk.ts';
import {DATA_DIR} from '../../control/members/member-program.ts';
import {withoutDrawn, withoutNumbers} from './log-lines.ts';
import type {Results} from './outcome.ts';

const DATABASE = `${DATA_DIR}/member/snap/db`;
/** Their rows count up with each entry or change, or are among those of Results.ofDatabase(). */
const DECODED = /^(?:key|lease|alarm|auth\w*|members_removed)$/;

/** The rows of all other buckets, also of those that a change adds. Only texts have their values. */
function otherBuckets(disk: SimDisk): [string, unknown][] {
  const image = disk.image(DATABASE);
  if (image === undefined) return [];
  const database = readDb('db', image);
  return database.bucketNames().map((name) => {
    const rows: string[] = [];
    if (!DECODED.test(name))
      database.bucket(name)?.forEach((key, value) => {
        const text = fromBytes(value);
        rows.push(withoutDrawn(`${key}: ${/^[ -~]*$/.test(text) ? text.replaceAll(/\.\d+:1\d+/g, '') : 'bytes'}`));
      });
    return [`the bucket ${name}`, rows.sort()];
  });
}

/** By the name of each part. */
export function storedDataOf(disk: SimDisk, results: Results): [part: string, content: unknown][] {
  const image = disk.image(DATABASE);
  const files = [...new Set(disk.paths().map((path) => withoutNumbers(path.replace(`${DATA_DIR}/`, ''))))].sort();
  try {
    const decoded = Object.entries(image === undefined ? {} : results.ofDatabase(image));
    return [
      ...decoded.map(([name, part]): [string, unknown] => [`the database's ${name}`, part]),
      ...otherBuckets(disk),
      // By their names, so that one more does not shift the others.
      ['the files', Object.fromEntries(files.map((path) => [path, 'present']))],
    ];
  } catch (error) {
    if (!(error instanceof BackendError || error instanceof ProgramPanic)) throw error;
    return [['the database', {error: 'it cannot be read'}]];
  }
}
