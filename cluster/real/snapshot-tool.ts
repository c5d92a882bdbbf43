// cluster/real/snapshot-tool.ts: offline commands of a real release, from the folder of its binary; and `snapshot restore`: etcdutl from 3.5 on,
// etcdctl before.

import {execFile} from 'node:child_process';
import {existsSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {promisify} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {EtcdBinary} from '../binary/etcd-binary.ts';
import type {ListedMember, RestoreSpec} from '../port.ts';
import {RESTORED_TOKEN} from '../port.ts';
import {childEnvironment} from './direct.ts';

const execute = promisify(execFile);
const TOOL_MS_MAX = 30_000;
const VERSION_MS_MAX = 10_000;
const TROUBLE_SIZE_MAX = 300;

/** The API that etcdctl uses. 2.x has no other one. */
export type ToolApi = '2' | '3';

/** A variable selects the API of etcdctl up to 3.5; no other variable of the caller may have an effect. */
const environment = (api: ToolApi): NodeJS.ProcessEnv => ({
  ...childEnvironment(),
  ETCDCTL_API: api,
});

/** A restore; the tool's own defaults are used for what is absent. */
export type RestoreRequest = Pick<RestoreSpec, 'release' | 'initialCluster' | 'token'> & {
  readonly snapshot: Uint8Array;
  readonly bumpRevision?: number | undefined;
  readonly markCompacted?: boolean | undefined;
};

/** A command of an offline tool. */
export interface ToolCommand {
  /** As in messages: `snapshot-restore`. */
  readonly name: string;
  /** The names of programs that have it. */
  readonly tools: readonly string[];
  readonly api: ToolApi;
}

/** etcdctl of 3.6 cannot restore. */
const restoreCommand = (release: string): ToolCommand => ({
  name: 'snapshot-restore',
  tools: isSince(release, '3.6.0') ? ['etcdutl'] : ['etcdutl', 'etcdctl'],
  api: '3',
});

/** The tool in the folder of the binary of that release. Throws InputError if it is missing or belongs to another release. */
async function findTool(
  {name, tools, api}: ToolCommand,
  release: string,
  binaries: ReadonlyMap<string, EtcdBinary>,
): Promise<string> {
  const binary = binaries.get(release);
  if (binary === undefined) throw new InputError(`${name}: no binary of ${release}`);
  const folder = dirname(binary.path);
  const file = tools.find((one) => existsSync(join(folder, one)));
  if (file === undefined) {
    throw new InputError(`${name} with ${release} needs ${tools.join(' or ')}, which is not in ${folder}`);
  }
  const tool = join(folder, file);
  const found = await askVersion(tool, api);
  if (found !== binary.release) throw new InputError(`${name} with ${release}: ${tool} is ${found ?? 'no etcd tool'}`);
  return tool;
}

/** 2.x prints `etcdctl version 2.3.8`. */
async function askVersion(tool: string, api: ToolApi): Promise<string | undefined> {
  try {
    const options = {timeout: VERSION_MS_MAX, env: environment(api)};
    const {stdout} = await execute(tool, [api === '2' ? '--version' : 'version'], options);
    return /^etcd(?:utl|ctl) version:? (\S+)/m.exec(stdout)?.[1];
  } catch {
    return undefined; // it cannot be run, or does not have this command
  }
}

/** Begins the line with the reason. After a panic, the last line is one of its stack. */
const TOOL_REASON = /^(?:Error|panic): /;

/** Runs the command of that release's own tool. Returns the tool's last line on failure. Throws InputError if there is no such tool. */
export async function runTool(
  command: ToolCommand,
  release: string,
  given: readonly string[],
  binaries: ReadonlyMap<string, EtcdBinary>,
): Promise<string | undefined> {
  const tool = await findTool(command, release, binaries);
  try {
    await execute(tool, given, {timeout: TOOL_MS_MAX, env: environment(command.api)});
    return undefined;
  } catch (error) {
    const {stderr = ''} = error as {readonly stderr?: string};
    const lines = stderr.trim().split('\n');
    const line = lines.find((one) => TOOL_REASON.test(one)) ?? lines.at(-1) ?? '';
    return line.replace(TOOL_REASON, '').slice(0, TROUBLE_SIZE_MAX);
  }
}

/** Creates `<folder>/<name of the member>`. Returns the tool's last line on failure. */
export async function restoreReal(
  {name, peerUrl}: ListedMember,
  folder: string,
  {release, snapshot, initialCluster, bumpRevision = 0, markCompacted = false, token = RESTORED_TOKEN}: RestoreRequest,
  binaries: ReadonlyMap<string, EtcdBinary>,
): Promise<string | undefined> {
  const file = join(folder, 'snapshot.db');
  writeFileSync(file, snapshot);
  const given = [
    'snapshot',
    'restore',
    file,
    `--name=${name}`,
    `--data-dir=${join(folder, name)}`,
    `--initial-cluster=${initialCluster.map((one) => `${one.name}=${one.peerUrl}`).join(',')}`,
    `--initial-cluster-token=${token}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    ...(bumpRevision === 0 ? [] : [`--bump-revision=${bumpRevision}`]),
    ...(!markCompacted ? [] : ['--mark-compacted=true']),
  ];
  return runTool(restoreCommand(release), release, given, binaries);
}
