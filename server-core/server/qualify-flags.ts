// server-core/server/qualify-flags.ts: converts etcd's command line to the options of a simulated server.
// Modelled: flags that a release does not have, values that it does not accept, flags that exclude each other, feature
// gates and the flags that they replaced. If etcd rejects something, the process exits with etcd's message. etcd:
// etcdmain/config.go, embed.Config.
// Not modelled: flags without effect on a simulated member, or that a plan sets elsewhere.
// Guarantee: none of them is ignored; each is an InputError with its name.

import {must} from '../../base/assert.ts';
import {NIL_POINTER} from '../../base/env/program-panic.ts';
import {InputError} from '../../base/input-error.ts';
import {nearestNames} from '../../base/nearest.ts';
import {
  EXPERIMENTAL,
  featureGatesOf,
  gateNamed,
  gateOfOldFlag,
  parseFeatureGates,
  RENAMED_FLAGS,
} from '../release/feature-gates.ts';
import {FlagRefusal} from '../release/flag-refusal.ts';
import type {FlagKind} from '../release/flags.ts';
import {flagNamed, flagsOf, hasFlag, hasFlagNamed} from '../release/flags.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {FLAG_CHANGES} from '../release/ledger/flags.ts';
import {LEASE_CHANGES} from '../release/ledger/lease.ts';
import {LEDGER_MINORS} from '../release/ledger/release-set.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {fixesOf, isOf0, minorOf, numbersOf, versionOf} from '../release/release.ts';
import {autoCompactionOf} from './compaction-flags.ts';
import type {AutoCompaction} from './compactor.ts';
import type {GivenFlag} from './flag-values.ts';
import {durationText, inexact, readBool, readDurationNs, readInteger, unreadable} from './flag-values.ts';
import {checkHttpListeners, checkPeerListeners} from './listen-urls.ts';
import type {V2Stage} from './start-flags.ts';
import {v2StagesOf} from './start-flags.ts';

/** Flags by name, without dashes. `3.6:max-learners` and `3.4.31:…` are given to members of that minor or release only. */
export type Flags = Readonly<Record<string, string>>;

/** The options that flags set; named as in ServerConfig. */
export interface FlagSettings {
  preVote?: boolean;
  clientUrls?: readonly string[];
  logger?: string;
  strictReconfigCheck?: boolean;
  quotaBackendBytes?: number;
  maxTxnOps?: number;
  maxRequestBytes?: number;
  backendBatchIntervalMs?: number;
  autoCompaction?: AutoCompaction | undefined;
  authToken?: string;
  authTokenTtl?: number;
  bcryptCost?: number;
  leaseCheckpoint?: boolean;
  leaseCheckpointPersist?: boolean;
  watchProgressNotifyUs?: number;
  downgradeCheckMs?: number;
  nextClusterVersionCompatible?: boolean;
  unsafeNoFsync?: boolean;
  enableV2?: boolean;
  enableGrpcGateway?: boolean;
  extensiveMetrics?: boolean;
  v2Deprecation?: V2Stage;
  maxLearners?: number;
  compactionBatchLimit?: number;
  compactionSleepMs?: number;
  bootstrapDefragMegabytes?: number;
  maxSnapshots?: number;
  slowApplyUs?: number;
  slowCallUs?: number;
  proxy?: ProxyMode;
  proxyFailureWaitMs?: number;
  proxyRefreshMs?: number;
  proxyDialTimeoutMs?: number;
  fallsBackToProxy?: boolean;
  initialCorruptCheck?: boolean;
  corruptCheckMs?: number;
  compactHashCheck?: boolean;
  compactHashCheckMs?: number;
}

/** The result of a command line: options, or the message with which the process exits. */
export type FlagOutcome =
  | {readonly kind: 'ok'; readonly settings: Readonly<FlagSettings>}
  | {readonly kind: 'refused'; readonly message: string};

/** How one flag is taken; `ms`: a duration in whole milliseconds, 0 where etcd has a meaning for it. */
type Setter = (settings: FlagSettings, given: GivenFlag) => void;

const bool =
  (
    field:
      | 'preVote'
      | 'strictReconfigCheck'
      | 'nextClusterVersionCompatible'
      | 'unsafeNoFsync'
      | 'enableV2'
      | 'enableGrpcGateway',
  ): Setter =>
  (settings, given) => {
    settings[field] = readBool(given);
  };

