// scenarios/search/space/settings.ts: the flags, feature gates and global variables of a binary, each with a value other than its
// default. They come from its help and its symbols, so those that a change adds are among them.

import {SECOND_US} from '../../../base/time-units.ts';
import {takesFlag} from '../../../cluster/engines/binary/binary-flags.ts';
import {locateBuild, supervisedOutput} from '../../../cluster/engines/binary/build-file.ts';
import {JWT_FLAG} from '../../../cluster/setup/token-key.ts';
import {splitUnsimulated} from '../../../cluster/setup/unsimulated-flags.ts';
import type {Build} from '../../../history/overrides.ts';
import {gateOfOldFlag} from '../../../server-core/release/feature-gates.ts';
import {IGNORED_FLAGS} from '../../../server-core/release/flags.ts';
import type {Flags} from '../../../server-core/server/qualify-flags.ts';
import {tableOf} from '../../../sim/linux/executable/go-table.ts';
import {integersOf} from '../../../sim/linux/executable/go-variables.ts';
import type {Plan} from '../../plan/plan.ts';
import {SIZE_NAME, TIMER_VARIABLE, thresholdsIn} from './thresholds.ts';

export interface Option {
  readonly of: 'flag' | 'gate' | 'variable';
  readonly name: string;
  readonly value: string;
  /** It makes something happen periodically, or after so long. */
  readonly timerUs?: number;
  /** It makes etcd reject requests, so it is of no use together with others. */
  readonly isLimit?: boolean;
}

export type Setting = readonly Option[];

export const nameOfSetting = (setting: Setting): string =>
  setting.map(({of, name, value}) => `${of === 'flag' ? '--' : ''}${name}=${value}`).join(' ');

/** Longer than an experiment without a long pause, and shorter than one with it. */
const TIMER_US = 2 * SECOND_US;
const SMALL = 2;

/** etcd rejects each change of members for five seconds after a start otherwise. The past has one learner already. */
const ALWAYS: Readonly<Record<string, string>> = {'strict-reconfig-check': 'false', 'max-learners': '2'};

/** etcdsim sets these itself, or they need files, other servers or other clients. */
const LEFT_ALONE =
  /^(?:name|help|version|config-file|feature-gates|cors|logger|bcrypt-cost|max-learners|heartbeat-interval|election-timeout|snapshot-count|force-new-cluster)$|^(?:initial-cluster|unsafe|raft-|proxy|socket|grpc-keepalive)|urls?$|dir$|catchup|cert|tls|file$|cipher|whitelist|discovery|\blog\b|tracing|pprof|mlock|v2|san-/;
const DURATION = /^(?:\d+(?:\.\d+)?(?:ms|s|m|h))+$/;
const TIMER_NAME = /-(?:time|interval|retention|period|timeout|duration)$/;
/** A pause between two batches of work must not become longer. */
const PAUSE_NAME = /sleep|batch/;
/** Just above what the past of an experiment needs, so that the larger actions exceed them. */
const LIMITS: readonly (readonly [RegExp, number])[] = [
  [/quota/, 90_000],
  [/bytes$/, 4_096],
  [/streams/, 8],
  [/\bmax\b/, 20],
];

