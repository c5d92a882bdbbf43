// cluster/engines/real/v2-data-tools.ts: etcdctl's offline commands for data of the v2 API: `migrate` and `backup` of a real release.
import {mkdtempDisposableSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {must} from '../../../base/assert.ts';
import type {BackupSpec, MigrateSpec} from '../../port.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import {backupCommand, migrateCommand} from '../binary/tool-commands.ts';
import {dataDirectories} from './data-directories.ts';
import {runTool} from './snapshot-tool.ts';

type Binaries = ReadonlyMap<string, EtcdBinary>;

/** Copies the keys of the v2 API to the v3 store in that data directory. Returns the tool's last line on failure. Throws InputError without a tool. */
export const migrateReal = (dataDir: string, spec: MigrateSpec, binaries: Binaries): Promise<string | undefined> =>
  runTool(migrateCommand(dataDir, spec), binaries);

/** The files of a backup of that data directory, by path, or the tool's last line on failure. Throws InputError without a tool. */
export async function backupReal(
  dataDir: string,
  spec: BackupSpec,
  binaries: Binaries,
): Promise<ReadonlyMap<string, Uint8Array> | string> {
  using temporary = mkdtempDisposableSync(join(dirname(dataDir), 'backup-'));
  const folder = temporary.path;
  const problem = await runTool(backupCommand(dataDir, folder, spec), binaries);
  if (problem !== undefined) return problem;
  const files = dataDirectories(() => folder);
  return new Map(files.list('').map((path) => [path, must(files.read('', path), 'a listed file', {path})]));
}
