// deployment/steps/flags.ts: the user's flags on the way of an upgrade. Some releases do not start with flags that others need, so an operator changes
// them together with the binary.

import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {FlagRefusal} from '../../cluster/clients/tls/flag-conflicts.ts';
import {tlsRefusal} from '../../cluster/clients/tls/flag-conflicts.ts';
import {ALWAYS_GIVEN} from '../../cluster/setup/environment.ts';
import {configOfFlags} from '../../cluster/setup/start-flags.ts';
import type {FlagForm} from '../../server-core/release/flag-forms.ts';
import {flagsWith, formsIn, formsOf} from '../../server-core/release/flag-forms.ts';
import {flagNamed, hasFlagNamed} from '../../server-core/release/flags.ts';
import {parseDuration} from '../../server-core/server/flag-values.ts';
import {flagsInScope, qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import {refusedValue} from './refused-values.ts';

/** Flags by name, without dashes. `3.6:max-learners`: a setting of a configuration that only this later minor reads. */
export type UserFlags = Readonly<Record<string, string>>;

const forAll = (flags: UserFlags): UserFlags =>
  Object.fromEntries(Object.entries(flags).filter(([key]) => !key.includes(':')));

/** Each cluster that is tried has its own number of writes between two snapshots. */
const SET_BY_RUNS: readonly string[] = [
  'snapshot-count',
  'snapshot-catchup-entries',
  'experimental-snapshot-catchup-entries',
];

/** What an operator changes in the command line of a member that gets this release. Each text is a flag as it is typed. */
export interface FlagStep {
  readonly from: string;
  readonly release: string;
  /** The release has nothing with the same meaning. */
  readonly removed: readonly string[];
  readonly replaced: readonly string[];
  /** What takes the place of `replaced`. */
  readonly by: readonly string[];
}

type Outcome =
  | {readonly kind: 'ok' | 'not-simulated'}
  /** The member exits with this message. */
  | {readonly kind: 'refused'; readonly message: string};

/** Throws InputError for flags that no release has, and for values that the simulation cannot read. */
function outcomeOf(release: string, forms: readonly FlagForm[]): Outcome {
  const missing = forms.find(({name}) => flagNamed(name) !== undefined && !hasFlagNamed(release, name));
  if (missing !== undefined) return {kind: 'refused', message: `flag provided but not defined: -${missing.name}`};
  const {flags = {}} = configOfFlags(release, flagsWith(forms));
  try {
    return qualifyFlags(release, flags);
  } catch (error) {
    if (!(error instanceof InputError) || forms.some(({name}) => flagNamed(name) === undefined)) throw error;
    return {kind: 'not-simulated'};
  }
}

/** The clients of an upgrade use one URL of each member, for gRPC and for HTTP. */
const isSimulated = (release: string, form: FlagForm): boolean => {
  const {kind} = outcomeOf(release, [form]);
  return kind === 'refused' || (kind === 'ok' && form.name !== 'listen-client-http-urls');
};

/** Throws InputError if members of that release do not start with these flags. */
export function requireFlags(release: string, flags: UserFlags): void {
  const {proxy = 'off'} = flags;
  if (proxy !== 'off')
    throw new InputError(
      `--flags: with --proxy=${proxy}, the process is a proxy and no member; give the flags of a member`,
    );
  const notStarting = (message: string): InputError =>
    new InputError(`--flags: etcd ${release} does not start with them: ${message}`);
  const refused = refusedValue(release, flags);
  if (refused !== undefined) throw notStarting(refused.message);
  const forms = formsOf(flags);
  for (const form of forms) outcomeOf(release, [form]);
  const outcome = outcomeOf(
    release,
    forms.filter((form) => isSimulated(release, form)),
  );
  if (outcome.kind === 'refused') throw notStarting(outcome.message);
}

/** For each of the user's flags, what a member of that release gets in its place. */
function formsFor(release: string, flags: UserFlags): (readonly FlagForm[])[] {
  const forms = formsOf(forAll(flags)).map((form) => formsIn(release, form));
  // The release has these flags, but it can reject their values.
  for (;;) {
    const used = forms.flat().filter((form) => isSimulated(release, form));
    const refusal = (without: readonly FlagForm[]): string | undefined => {
      const outcome = outcomeOf(
        release,
        used.filter((form) => !without.includes(form)),
      );
      return outcome.kind === 'refused' ? outcome.message : undefined;
    };
    const message = refusal([]);
    if (message === undefined) return forms;
    const cause = forms.find((one) => refusal(one) === undefined) ?? forms.find((one) => refusal(one) !== message);
    forms[forms.indexOf(must(cause, 'a release rejects one of the flags', {release, message}))] = [];
  }
}

/** The same by the name of the user's flag. */
export function formsByFlag(release: string, flags: UserFlags): Map<string, readonly FlagForm[]> {
  const forms = formsFor(release, flags);
  const byName = new Map<string, readonly FlagForm[]>();
  for (const [i, {name}] of formsOf(flags).entries())
    byName.set(name, [...(byName.get(name) ?? []), ...(forms[i] ?? [])]);
  return byName;
}

/** A flag with which a member of that release exits, and its message; undefined: it starts. */
export function refusalOf(release: string, flags: UserFlags): FlagRefusal | undefined {
  const isNumber = ({name, text}: FlagForm): boolean =>
    !/^u?int$/.test(flagNamed(name)?.kind ?? '') || /^[+-]?\d/.test(text);
  const wrong = formsOf(flags).find((form) => !isNumber(form));
  if (wrong !== undefined)
    return {name: wrong.name, message: `invalid value ${JSON.stringify(wrong.text)} for flag -${wrong.name}`};
  const refused = refusedValue(release, flags);
  if (refused !== undefined) return refused;
  const forms = formsOf(flags).filter((form) => isSimulated(release, form));
  const messageWithout = (name: string): string | undefined => {
    const outcome = outcomeOf(
      release,
      forms.filter((form) => form.name !== name),
    );
    return outcome.kind === 'refused' ? outcome.message : undefined;
  };
  const message = messageWithout('');
  if (message === undefined)
    return tlsRefusal(flagsWith(formsOf(flags).filter(({name}) => hasFlagNamed(release, name))));
  const cause =
    forms.find(({name}) => messageWithout(name) === undefined) ??
    forms.find(({name}) => messageWithout(name) !== message);
  return {name: must(cause, 'a release rejects one of the flags', {release, message}).name, message};
}

/** The value matters only if the release has the flag. */
const typed = (release: string, name: string, text: string): string =>
  hasFlagNamed(release, name) ? `--${name}=${text}` : `--${name}`;

/** What changes between two releases; undefined: nothing. */
export function flagStep(from: string, to: string, flags: UserFlags): FlagStep | undefined {
  const [old, next] = [formsFor(from, flags), formsFor(to, flags)];
  const [before, after] = [flagsWith(old.flat()), flagsWith(next.flat())];
  const changed = Object.entries(before).filter(([name, text]) => after[name] !== text);
  const isLost = ([name]: readonly [string, string]): boolean =>
    after[name] === undefined &&
    old.every((forms, i) => forms.every((one) => one.name !== name) || next[i]?.length === 0);
  const text = ([name, value]: readonly [string, string]): string => typed(to, name, value);
  const by = Object.entries(after).filter(([name, value]) => before[name] !== value);
  if (changed.length + by.length === 0) return undefined;
  // What takes the place of a flag can be there already.
  const [removed, replaced] =
    by.length === 0 ? [changed, []] : [changed.filter(isLost), changed.filter((one) => !isLost(one))];
  return {from, release: to, removed: removed.map(text), replaced: replaced.map(text), by: by.map(text)};
}

/**
 * The flags of a simulated or real cluster on this way. Each flag is limited to its release. Flags that are not simulated are given only to releases
 * that reject them. `keeps`: the operator does not change the flags of the first release.
 */
export function flagsOnRoute(releases: readonly string[], flags: UserFlags, keeps: boolean): UserFlags {
  const [first = ''] = releases;
  const own = releases.flatMap((release) => {
    const forms = formsInUse(release, flags, keeps ? first : release);
    return Object.entries(flagsWith(forms.filter((form) => isGiven(release, form)))).map(
      ([name, text]) => [`${release}:${name}`, text] as const,
    );
  });
  return Object.fromEntries(own);
}

/** The user's flags as they are written for `writtenFor`, and those that only this release begins to read. */
export function formsInUse(release: string, flags: UserFlags, writtenFor = release): FlagForm[] {
  const later = [...flagsInScope(release, flags)].filter(
    ([name, {scope}]) => scope !== '' && hasFlagNamed(release, name),
  );
  return [
    ...formsFor(writtenFor, flags).flat(),
    ...formsOf(Object.fromEntries(later.map(([name, {text}]) => [name, text]))),
  ];
}

function isGiven(release: string, form: FlagForm): boolean {
  const {kind} = outcomeOf(release, [form]);
  if (kind === 'refused') return true;
  return kind === 'ok' && ![...ALWAYS_GIVEN, ...SET_BY_RUNS].includes(form.name);
}

/** The user's flags of which only the name and the kind of value were checked, as they are typed. */
export function uncheckedFlags(release: string, flags: UserFlags): string[] {
  const forms = formsOf(forAll(flags)).filter(
    (form) => !ALWAYS_GIVEN.includes(form.name) && !isSimulated(release, form),
  );
  return [...new Set(forms.map(({name}) => `--${name}`))];
}

/** Certificates, addresses, logs, profiles, the first start, and old files: they change nothing that the clients and members of a run observe. */
const WITHOUT_EFFECT =
  /cert|key-file|ca-file|crl|tls|cipher|-san-|log|tracing|warning-|pprof|metrics|socket-|mlock|discovery|^proxy|^(wal-dir|max-snapshots|max-wals|cors|enable-grpc-gateway)$/;

/**
 * A second listener, the layout of the database's file and the speed of work on it, and how soon the first election begins: real members differ by
 * these in the same way before and after an upgrade. The last are flags of 0.4 that etcd ignores.
 */
const SAME_ANSWERS =
  /listen-client-http-urls|freelist-type|bootstrap-defrag|compaction-sleep|-on-defrag|shared-buffer|tick-advance|^(cluster-.*|peer-(election|heartbeat)-.*|snapshot|v|vv)$/;
const SAME_ANSWERS_GATE = /^(StopGRPCServiceOnDefrag|TxnModeWriteWithSharedBuffer|SetMemberLocalAddr)=/;

/** Values that a member has without the flag, too. */
const DEFAULT_VALUES: UserFlags = {
  'force-new-cluster': 'false',
  'grpc-keepalive-interval': '2h',
  'grpc-keepalive-min-time': '5s',
  'grpc-keepalive-timeout': '20s',
  'host-whitelist': '*',
  'max-concurrent-streams': '4294967295',
  'raft-read-timeout': '5s',
  'raft-write-timeout': '5s',
};

/** Those of `uncheckedFlags` that change what clients or members observe. Runs without them say nothing certain about the user's cluster. */
export function decisiveFlags(release: string, flags: UserFlags): string[] {
  const matters = formsOf(flags).filter(
    (form) =>
      !WITHOUT_EFFECT.test(form.name) &&
      !SAME_ANSWERS.test(form.name) &&
      !SAME_ANSWERS_GATE.test(form.text) &&
      !isDefault(form),
  );
  return uncheckedFlags(release, flagsWith(matters));
}

/** `2h0m0s` is `2h`, and `False` is `false`. */
function isDefault({name, text}: FlagForm): boolean {
  const plain = (value: string): string | number => {
    const duration = parseDuration(value);
    return duration.kind === 'ok' ? duration.ns : value.toLowerCase();
  };
  const usual = DEFAULT_VALUES[name];
  return usual !== undefined && plain(usual) === plain(text);
}