function optionsOfFlag(name: string, byDefault: string, description: string): Option[] {
  const option = (value: unknown, more: Partial<Option> = {}): Option[] => [
    {of: 'flag', name, value: `${value}`, ...more},
  ];
  if (name === 'auth-token') return option(JWT_FLAG);
  if (byDefault === 'true' || byDefault === 'false') return option(byDefault === 'false');
  if (DURATION.test(byDefault) || TIMER_NAME.test(name))
    return PAUSE_NAME.test(name) ? option('5ms') : option(`${TIMER_US / SECOND_US}s`, {timerUs: TIMER_US});
  if (name.endsWith('-ttl')) return option(TIMER_US / SECOND_US, {timerUs: TIMER_US});
  const [, limit] = LIMITS.find(([pattern]) => pattern.test(name) && !/wals|snap/.test(name)) ?? [];
  if (limit !== undefined) return option(limit, {isLimit: true});
  if (/^\d+$/.test(byDefault) || /threshold|limit|count|size|entries/.test(name)) return option(SMALL);
  if (byDefault === '') return option(true);
  // The help names the other values in quotes or brackets, as in 'array' or (array and map).
  const listed = [...description.matchAll(/'([a-z]+)'|\((\w+) (?:and|or) (\w+)\b/g)].flatMap((match) => match.slice(1));
  return [...new Set(listed)].flatMap((value) =>
    value === undefined || value === byDefault ? [] : option(value, {isLimit: /mode/.test(name)}),
  );
}

/** A flag or a gate of a binary, with what its help says. The help is written by hand, so that can be nothing. */
export interface Described {
  readonly of: 'flag' | 'gate';
  readonly name: string;
  readonly byDefault: string;
  readonly description: string;
}

export function flagsInHelp(build: Build): Described[] {
  const help = supervisedOutput(locateBuild(build), ['etcd', '--help']);
  const entries = [...help.matchAll(/^ {2}--([\w-]+) *(.*)\n(.*)/gm)];
  const flags = (build.flags ?? [])
    .filter((name) => !IGNORED_FLAGS.test(name))
    .map((name): Described => {
      const [, , value = '', description = ''] = entries.find((entry) => entry[1] === name) ?? [];
      return {of: 'flag', name, byDefault: value.replaceAll("'", '').trim(), description};
    });
  const gates = [...help.matchAll(/^\s+(?!All)(\w+)=true\|false \(\w+ - default=(\w+)/gm)];
  return [
    ...flags,
    ...gates.map(([, name = '', byDefault = '']): Described => ({of: 'gate', name, byDefault, description: ''})),
  ];
}

/** Its values other than the default. */
export const otherValuesOf = ({of, name, byDefault, description}: Described): Option[] =>
  optionsOfFlag(name, byDefault, description).map((option) => ({...option, of}));

/** Those with which members still serve the clients of an experiment. */
function optionsOfMembers(all: readonly Described[]): Option[] {
  // etcd rejects a setting that is given under both names.
  const hasNewName = (name: string): boolean => {
    const newName = gateOfOldFlag(name)?.name ?? name.replace('experimental-', '');
    return newName !== name && all.some((one) => one.name === newName);
  };
  return all
    .filter(({of, name}) => of === 'gate' || !(LEFT_ALONE.test(name) || hasNewName(name)))
    .flatMap(otherValuesOf);
}

/** Reading the help starts the binary. */
const beyondModel = new Map<string, Flags[]>();

/** For the search, whose own table has the flags of the model. Limits are left out, because no check could know them. */
export function optionsBeyondModel(release: string, build: Build): Flags[] {
  return beyondModel.getOrInsertComputed(build.sha256, () =>
    optionsOfMembers(flagsInHelp(build))
      .filter(({isLimit}) => isLimit !== true)
      .map(({of, name, value}): Flags => (of === 'gate' ? {'feature-gates': `${name}=${value}`} : {[name]: value}))
      .filter((flags) => Object.keys(splitUnsimulated(release, flags).others).length > 0),
  );
}

/** The longest of its timers; 0: it has none. */
export const timerUsOf = (setting: Setting): number => Math.max(0, ...setting.map(({timerUs = 0}) => timerUs));

const NANOSECONDS_PER_US = 1_000;
/** The memory map and the pages of the database need their sizes, and the others belong to clients. */
const FIXED_VARIABLE = /^(?:v3|etcdmain|cache|common|bbolt|v3discovery)\.|mmap|^rafthttp\.(?:read|link|Conn)/i;

/** `packages`: those of etcd itself. */
function optionsOfVariables(path: string, packages: ReadonlySet<string>): Option[] {
  const file = tableOf(path)?.file;
  return [...integersOf(path)].flatMap(([name, address]): Option[] => {
    if (file === undefined || !packages.has(name.replace(/\..*/, '')) || FIXED_VARIABLE.test(name)) return [];
    const value = Number(file.read(address, 8).readBigInt64LE());
    const timerNs = TIMER_US * NANOSECONDS_PER_US;
    if (TIMER_VARIABLE.test(name))
      return value > 5 * timerNs ? [{of: 'variable', name, value: `${timerNs}`, timerUs: TIMER_US}] : [];
    const small = thresholdsIn(path).get(name)?.[0] ?? (/bytes/i.test(name) ? 4_096 : SMALL);
    return SIZE_NAME.test(name) && value > small ? [{of: 'variable', name, value: `${small}`}] : [];
  });
}

export function optionsOf(build: Build, packages: ReadonlySet<string>): Option[] {
  const path = locateBuild(build);
  return [...optionsOfMembers(flagsInHelp(build)), ...optionsOfVariables(path, packages)];
}

/** Can the binary be given this option? One that a change adds is not given to the baseline. */
export function takes(
  {of, name, value}: Option,
  {build, release}: {readonly build: Build; readonly release: string},
): boolean {
  if (of === 'variable') return integersOf(locateBuild(build)).has(name);
  return of === 'gate'
    ? build.gates?.includes(name) === true
    : build.flags?.includes(name) === true && takesFlag(name, value, release, build);
}

/** With the options that all these binaries take. */
export function clusterFieldsOf(
  setting: Setting,
  sides: readonly Parameters<typeof takes>[1][],
): Partial<Plan['cluster']> {
  const isTaken = (option: Option): boolean => sides.every((side) => takes(option, side));
  const always = Object.entries(ALWAYS).flatMap(([name, value]) =>
    [name, `experimental-${name}`]
      .map((one): Option => ({of: 'flag', name: one, value}))
      .filter(isTaken)
      .slice(0, 1),
  );
  const options = [...always, ...setting.filter(isTaken)];
  const entries = (kind: Option['of']) =>
    options.filter(({of}) => of === kind).map(({name, value}) => [name, value] as const);
  const gates = entries('gate').map((entry) => entry.join('='));
  const variables = entries('variable').map(([name, value]) => [name, Number(value)]);
  // A plan has a field of its own for this flag.
  const {'backend-batch-limit': batchLimit, ...flags} = Object.fromEntries(entries('flag'));
  return {
    ...(batchLimit !== undefined && {backendBatchLimit: Number(batchLimit)}),
    flags: {...flags, ...(gates.length > 0 && {'feature-gates': gates.join()})},
    ...(variables.length > 0 && {goVariables: Object.fromEntries(variables)}),
  };
}
