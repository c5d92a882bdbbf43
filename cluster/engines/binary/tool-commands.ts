// cluster/engines/binary/tool-commands.ts: the offline commands of a real release, for both clocks: which tool has each, its
// arguments, and how to read its messages.
import {existsSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {SetupProblem} from '../../../base/input-error.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {type BackupSpec, type ListedMember, type MigrateSpec, RESTORED_TOKEN, type RestoreSpec} from '../../port.ts';

const REASON_SIZE_MAX = 300;

/** A command of an offline tool. */
export interface ToolCommand {
  /** As in messages: `snapshot-restore`. */
  readonly name: string;
  readonly release: string;
  /** The names of programs that have it. */
  readonly tools: readonly string[];
  /** The value of ETCDCTL_API, which selects the API of etcdctl up to 3.5. */
  readonly api: '2' | '3';
  readonly args: readonly string[];
}

/** The tool's own defaults are used for what is absent. */
export type RestoreOptions = Pick<RestoreSpec, 'release' | 'initialCluster' | 'token'> & {
  readonly bumpRevision?: number | undefined;
  readonly markCompacted?: boolean | undefined;
  readonly skipsHashCheck?: boolean | undefined;
};

/** etcdctl of 3.6 cannot restore. */
export const restoreTools = (release: string): string[] =>
  isSince(release, '3.6.0') ? ['etcdutl'] : ['etcdutl', 'etcdctl'];

export const restoreCommand = (
  {name, peerUrl}: ListedMember,
  {file, dataDir}: {readonly file: string; readonly dataDir: string},
  {
    release,
    initialCluster,
    bumpRevision = 0,
    markCompacted = false,
    skipsHashCheck = false,
    token = RESTORED_TOKEN,
  }: RestoreOptions,
): ToolCommand => ({
  name: 'snapshot-restore',
  release,
  tools: restoreTools(release),
  api: '3',
  args: [
    'snapshot',
    'restore',
    file,
    `--name=${name}`,
    `--data-dir=${dataDir}`,
    `--initial-cluster=${initialCluster.map((one) => `${one.name}=${one.peerUrl}`).join(',')}`,
    `--initial-cluster-token=${token}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    ...(bumpRevision === 0 ? [] : [`--bump-revision=${bumpRevision}`]),
    ...(markCompacted ? ['--mark-compacted=true'] : []),
    ...(skipsHashCheck ? ['--skip-hash-check'] : []),
  ],
});

/** Copies the keys of the v2 API to the v3 store. */
export const migrateCommand = (dataDir: string, {release, noTtl}: MigrateSpec): ToolCommand => ({
  name: 'migrate',
  release,
  tools: ['etcdctl'],
  api: '3',
  args: ['migrate', `--data-dir=${dataDir}`, ...(noTtl ? ['--no-ttl'] : [])],
});

export const backupCommand = (dataDir: string, into: string, {release, withV3}: BackupSpec): ToolCommand => ({
  name: 'backup',
  release,
  tools: ['etcdctl'],
  api: '2',
  args: ['backup', '--data-dir', dataDir, '--backup-dir', into, ...(withV3 ? ['--with-v3'] : [])],
});

/** The tool in the folder of that binary of etcd. Throws InputError if there is none. */
export function toolNextTo(
  etcd: string,
  {name, release, tools}: Pick<ToolCommand, 'name' | 'release' | 'tools'>,
): string {
  const folder = dirname(etcd);
  const file = tools.find((one) => existsSync(join(folder, one)));
  if (file === undefined)
    throw new SetupProblem(`${name} with ${release} needs ${tools.join(' or ')}, which is not in ${folder}`);
  return join(folder, file);
}

export const versionArgument = ({api}: ToolCommand): string => (api === '2' ? '--version' : 'version');

/** `output`: of the tool's version command. Throws InputError unless it shows the version of the binary next to it. */
export function requireToolVersion({name, release}: ToolCommand, tool: string, output: string, version: string): void {
  // 2.x prints `etcdctl version 2.3.8`.
  const found = /^etcd(?:utl|ctl) version:? (\S+)/m.exec(output)?.[1];
  if (found !== version) throw new SetupProblem(`${name} with ${release}: ${tool} is ${found ?? 'no etcd tool'}`);
}

/** Begins the line with the reason. After a panic, the last line is one of its stack. */
const TOOL_REASON = /^(?:Error|panic): /;

/** Why a tool failed, according to its output. */
export function toolFailureIn(output: string): string {
  const lines = output.trim().split('\n');
  const line = lines.find((one) => TOOL_REASON.test(one)) ?? lines.at(-1) ?? '';
  return line.replace(TOOL_REASON, '').slice(0, REASON_SIZE_MAX);
}
