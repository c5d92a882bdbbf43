// cluster/setup/environment.ts: environment variables among the flags of a member: `ETCD_PRE_VOTE` sets --pre-vote. etcd: pkg/flags, SetFlagsFromEnv.
import {hasFlagNamed} from '../../server-core/release/flags.ts';

type Flags = Readonly<Record<string, string>>;

const PREFIX = 'ETCD_';

/** Flags that the cluster gives every member. */
export const ALWAYS_GIVEN: readonly string[] = [
  'name',
  'data-dir',
  'listen-peer-urls',
  'initial-advertise-peer-urls',
  'listen-client-urls',
  'advertise-client-urls',
  'initial-cluster',
  'initial-cluster-token',
  'initial-cluster-state',
];

/** The command line, and the environment variables: names in capitals. */
export function splitEnvironment(flags: Flags): {readonly commandLine: Flags; readonly variables: Flags} {
  const isVariable = ([name]: readonly [string, string]): boolean =>
    name.startsWith(PREFIX) || /^[A-Z][A-Z\d_]+$/.test(name);
  const entries = Object.entries(flags);
  return {
    commandLine: Object.fromEntries(entries.filter((entry) => !isVariable(entry))),
    variables: Object.fromEntries(entries.filter(isVariable)),
  };
}

/**
 * The flags that a member of this release reads. Variables set what the command line does not; `shadowed` are those whose flag is on
 * the command line. A variable for a flag that the release does not have is ignored.
 */
export function readEnvironment(
  release: string,
  flags: Flags,
): {readonly flags: Flags; readonly shadowed: readonly string[]} {
  const {commandLine, variables} = splitEnvironment(flags);
  const given = new Set([...ALWAYS_GIVEN, ...Object.keys(commandLine).map((name) => name.replace(/^.*:/, ''))]);
  const read: Record<string, string> = {...commandLine};
  const shadowed: string[] = [];
  for (const [variable, text] of Object.entries(variables)) {
    const name = variable.slice(PREFIX.length).toLowerCase().replaceAll('_', '-');
    // A variable for Go's runtime is left among the flags, so that the model rejects it.
    if (!variable.startsWith(PREFIX)) read[variable] = text;
    if (!variable.startsWith(PREFIX) || !hasFlagNamed(release, name)) continue;
    if (given.has(name)) shadowed.push(variable);
    else if (text !== '') read[name] = text;
  }
  return {flags: read, shadowed};
}
