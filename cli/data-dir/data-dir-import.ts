// cli/data-dir/data-dir-import.ts: `etcdsim data-dir import <dir|snapshot.db> …`: starts simulated members on data of a real etcd, and prints their state:
// revision, hashKV, keys, leases, members, auth.

import {DamagedDir, damagedLines} from '../../deployment/files/damaged-dir.ts';
import {readUserFiles, requireEmpty} from '../../deployment/files/data-dir-files.ts';
import {importAll, requireOneCluster} from '../../deployment/files/import-data.ts';
import {withLogs} from '../../deployment/files/separate-log.ts';
import {type Served, startOnData} from '../../deployment/files/start-on-data.ts';
import {EXIT_INPUT, EXIT_OK, EXIT_VIOLATION} from '../exit-code.ts';
import {parseCount, parseSeed} from '../options/values.ts';

export interface ImportArguments {
  readonly release?: string;
  /** Of the new cluster for a snapshot, like the token; data directories contain their own. */
  readonly members?: string;
  readonly token?: string;
  readonly walDir?: readonly string[];
  readonly seed: string;
  readonly skipHashCheck?: boolean;
  readonly json?: boolean;
  /** Write the resulting disks of the members as real data directories. */
  readonly out?: string;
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
  const members = given.members === undefined ? undefined : parseCount(given.members, '--members', 1, 7);
  const read = (names: readonly string[] = []) => names.map((name) => readUserFiles(name));
  const {sources, release} = importAll(withLogs(read(paths), read(given.walDir)), {...given, members});
  requireOneCluster(sources);
  const dirs = sources.map(({dir}) => dir);
  const result = startOnData(dirs, {release, seed, out: given.out});
  if ('failed' in result) {
    for (const {member, reason} of result.failed) console.error(`etcdsim: ${member}: ${reason}`);
    return EXIT_INPUT;
  }
  const {served} = result;
  if (given.json === true) console.log(JSON.stringify({release, members: served}));
  else for (const one of served) print(release, one);
  return EXIT_OK;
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
