// tools/upgrade-truth/past.ts: the past of a real cluster and the upgrade that its operator wants, as plain JSON, and how a seed draws them.
import {Random} from '../../base/random.ts';

export const FORMS = [
  'static-pod',
  'config-file',
  'environment',
  'systemd-unit',
  'command-line',
  'drop-in',
  'wrapper',
  'docker-run',
  'compose',
  'stateful-set',
] as const;
export type Form = (typeof FORMS)[number];

/** By the name of the flag, without dashes. */
export type Settings = Readonly<Record<string, string>>;

export type PastEvent =
  /** `many-writes`: enough for a raft snapshot. `fill`: until the quota raises an alarm. */
  | {readonly kind: 'few-writes' | 'many-writes' | 'v2-keys' | 'auth' | 'fill' | 'restart' | 'restore' | 'force-new'}
  /** `member`: a position in the list of members, modulo its length. */
  | {readonly kind: 'kill' | 'move' | 'remove'; readonly member: number}
  | {readonly kind: 'join'; readonly asLearner: boolean}
  | {readonly kind: 'upgrade'; readonly release: string};

/** For clients and peers. Peers always need a certificate. */
export interface Tls {
  readonly checksClients: boolean;
  /** Go rejects such a certificate from 1.23 on. */
  readonly hasNegativeSerial: boolean;
}

export interface RealPast {
  readonly created: string;
  readonly size: number;
  readonly events: readonly PastEvent[];
  readonly form: Form;
  /** Each release of the past gets those that it has. */
  readonly settings: Settings;
  readonly hasWalDir: boolean;
  readonly tls?: Tls | undefined;
  /** The releases of the upgrade or downgrade in question. */
  readonly route: readonly string[];
  /** Absent: in place. */
  readonly by?: 'replacing' | undefined;
}

/** In place of 10,000 or 100,000, so that many writes are cheap. */
export const SNAPSHOT_COUNT = 300;
const SMALL_QUOTA_BYTES = 2 * 1024 * 1024;

export const minorIn = (release: string): number => Number(release.split('.')[1]);
export const byAge = (one: string, other: string): number => one.localeCompare(other, 'en', {numeric: true});

export const presentRelease = ({created, events}: RealPast): string =>
  events.reduce((release, event) => (event.kind === 'upgrade' ? event.release : release), created);

/** What operators set: the name, the value, and the first and last minor that accept it. From `etcd --help` of each. */
const HABITS: readonly (readonly [string, string, number, number])[] = [
  ['enable-v2', 'true', 3, 5],
  ['proxy', 'off', 3, 5],
  ['debug', 'false', 3, 4],
  ['experimental-initial-corrupt-check', 'true', 3, 6],
  ['experimental-compaction-batch-limit', '500', 4, 6],
  ['logger', 'zap', 4, 7],
  ['pre-vote', 'true', 4, 7],
  ['metrics', 'extensive', 3, 7],
  ['auto-compaction-retention', '8', 3, 7],
  ['quota-backend-bytes', '8589934592', 3, 7],
  ['max-request-bytes', '10485760', 3, 7],
];
/** A key without a value, as in configuration files that were made from a template. */
const EMPTY_MODE = ['auto-compaction-mode', '', 3, 5] as const;