const integer =
  (
    kind: 'int' | 'uint',
    field:
      | 'quotaBackendBytes'
      | 'maxTxnOps'
      | 'maxRequestBytes'
      | 'authTokenTtl'
      | 'bcryptCost'
      | 'maxLearners'
      | 'maxSnapshots'
      | 'bootstrapDefragMegabytes'
      | 'proxyFailureWaitMs'
      | 'proxyRefreshMs'
      | 'proxyDialTimeoutMs',
  ): Setter =>
  (settings, given) => {
    settings[field] = readInteger(given, kind);
  };

const milliseconds =
  (
    field:
      | 'corruptCheckMs'
      | 'compactHashCheckMs'
      | 'downgradeCheckMs'
      | 'backendBatchIntervalMs'
      | 'compactionSleepMs',
  ): Setter =>
  (settings, given) => {
    const ns = readDurationNs(given);
    if (field === 'compactHashCheckMs' && ns <= 0) {
      throw new FlagRefusal(`--${given.name} must be >0 (set to ${durationText(ns)})`);
    }
    if (ns < 0) throw inexact(given, 'a time below zero is not simulated');
    if (ns % 1_000_000 !== 0) throw inexact(given, 'the time is simulated in whole milliseconds');
    // The backend keeps its default for zero. etcd: newBackend.
    if (field !== 'backendBatchIntervalMs' || ns > 0) settings[field] = ns / 1_000_000;
  };

/** A limit above which something is logged. */
const slowAbove =
  (field: 'slowApplyUs' | 'slowCallUs'): Setter =>
  (settings, given) => {
    const ns = readDurationNs(given);
    // Calls keep their default for zero. etcd: parseWarningUnaryRequestDuration.
    if (field === 'slowApplyUs' || ns !== 0) settings[field] = ns / 1_000;
  };

/** Flags that set one option each; those that were renamed stand under their new name. */
const SETTERS: ReadonlyMap<string, Setter> = new Map<string, Setter>([
  ['pre-vote', bool('preVote')],
  ['strict-reconfig-check', bool('strictReconfigCheck')],
  ['next-cluster-version-compatible', bool('nextClusterVersionCompatible')],
  ['unsafe-no-fsync', bool('unsafeNoFsync')],
  ['quota-backend-bytes', integer('int', 'quotaBackendBytes')],
  ['max-txn-ops', integer('uint', 'maxTxnOps')],
  ['max-request-bytes', integer('uint', 'maxRequestBytes')],
  ['auth-token', setToken],
  ['auth-token-ttl', integer('uint', 'authTokenTtl')],
  ['bcrypt-cost', integer('uint', 'bcryptCost')],
  ['max-learners', integer('int', 'maxLearners')],
  ['compaction-batch-limit', setCompactionBatch],
  ['compaction-sleep-interval', milliseconds('compactionSleepMs')],
  ['bootstrap-defrag-threshold-megabytes', integer('uint', 'bootstrapDefragMegabytes')],
  ['max-snapshots', integer('uint', 'maxSnapshots')],
  ['warning-apply-duration', slowAbove('slowApplyUs')],
  ['warning-unary-request-duration', slowAbove('slowCallUs')],
  ['corrupt-check-time', milliseconds('corruptCheckMs')],
  ['compact-hash-check-time', milliseconds('compactHashCheckMs')],
  ['downgrade-check-time', milliseconds('downgradeCheckMs')],
  ['backend-batch-interval', milliseconds('backendBatchIntervalMs')],
  ['watch-progress-notify-interval', setProgressInterval],
  ['enable-v2', bool('enableV2')],
  ['enable-grpc-gateway', bool('enableGrpcGateway')],
  ['metrics', (settings, {text}) => Object.assign(settings, {extensiveMetrics: text === 'extensive'})],
  ['proxy', setProxy],
  ['proxy-failure-wait', integer('uint', 'proxyFailureWaitMs')],
  ['proxy-refresh-interval', integer('uint', 'proxyRefreshMs')],
  ['proxy-dial-timeout', integer('uint', 'proxyDialTimeoutMs')],
]);

/** Whether the process is a proxy for the v2 API instead of a member: --proxy. */
export type ProxyMode = (typeof PROXY_MODES)[number];
const PROXY_MODES = ['off', 'readonly', 'on'] as const;

function setProxy(settings: FlagSettings, given: GivenFlag): void {
  const mode = PROXY_MODES.find((one) => one === given.text);
  if (mode === undefined) throw unreadable(given, 'invalid value');
  settings.proxy = mode;
}

function setCompactionBatch(settings: FlagSettings, given: GivenFlag): void {
  settings.compactionBatchLimit = readInteger(given, 'int');
  if (settings.compactionBatchLimit < 0) throw inexact(given, 'a limit below zero is not simulated');
}

