// cluster/engines/real/snapshot-tool.ts: runs the offline commands of a real release in real time.
import {execFile} from 'node:child_process';
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {promisify} from 'node:util';
import {MissingProgram} from '../../../base/input-error.ts';
import type {ListedMember} from '../../port.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import {
  type RestoreOptions,
  requireToolVersion,
  restoreCommand,
  type ToolCommand,
  toolFailureIn,
  toolNextTo,
  versionArgument,
} from '../binary/tool-commands.ts';
import {childEnvironment} from './direct.ts';

const execute = promisify(execFile);
const TOOL_MS_MAX = 30_000;
const VERSION_MS_MAX = 10_000;

export type RestoreRequest = RestoreOptions & {readonly snapshot: Uint8Array};

/** Returns the tool's reason if it fails. Throws InputError if the tool is missing or belongs to another release. */
export async function runTool(
  command: ToolCommand,
  binaries: ReadonlyMap<string, EtcdBinary>,
): Promise<string | undefined> {
  const binary = binaries.get(command.release);
  if (binary === undefined) throw new MissingProgram(`${command.name}: no binary of ${command.release}`);
  const tool = toolNextTo(binary.path, command);
  // No other variable of the caller may have an effect.
  const env = {...childEnvironment(), ETCDCTL_API: command.api};
  const asked = execute(tool, [versionArgument(command)], {timeout: VERSION_MS_MAX, env});
  const {stdout} = await asked.catch(() => ({stdout: ''}));
  requireToolVersion(command, tool, stdout, binary.release);
  try {
    await execute(tool, command.args, {timeout: TOOL_MS_MAX, env});
    return undefined;
  } catch (error) {
    return toolFailureIn((error as {readonly stderr?: string}).stderr ?? '');
  }
}

/** Creates `<folder>/<name of the member>`. Returns the tool's reason if it fails. */
export async function restoreReal(
  member: ListedMember,
  folder: string,
  request: RestoreRequest,
  binaries: ReadonlyMap<string, EtcdBinary>,
): Promise<string | undefined> {
  const file = join(folder, 'snapshot.db');
  writeFileSync(file, request.snapshot);
  return runTool(restoreCommand(member, {file, dataDir: join(folder, member.name)}, request), binaries);
}
