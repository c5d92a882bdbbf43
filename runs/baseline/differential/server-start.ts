// runs/baseline/differential/server-start.ts: starts an etcd of one member beside the cluster, with settings from its command line, its
// environment or a file, and tries each of its listeners.

import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import {CLIENT_PORT} from '../../../cluster/control/members/member-program.ts';
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {METRICS_PATH} from '../../../cluster/probes/experiments/metrics.ts';
import {keyOfFlag, typeOfKey} from '../../../deployment/config/file-keys.ts';
import {call} from '../../../scenarios/search/space/calls.ts';
import {requests} from '../../../scenarios/search/space/moves.ts';
import type {Setting} from '../../../scenarios/search/space/settings.ts';
import {flagNamed} from '../../../server-core/release/flags.ts';
import type {Action} from '../experiments/actions/action.ts';

export const CHANNELS = ['on the command line', 'in the environment', 'in a file'] as const;

export interface ServerStart {
  readonly options: Setting;
  readonly channel: (typeof CHANNELS)[number];
  /** It decides the keys of the file. */
  readonly release: string;
}

export const START_OF_SERVER = 'a start of etcd';

type Flags = Readonly<Record<string, string>>;

const REACHABLE: Flags = {
  'listen-client-urls': `http://0.0.0.0:${CLIENT_PORT}`,
  'advertise-client-urls': `http://server:${CLIENT_PORT}`,
};
const FILE = '/etcd.yaml';
const NANOSECONDS: Readonly<Record<string, number>> = {ms: 1e6, s: 1e9, m: 60e9, h: 3_600e9};

function flagsOf(options: Setting): Flags {
  const entries = (kind: string): [string, string][] =>
    options.filter(({of}) => of === kind).map(({name, value}) => [name, value]);
  const gates = entries('gate').map((entry) => entry.join('='));
  return {
    ...REACHABLE,
    ...Object.fromEntries(entries('flag')),
    ...(gates.length > 0 && {'feature-gates': gates.join()}),
  };
}

/** A flag that is newer than the tables has the type that its value looks like. */
function valueInFile(release: string, name: string, text: string): unknown {
  const type = flagNamed(name) === undefined ? undefined : typeOfKey(release, name);
  if (type === 'array') return text.split(',');
  if (type === 'string') return text;
  const [, amount, unit = ''] = /^(\d+)(ms|s|m|h)?$/.exec(text) ?? [];
  if (amount !== undefined) return Number(amount) * (NANOSECONDS[unit] ?? 1);
  return text === 'true' || (text !== 'false' && text);
}

/** JSON is YAML too. */
function fileOf(flags: Flags, release: string): string {
  const file: Record<string, unknown> = {};
  for (const [name, text] of Object.entries(flags)) {
    const [key = name, inner] = (keyOfFlag(release, name) ?? name).split('.');
    const value = valueInFile(release, name, text);
    file[key] = inner === undefined ? value : {...Object(file[key]), [inner]: value};
  }
  return JSON.stringify(file);
}

function commandOf({options, channel, release}: ServerStart): Move {
  const flags = flagsOf(options);
  const command = {do: 'command', name: START_OF_SERVER, host: 'server', program: 'etcd', isServer: true} as const;
  const entries = Object.entries(flags);
  if (channel === 'on the command line') return {...command, args: entries.map(([name, text]) => `--${name}=${text}`)};
  if (channel === 'in a file')
    return {...command, args: [`--config-file=${FILE}`], files: {[FILE]: fileOf(flags, release)}};
  const variables = entries.map(([name, text]) => [`ETCD_${name.toUpperCase().replaceAll('-', '_')}`, text]);
  return {...command, args: [], variables: Object.fromEntries(variables)};
}

const PROBES: readonly (readonly [string, PlannedCall])[] = [
  ['a put', call('KV/Put', {key: 'a', value: 'new'})],
  ['a read', call('KV/Range', {key: 'a'})],
  ['a call of Cluster/MemberList', call('Cluster/MemberList')],
  ['a call of Maintenance/Status', call('Maintenance/Status')],
  ...['/health', '/debug/pprof/', METRICS_PATH].map((path) => [`a GET of ${path}`, {op: 'http', path}] as const),
];

/** Those without TLS, and for others than peers. */
const portsOf = (flags: Flags): string[] =>
  Object.entries(flags)
    .filter(([name]) => /^listen-(?!peer).*urls$/.test(name))
    .flatMap(([, urls]) => [...urls.matchAll(/http:\/\/[^,]*:(\d+)/g)].map(([, port = '']) => port));

export function startOfServer(start: ServerStart): Action {
  const probes = portsOf(flagsOf(start.options)).flatMap((port) =>
    PROBES.map(([name, probe]) => ({...requests(`${name} on port ${port}`, probe), server: `server:${port}`})),
  );
  return {name: START_OF_SERVER, kind: 'command', subjects: [], moves: [commandOf(start), ...probes], rank: 0};
}
