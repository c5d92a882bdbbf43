// cluster/setup/start-flags.ts: a member's command line as options of the simulated server. Most flags are read by the server itself
// (server-core/server/qualify-flags.ts); here are those that set timers and snapshots, which a scenario's plan has fields for.

import {InputError} from '../../base/input-error.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import type {ServerConfigInput} from '../../server-core/server/config.ts';
import type {MemberListener} from '../../server-core/server/listeners.ts';
import {listenersOf} from '../../server-core/server/listeners.ts';
import {flagsInScope} from '../../server-core/server/qualify-flags.ts';
import {readEnvironment} from './environment.ts';

type Flags = Readonly<Record<string, string>>;

/** A flag that takes a whole number, and the option that it sets. */
const NUMBERS: ReadonlyMap<string, 'snapshotCount' | 'snapshotCatchUpEntries' | 'backendBatchLimit' | 'tickMs'> =
  new Map([
    ['snapshot-count', 'snapshotCount'],
    ['experimental-snapshot-catchup-entries', 'snapshotCatchUpEntries'],
    ['snapshot-catchup-entries', 'snapshotCatchUpEntries'],
    ['backend-batch-limit', 'backendBatchLimit'],
    ['heartbeat-interval', 'tickMs'],
  ]);

const READ_HERE: readonly string[] = [...NUMBERS.keys(), 'name', 'initial-cluster-token', 'election-timeout'];

/** The options that these flags set, and the flags that the server reads itself. Throws InputError. */
export function configOfFlags(release: string, given: Flags): Partial<ServerConfigInput> {
  const {flags, shadowed: shadowedVariables} = readEnvironment(release, given);
  // Cases set some of these for all releases, and the simulation has them in each. A release rejects what is limited to it, and what it does not have.
  const read = new Map(
    [...flagsInScope(release, flags)]
      .filter(([name, {scope}]) => READ_HERE.includes(name) && (scope === '' || hasFlagNamed(release, name)))
      .map(([name, {text}]) => [name, text]),
  );
  const options: {-readonly [Key in keyof ServerConfigInput]?: ServerConfigInput[Key]} = {};
  for (const [name, text] of read) {
    const option = NUMBERS.get(name);
    if (option !== undefined) options[option] = wholeNumber(name, text);
    else if (name === 'name') options.name = text;
    else if (name === 'initial-cluster-token') options.clusterToken = text;
  }
  const election = read.get('election-timeout');
  if (election !== undefined) {
    options.electionTicks = Math.floor(wholeNumber('election-timeout', election) / (options.tickMs ?? 100));
  }
  const rest = Object.entries(flags).filter(([key]) => !read.has(key.replace(/^.*:/, '')));
  return {...options, flags: Object.fromEntries(rest), shadowedVariables};
}

/** The model takes both names of these settings in every release. Undefined: a binary of this one has neither. */
export function realNameOf(release: string, name: string): string | undefined {
  const option = NUMBERS.get(name);
  if (option === undefined || hasFlagNamed(release, name)) return name;
  return [...NUMBERS].find(([other, set]) => set === option && hasFlagNamed(release, other))?.[0];
}

/** One of these flags that the model takes in every release, and that a binary of this one would reject. */
export const flagOnlyOfModel = (release: string, flags: Flags): string | undefined =>
  Object.keys(flags).find((name) => realNameOf(release, name) === undefined);

/** The listeners that a command line and its environment give. */
export const listenersOfStart = ({
  release,
  flags,
}: {
  readonly release: string;
  readonly flags: Flags;
}): MemberListener[] => listenersOf(release, readEnvironment(release, flags).flags);

function wholeNumber(name: string, text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value) || value === 0) {
    throw new InputError(`--${name}=${text}: takes a whole number above 0`);
  }
  return value;
}