/** A release that knows the first one exits. */
const CONFLICTING_TLS = {'tls-min-version': 'TLS1.3', 'cipher-suites': 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256'};

/** The settings of the past that this release accepts. */
export function settingsOn(release: string, settings: Settings): Settings {
  const minor = minorIn(release);
  const isAccepted = ([name]: readonly [string, string]): boolean =>
    [...HABITS, EMPTY_MODE].every(([known, , first, last]) => known !== name || (first <= minor && minor <= last));
  return Object.fromEntries(Object.entries(settings).filter(isAccepted));
}

export const percent = (random: Random, numerator: number): boolean => random.chance({numerator, denominator: 100});

/** The same seed and releases give the same past. There must be two minors that follow each other. */
export function drawPast(seed: number, releases: readonly string[]): RealPast {
  const random = Random.fromSeed(seed).stream('upgrade-truth');
  const {before, route} = drawReleases(random, releases);
  const [created = '', now = ''] = [before[0], before.at(-1)];
  const size = random.pick([1, 1, 1, 3, 3, 3, 3, 3, 3, 5]);
  // As kubeadm and k3s make a cluster.
  const grows = size > 1 && minorIn(created) >= 4 && allowsLearners(created, before) && percent(random, 45);
  const hasV2 = minorIn(now) <= 5 && percent(random, 22);
  const events: PastEvent[] = grows ? joins(size - 1, true) : [];
  if (hasV2) events.push({kind: 'v2-keys'});
  const authAt = percent(random, 25) ? random.pick(before) : undefined;
  for (const release of before) {
    if (release !== created) events.push({kind: 'upgrade', release});
    if (release === authAt) events.push({kind: 'auth'});
    for (let left = random.below(3); left > 0; left--) events.push(...drawEvents(random, size, release, before));
    events.push({kind: percent(random, 45) ? 'many-writes' : 'few-writes'});
    if (percent(random, 20)) events.push({kind: 'restart'});
  }
  const isFull = percent(random, 5);
  if (isFull) events.push({kind: 'fill'});
  const form = random.pick(FORMS);
  const tls = percent(random, 40) ? drawTls(random, now) : undefined;
  const ignoresTlsVersion = byAge(now, '3.4.25') < 0 && ['environment', 'drop-in', 'compose'].includes(form);
  // The pods of a StatefulSet keep their names. Each new member costs seconds.
  const canReplace = form !== 'stateful-set' && size <= 3 && route.length === 1;
  const by = canReplace && percent(random, 25) ? 'replacing' : undefined;
  const settings = {
    ...(tls !== undefined && ignoresTlsVersion && percent(random, 50) ? CONFLICTING_TLS : {}),
    ...Object.fromEntries(HABITS.filter(() => percent(random, 18)).map(([name, value]) => [name, value])),
    ...(form === 'config-file' && percent(random, 40) ? {[EMPTY_MODE[0]]: EMPTY_MODE[1]} : {}),
    // Up to 3.3, the v2 API is on without the flag.
    ...(hasV2 && (minorIn(created) > 3 || percent(random, 30)) ? {'enable-v2': 'true'} : {}),
    ...(events.some(({kind}) => kind === 'many-writes') ? {'snapshot-count': `${SNAPSHOT_COUNT}`} : {}),
    ...(isFull ? {'quota-backend-bytes': `${SMALL_QUOTA_BYTES}`} : {}),
  };
  return {created, size: grows ? 1 : size, events, form, settings, hasWalDir: percent(random, 15), tls, route, by};
}

const drawTls = (random: Random, now: string): Tls => ({
  checksClients: percent(random, 70),
  hasNegativeSerial: byAge(now, '3.5.16') <= 0 && percent(random, 25),
});

/** `before` ends with the release that the cluster runs. No minor is skipped. */
function drawReleases(random: Random, releases: readonly string[]): {before: string[]; route: string[]} {
  const of = (minor: number): string[] => releases.filter((one) => minorIn(one) === minor).sort(byAge);
  const starts = releases.filter((one) => of(minorIn(one) + 1).length > 0);
  const withJob = releases.filter((one) => minorIn(one) >= 6 && of(minorIn(one) - 1).length > 0);
  const isDown = withJob.length > 0 && percent(random, 20);
  // Most clusters in use run 3.5.
  const now = random.pick(isDown ? withJob : [...starts, ...starts.filter((one) => minorIn(one) === 5)]);
  const before = [now];
  for (let oldest = now; before.length < 3 && percent(random, minorIn(oldest) === 6 ? 75 : 40);) {
    const patches = of(minorIn(oldest)).filter((one) => byAge(one, oldest) < 0);
    const older = [...patches, ...of(minorIn(oldest) - 1).slice(minorIn(oldest) === 6 ? -1 : 0)];
    // The past itself must succeed, and 3.7 cannot read the log of 3.5.
    if (older.length === 0 || (minorIn(now) >= 7 && minorIn(oldest) === 6)) break;
    oldest = random.pick(older);
    before.unshift(oldest);
  }
  if (isDown) return {before, route: [random.pick(of(minorIn(now) - 1))]};
  const route = [random.pick(of(minorIn(now) + 1))];
  for (let minor = minorIn(now) + 2; of(minor).length > 0 && percent(random, 30); minor++)
    route.push(random.pick(of(minor)));
  return {before, route};
}

/** The past itself must succeed: a cluster that has reached 3.6 had no stale learners (#19557). */
const allowsLearners = (release: string, before: readonly string[]): boolean =>
  before.every((one) => minorIn(one) < 6) || byAge(release, '3.5.20') >= 0;

const joins = (count: number, asLearner: boolean): PastEvent[] =>
  Array.from({length: count}, () => ({kind: 'join', asLearner}));

/** Something that happens on a release. Afterwards the cluster has its size again. */
function drawEvents(random: Random, size: number, release: string, before: readonly string[]): PastEvent[] {
  const member = random.below(size);
  const asLearner = minorIn(release) >= 4 && allowsLearners(release, before) && percent(random, 50);
  const replace: PastEvent[] = size < 3 ? [] : [{kind: 'remove', member}, ...joins(1, asLearner)];
  return random.pick<PastEvent[]>([
    [{kind: 'kill', member}],
    [{kind: 'kill', member}],
    [{kind: 'many-writes'}],
    [{kind: 'move', member}],
    [{kind: 'restore'}],
    [{kind: 'restore'}],
    size > 3 ? [] : [{kind: 'force-new'}, ...joins(size - 1, asLearner)],
    replace,
    replace,
  ]);
}