/** The kind of tokens and its options, which the member reads later in its start. */
function setToken(settings: FlagSettings, {text}: GivenFlag): void {
  settings.authToken = text;
}

/** Flags for which a plan has a place of its own. */
const SET_ELSEWHERE: ReadonlyMap<string, string> = new Map([
  ['heartbeat-interval', 'cluster.tickMs sets it'],
  ['election-timeout', 'cluster.tickMs and cluster.electionTicks set it'],
  ['snapshot-count', 'cluster.snapshotCount sets it'],
  ['snapshot-catchup-entries', 'cluster.snapshotCatchUpEntries sets it'],
  ['backend-batch-limit', 'cluster.backendBatchLimit sets it'],
  ['force-new-cluster', 'the step force-new-cluster sets it'],
]);

/** Flags that change only what a process logs, or where. They are accepted, so that the flags of a real cluster can be copied. */
const LOGGING: readonly string[] = [
  'debug',
  'enable-log-rotation',
  'log-format',
  'log-level',
  'log-output',
  'log-outputs',
  'log-package-levels',
  'log-rotation-config-json',
];

/** Flags with an effect on simulated members of 0.4. */
const READ_BY_0_4: readonly string[] = [
  'cluster-active-size',
  'cluster-remove-delay',
  'cluster-sync-interval',
  'max-retry-attempts',
  'peer-election-timeout',
  'peer-heartbeat-interval',
  'snapshot',
];

/** Flags that are read together with others. */
const READ_TOGETHER: readonly string[] = [
  'auto-compaction-mode',
  'auto-compaction-retention',
  'feature-gates',
  'v2-deprecation',
];

/**
 * The options that a command line sets for a server of this release, or its error at start. Throws InputError for a
 * flag that no release has, and for one that is not simulated.
 */
export function qualifyFlags(release: string, flags: Flags): FlagOutcome {
  const given = flagsFor(release, flags);
  const settings: FlagSettings = {};
  try {
    for (const flag of given) takeFlag(release, settings, flag);
    applyGates(release, settings, given);
    checkTogether(release, given);
    checkV2Stage(settings);
    checkCheckpointWarning(release, settings);
    storeCheckpointsIfFixed(release, settings);
    const texts = new Map(given.map(({name, text}) => [name, text]));
    const autoCompaction = autoCompactionOf(release, texts);
    if (autoCompaction !== undefined) settings.autoCompaction = autoCompaction;
  } catch (error) {
    if (error instanceof FlagRefusal) return {kind: 'refused', message: error.message};
    throw error;
  }
  return {kind: 'ok', settings};
}

