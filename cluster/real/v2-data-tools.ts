// cluster/real/v2-data-tools.ts: etcdctl's offline commands for data of the v2 API: `migrate` and `backup` of a real release.
import {mkdtempSync, rmSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {must} from '../../base/assert.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import type {BackupSpec, MigrateSpec} from '../port.ts';
import {dataDirectories} from './data-directories.ts';
import type {ToolCommand} from './snapshot-tool.ts';
import {runTool} from './snapshot-tool.ts';

const MIGRATE: ToolCommand = {name: 'migrate', tools: ['etcdctl'], api: '3'};
const BACKUP: ToolCommand = {name: 'backup', tools: ['etcdctl'], api: '2'};

type Binaries = ReadonlyMap<string, EtcdBinary>;

/** Copies the keys of the v2 API to the v3 store in that data directory. Returns the tool's last line on failure. Throws InputError without a tool. */
export const migrateReal = (dataDir: string, {release, noTtl}: MigrateSpec, binaries: Binaries) =>
  runTool(MIGRATE, release, ['migrate', `--data-dir=${dataDir}`, ...(noTtl ? ['--no-ttl'] : [])], binaries);

/** The files of a backup of that data directory, by path, or the tool's last line on failure. Throws InputError without a tool. */
export async function backupReal(
  dataDir: string,
  {release, withV3}: BackupSpec,
  binaries: Binaries,
): Promise<ReadonlyMap<string, Uint8Array> | string> {
  const folder = mkdtempSync(join(dirname(dataDir), 'backup-'));
  try {
    const given = ['backup', '--data-dir', dataDir, '--backup-dir', folder, ...(withV3 ? ['--with-v3'] : [])];
    const problem = await runTool(BACKUP, release, given, binaries);
    if (problem !== undefined) return problem;
    const files = dataDirectories(() => folder);
    return new Map(files.list('').map((path) => [path, must(files.read('', path), 'a listed file', {path})]));
  } finally {
    rmSync(folder, {recursive: true, force: true});
  }
}
