// runs/baseline/differential/tables/commands.ts: each subcommand of etcdctl and etcdutl. Commands,
// arguments and flags come from the help of each program.

import {CLIENT_PORT} from '../../../../cluster/control/members/member-program.ts';
import {BACKUP, usualValueOf} from '../../../../cluster/engines/binary/tool-arguments.ts';
import type {Subcommand} from '../../../../cluster/engines/binary/tool-help.ts';
import {COPIED_DATA} from '../../../../cluster/probes/experiments/commands.ts';
import type {MoveOf} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {GENERATED_ROOT} from '../../../../cluster/protocol/generator/auth.ts';
import type {Action} from '../../experiments/actions/action.ts';
import {ONE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';

type Command = MoveOf<'command'>;

export const command = (name: string, fields: Pick<Command, 'program' | 'args'> & Partial<Command>): Action => ({
  name,
  kind: 'command',
  subjects: [],
  moves: [{do: 'command', name, host: 'tools', ...fields}],
  rank: 0,
});

const MEMBER = `--endpoints=m1:${CLIENT_PORT}`;

const argumentFor = (name: string, earlierMinor: string): string =>
  /version/i.test(name) ? earlierMinor : usualValueOf(name);

/** Later commands would find nothing after these. */
const REMOVES = /^(del|delete|remove|revoke.*|disable|compaction|enable|passwd)$/;
/** Other commands of etcdutl write into the backup, which then fails the check of a restore. */
const orderOf = ({words}: Subcommand): number =>
  words[0] === 'snapshot' ? -1 : Number(REMOVES.test(words.at(-1) ?? ''));
/** They only print the help or a script for a shell. */
const IS_OF_COBRA = /^(help|completion|options)$/;
const FORMATS = ['json', 'fields', 'table'];

export interface Tool {
  readonly program: 'etcdctl' | 'etcdutl';
  readonly subcommands: readonly Subcommand[];
  /** Its own code has changed, so each subcommand also gets each of its flags and formats, and prints its help. */
  readonly hasChanged: boolean;
}

/** Without these, the subcommand would only complain. A learner leaves the quorum as it is. */
const isNeeded = (flag: string): boolean => /^(data-dir|target-version|peer-urls|learner)$/.test(flag);

function actionsOf(
  {program, hasChanged}: Tool,
  {words, placeholders, flags}: Subcommand,
  earlierMinor: string,
): Action[] {
  const takesFile = placeholders.some((name) => name.includes('file'));
  const flagOf = ({name, takesValue}: Subcommand['flags'][number], run: number): string => {
    if (name === 'data-dir') return `--data-dir=${takesFile ? `/restored-${run}` : COPIED_DATA}`;
    return takesValue ? `--${name}=${argumentFor(name, earlierMinor)}` : `--${name}`;
  };
  const needed = flags.filter(
    ({name}) => isNeeded(name) && !(program === 'etcdctl' && name === 'data-dir' && !takesFile),
  );
  const others = flags.filter((one) => !needed.includes(one)).map((one) => flagOf(one, 0));
  const variations = hasChanged ? [...others, ...FORMATS.map((format) => `--write-out=${format}`), '--help'] : [];
  const connection = program === 'etcdctl' ? [MEMBER, `--user=root:${GENERATED_ROOT.password}`] : [];
  const positional = placeholders.map((name) => argumentFor(name, earlierMinor));
  return [[], ...variations.map((one) => [one])].map((more, run) => {
    const args = [...words, ...positional, ...needed.map((one) => flagOf(one, run)), ...more];
    const action = command(`\`${[program, ...args].join(' ')}\``, {
      program,
      args: [...connection, ...args],
      ...(program === 'etcdutl' && {dataOf: 'm1'}),
    });
    return {...action, subjects: ['users', 'leases', 'history']};
  });
}

/** `backup`: the command that saves the file for etcdutl. */
export function scriptOfTool(tool: Tool, earlierMinor: string, hasEtcdctl: boolean): Script {
  const subcommands = tool.subcommands
    .filter(({words}) => !IS_OF_COBRA.test(words[0] ?? ''))
    .toSorted((a, b) => orderOf(a) - orderOf(b));
  const save = command('a backup with etcdctl', {
    program: 'etcdctl',
    args: [MEMBER, `--user=root:${GENERATED_ROOT.password}`, 'snapshot', 'save', BACKUP],
  });
  const actions = subcommands.flatMap((one) => actionsOf(tool, one, earlierMinor));
  return {
    site: ONE,
    setup: hasEtcdctl ? [{...save, subjects: ['users'], usesUpCluster: true}] : [],
    actions,
    looks: 'none',
  };
}

export const scriptOfHelp = (): Script => ({
  site: ONE,
  looks: 'none',
  actions: ['--help', '--version', 'grpc-proxy start --help', 'gateway start --help'].map((line) =>
    command(`\`etcd ${line}\``, {program: 'etcd', args: line.split(' ')}),
  ),
});