/** False: only a real etcd can take it. A mistake that the model can name counts as simulated, so that it is named. */
export function isSimulatedFlag(release: string, name: string, text: string): boolean {
  if (name.startsWith('-') || SET_ELSEWHERE.has(renamedFrom(name) ?? name)) return true;
  try {
    qualifyFlags(release, {[name]: text});
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** `3.6:max-learners`, also with a release or a build; a `v` in front of it is ignored. */
const SCOPED = /^(?:v?(\d+\.\d+(?:\.\d+(?:[-+][\w.+-]+)?)?):)?(.*)$/;

/** The releases or minors that flags are limited to. */
export function scopesOf(flags: Flags): string[] {
  return Object.keys(flags).flatMap((key) => SCOPED.exec(key)?.[1] ?? []);
}

/** Is that release, or its minor, the one that a flag is limited to? */
export const isInScope = (release: string, scope: string): boolean =>
  scope === release || scope === versionOf(release) || scope === numbersOf(release) || scope === minorOf(release);

/** What a member of that release is given. */
function flagsFor(release: string, flags: Flags): GivenFlag[] {
  for (const name of Object.keys(flags).map(nameIn)) {
    if (name.startsWith('-')) throw new InputError(`${name}: flags are written without dashes in front`);
    if (flagNamed(name) !== undefined) continue;
    const nearest = nearestNames(name, flagsOf(release)).join();
    throw new InputError(
      `--${name}: etcd has no such flag from 3.0 to ${LEDGER_MINORS.at(-1)}; the nearest is --${nearest}`,
    );
  }
  return [...flagsInScope(release, flags)].map(([name, {text}]) => ({name, text}));
}

const nameIn = (key: string): string => must(SCOPED.exec(key), 'every text matches')[2] ?? '';

/**
 * The flags that are for members of that release, by name, in order; `scope` is empty for a flag that is for all. What is limited to its release beats
 * its minor, and that the rest.
 */
export function flagsInScope(
  release: string,
  flags: Flags,
): ReadonlyMap<string, {readonly text: string; readonly scope: string}> {
  const chosen = new Map<string, {readonly text: string; readonly scope: string}>();
  for (const [key, text] of Object.entries(flags)) {
    const [, scope = ''] = must(SCOPED.exec(key), 'every text matches');
    if (scope !== '' && !isInScope(release, scope)) continue;
    const name = nameIn(key);
    const before = chosen.get(name);
    if (before === undefined || scope.length > before.scope.length) chosen.set(name, {text, scope});
  }
  return chosen;
}

/** Takes one flag. Throws FlagRefusal as the flag package ends the process, InputError for what is not simulated. */
function takeFlag(release: string, settings: FlagSettings, given: GivenFlag): void {
  const {name} = given;
  const flag = must(flagNamed(name), 'the flag was looked up before');
  if (!hasFlag(release, flag)) throw new FlagRefusal(`flag provided but not defined: -${name}`);
  // These are read where the member is started: cluster/control/members/start-of-0-4.ts.
  if (isOf0(release) && READ_BY_0_4.includes(name)) return;
  if (gateOfOldFlag(name) !== undefined) {
    readBool(given);
    return;
  }
  if (name === 'v2-deprecation') return setV2Stage(release, settings, given);
  if (name === 'logger') return setLogger(release, settings, given);
  if (name === 'advertise-client-urls') return setClientUrls(release, settings, given);
  if (name === 'discovery-fallback' && hasFlagNamed(release, 'proxy')) return setFallback(settings, given);
  if (name === 'listen-peer-urls') return checkPeerListeners(release, given);
  if (name === 'listen-client-http-urls' || name === 'listen-metrics-urls') return checkHttpListeners(release, given);
  if (READ_TOGETHER.includes(name)) return;
  const newName = renamedFrom(name) ?? name;
  const setter = SETTERS.get(newName);
  if (setter !== undefined) return setter(settings, given);
  checkKind(flag.kind, given);
  if (LOGGING.includes(name)) return;
  throw new InputError(`--${name}: ${SET_ELSEWHERE.get(newName) ?? 'the model does not simulate it'}`);
}

/** A bad value ends the process whether or not the flag is simulated. */
function checkKind(kind: FlagKind, given: GivenFlag): void {
  if (kind === 'bool') readBool(given);
  if (kind === 'int' || kind === 'uint') readInteger(given, kind);
  if (kind === 'duration') readDurationNs(given);
}

/** `experimental-corrupt-check-time` -> `corrupt-check-time`. */
function renamedFrom(name: string): string | undefined {
  const short = name.startsWith(EXPERIMENTAL) ? name.slice(EXPERIMENTAL.length) : '';
  return RENAMED_FLAGS.includes(short) ? short : undefined;
}

/** Both names of one flag exclude each other. etcd 3.6: experimentalFlagMigrationMap. */
function checkTogether(release: string, given: readonly GivenFlag[]): void {
  if (featureGatesOf(release).length === 0) return;
  for (const {name} of given) {
    const short = renamedFrom(name);
    if (short === undefined || !given.some((other) => other.name === short)) continue;
    throw new FlagRefusal(`cannot set --${name} and --${short} at the same time, please use --${short} only`);
  }
}

/** A member that only writes to the v2 store cannot serve it. etcd 3.5: serveClients. */
function checkV2Stage({enableV2 = false, v2Deprecation = 'not-yet'}: FlagSettings): void {
  if (!enableV2 || v2Deprecation === 'not-yet') return;
  throw new FlagRefusal(`--enable-v2 and --v2-deprecation=${v2Deprecation} are mutually exclusive`);
}

/** The start logs a warning with zap's logger, which does not exist if capnslog is the logger. etcd: Config.Validate. */
function checkCheckpointWarning(release: string, settings: FlagSettings): void {
  const {leaseCheckpoint = false, leaseCheckpointPersist = false, logger} = settings;
  const isWarned = leaseCheckpoint && !leaseCheckpointPersist;
  if (isWarned && logger !== 'zap' && switchesOf(FLAG_CHANGES, release).exitsAtCheckpointWarning) {
    throw new FlagRefusal(NIL_POINTER);
  }
}

/** The fix of #13508 came with a flag of its own. A build of an older release with the fix alone has no such flag, and stores checkpoints without it. */
function storeCheckpointsIfFixed(release: string, settings: FlagSettings): void {
  const isFixed = switchesOf(LEASE_CHANGES, release).storesCheckpoints && fixesOf(release).length > 0;
  const hasOwnFlag = hasFlagNamed(release, 'experimental-enable-lease-checkpoint-persist');
  if (isFixed && !hasOwnFlag && settings.leaseCheckpoint === true) settings.leaseCheckpointPersist = true;
}

/** Zero stands for ten minutes here and there. */
function setProgressInterval(settings: FlagSettings, given: GivenFlag): void {
  const ns = readDurationNs(given);
  if (ns < 0) throw inexact(given, 'a time below zero is not simulated');
  if (ns % 1_000 !== 0) throw inexact(given, 'the time is simulated in whole microseconds');
  settings.watchProgressNotifyUs = ns / 1_000;
}

/** What a member does for which the discovery service has no place. */
function setFallback(settings: FlagSettings, given: GivenFlag): void {
  if (given.text !== 'proxy' && given.text !== 'exit') throw unreadable(given, 'invalid value');
  settings.fallsBackToProxy = given.text === 'proxy';
}

/** etcd: setupLogging. */
function setLogger(release: string, settings: FlagSettings, {text}: GivenFlag): void {
  const {logsWithZap} = switchesOf(START_CHANGES, release);
  if (logsWithZap && text === 'capnslog') throw new FlagRefusal('--logger=capnslog is removed in v3.5');
  if (text !== 'zap' && text !== 'capnslog') throw new FlagRefusal(`unknown logger option ${JSON.stringify(text)}`);
  settings.logger = text;
}

/** What the member list contains; clients of the simulation connect to the member itself. etcd: checkHostURLs. */
function setClientUrls(release: string, settings: FlagSettings, given: GivenFlag): void {
  const urls = given.text.split(',');
  if (!urls.every((url) => /^http:\/\/[^/:]*:\d+$/.test(url)))
    throw inexact(given, 'only http://HOST:PORT is simulated');
  const {rejectsUrlWithoutHost, namesUrlFormats} = switchesOf(START_CHANGES, release);
  const bad = urls.find((url) => url.startsWith('http://:'));
  if (bad !== undefined && rejectsUrlWithoutHost) {
    const formats = namesUrlFormats
      ? 'in the format "host:port", "unix:/path/to/socket" or "unixs:/path/to/socket"'
      : '"host:port"';
    throw new FlagRefusal(`--${given.name} "${given.text}" must be ${formats} (unexpected empty host (${bad}))`);
  }
  settings.clientUrls = urls;
}

/** One of the release's stages; the effect is that of those it supports. */
function setV2Stage(release: string, settings: FlagSettings, given: GivenFlag): void {
  const {known: v2Stages, honoured} = v2StagesOf(release);
  const stage = v2Stages.find((one) => one === given.text);
  const wrong = given.text.split(',').find((one) => !v2Stages.some((known) => known === one));
  if (wrong !== undefined) throw unreadable(given, `invalid value ${JSON.stringify(wrong)}`);
  if (stage === undefined) throw inexact(given, 'several stages at once are not simulated');
  if (honoured.includes(stage)) settings.v2Deprecation = stage;
}

/** Gates that the simulation has an option for. */
const GATE_FIELDS: ReadonlyMap<
  string,
  'initialCorruptCheck' | 'compactHashCheck' | 'leaseCheckpoint' | 'leaseCheckpointPersist'
> = new Map([
  ['InitialCorruptCheck', 'initialCorruptCheck'],
  ['CompactHashCheck', 'compactHashCheck'],
  ['LeaseCheckpoint', 'leaseCheckpoint'],
  ['LeaseCheckpointPersist', 'leaseCheckpointPersist'],
]);

/** --feature-gates, and the flags that gates took the place of. */
function applyGates(release: string, settings: FlagSettings, given: readonly GivenFlag[]): void {
  const text = given.find(({name}) => name === 'feature-gates')?.text ?? '';
  const oldFlags = new Map(
    given.filter(({name}) => gateOfOldFlag(name) !== undefined).map((one) => [one.name, readBool(one)]),
  );
  if (text === '' && oldFlags.size === 0) return;
  const hasGates = featureGatesOf(release).length > 0;
  for (const [name, isOn] of parseFeatureGates(release, text, oldFlags)) {
    const {oldFlag, isOnByDefault} = must(gateNamed(name), 'a gate that was set is one that there is');
    const field = GATE_FIELDS.get(name);
    if (field !== undefined) settings[field] = isOn;
    else if (isOn !== isOnByDefault) {
      const what = hasGates ? `feature gate ${name}` : `--${oldFlag}`;
      throw new InputError(`${what}=${isOn}: the model does not simulate it`);
    }
  }
}
