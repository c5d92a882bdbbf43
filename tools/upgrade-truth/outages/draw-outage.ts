// tools/upgrade-truth/outages/draw-outage.ts: how a seed draws an outage.
import {Random} from '../../../base/random.ts';
import {FORMS, type Form, minorIn, type PastEvent, percent} from '../past.ts';
import {
  DATABASE_DAMAGES,
  type Damage,
  hasAny,
  MISHANDLINGS,
  MISTAKES,
  type Outage,
  quorumOf,
  SNAP_DAMAGES,
  WAL_DAMAGES,
} from './outage.ts';

/** By how often each is drawn. `minority`: the other members go on. `unnoticed`: the damaged member goes on too. */
const KINDS = {any: 6, minority: 4, unnoticed: 2, 'torn-tail': 3, 'old-disks': 2, away: 3, healthy: 2};
type Kind = keyof typeof KINDS;

const SYSTEMD_FORMS: readonly Form[] = [
  'config-file',
  'environment',
  'systemd-unit',
  'command-line',
  'drop-in',
  'wrapper',
];
/** Each is before a snapshot of raft or after several. */
const WRITE_COUNTS = [3, 20, 70];

/** The positions of `count` members. */
function drawMembers(random: Random, size: number, count: number): number[] {
  const first = random.below(size);
  return Array.from({length: count}, (_, at) => (first + at) % size);
}

function drawSize(random: Random, kind: Kind): number {
  if (kind === 'minority') return random.pick([3, 3, 3, 3, 5]);
  if (kind === 'away') return random.pick([2, 3, 3, 3, 3, 5]);
  return random.pick(kind === 'torn-tail' || kind === 'unnoticed' ? [1, 1, 3] : [1, 1, 2, 3, 3, 3, 3, 3, 3, 5]);
}

/** One or two, for one member. */
function drawDamage(random: Random, size: number, form: Form): Damage[] {
  if (percent(random, 18)) return [random.pick(['wiped', 'gone', 'old-disk'] as const)];
  // The pods of a StatefulSet keep their addresses.
  const mishandlings = MISHANDLINGS.filter((one) => (one === 'moved' ? form !== 'stateful-set' : size >= 3));
  const all: Damage[] = [...DATABASE_DAMAGES, ...SNAP_DAMAGES, ...WAL_DAMAGES];
  const first = random.pick(mishandlings.length > 0 && percent(random, 25) ? mishandlings : all);
  const own = [DATABASE_DAMAGES, SNAP_DAMAGES, WAL_DAMAGES].find((list) => hasAny(list, first));
  // A member that was founded has none of the writes whose places are damaged.
  if (first.startsWith('founded') || percent(random, 60)) return [first];
  return [first, random.pick(all.filter((one) => !hasAny(own, one)))];
}

function drawDamages(random: Random, kind: Kind, size: number, form: Form): Damage[][] {
  const on = (count: number, draw: () => Damage[]): Damage[][] => {
    const chosen = drawMembers(random, size, count);
    return Array.from({length: size}, (_, at) => (chosen.includes(at) ? draw() : []));
  };
  const any = (): Damage[] => drawDamage(random, size, form);
  switch (kind) {
    case 'any':
      return on(1 + random.below(size), any);
    case 'minority':
      return on(1 + random.below(size - quorumOf(size)), any);
    case 'unnoticed':
      return on(1, () => [percent(random, 75) ? 'changed-wal' : random.pick(SNAP_DAMAGES)]);
    case 'torn-tail':
      return on(1 + random.below(size), () => [random.pick(['cut-wal', 'zeroed-wal'] as const)]);
    case 'old-disks':
      return on(percent(random, 60) ? size : 1 + random.below(size), () => ['old-disk']);
    case 'away':
      return on(1 + random.below(size - 1), () => ['away']).map((one) =>
        one.length === 0 && percent(random, 20) ? any() : one,
      );
    case 'healthy':
      return on(0, any);
  }
}

function drawEnd(random: Random, kind: Kind, damages: readonly Damage[][]): Outage['end'] {
  if (kind === 'unnoticed') return 'none';
  const isUsual = kind === 'minority' || percent(random, kind === 'healthy' ? 70 : 40);
  const hasQuorum = damages.filter((one) => one.length === 0).length >= quorumOf(damages.length);
  if (isUsual && hasQuorum && !hasAny(damages.flat(), 'forced', 'founded-again')) return 'keep';
  return percent(random, 60) ? 'kill' : 'stop';
}

function drawOfKind(random: Random, kind: Kind, releases: readonly string[], seed: number): Outage {
  const size = drawSize(random, kind);
  // Kubernetes gives a pod another machine.
  const form = random.pick(FORMS.filter((one) => kind !== 'away' || one !== 'stateful-set'));
  const created = random.pick(releases.filter((one) => minorIn(one) >= 4));
  const mayHaveAlarm = kind === 'any' || kind === 'minority';
  const alarm = mayHaveAlarm && percent(random, 25) ? random.pick(['NOSPACE', 'CORRUPT'] as const) : undefined;
  const damages = drawDamages(random, alarm === 'NOSPACE' && percent(random, 60) ? 'healthy' : kind, size, form);
  if (alarm === 'CORRUPT') damages[damages.findIndex((one) => one.length > 0)] = ['changed-value'];
  const all = damages.flat();
  const end = drawEnd(random, kind, damages);
  const restarts = kind === 'torn-tail' || (all.length > 0 && end !== 'none' && percent(random, 25));
  const mistakes = MISTAKES.filter(() => percent(random, 25));
  const hasV2 = minorIn(created) <= 5 && percent(random, 30);
  const events: PastEvent[] = [
    ...(percent(random, 12) ? [{kind: 'restore'} as const] : []),
    ...(hasV2 ? [{kind: 'v2-keys'} as const] : []),
    ...(mistakes.includes('a wrong password') ? [{kind: 'auth'} as const] : []),
  ];
  const settings = {
    ...(percent(random, 75) && {'snapshot-count': '40'}),
    ...(alarm === 'NOSPACE' && {'quota-backend-bytes': `${2 * 1024 * 1024}`}),
    ...(hasV2 && {'enable-v2': 'true'}),
  };
  const tls = percent(random, 20) ? {checksClients: percent(random, 70), hasNegativeSerial: false} : undefined;
  const mayLag = size >= 3 && (end === 'stop' || end === 'kill') && !all.includes('removed');
  const oldCopies = {
    members: drawMembers(random, size, 1 + random.below(size)),
    are: random.pick(['beside', 'instead'] as const),
  };
  return {
    past: {created, size, events, form, settings, hasWalDir: percent(random, 10), tls, route: []},
    damages,
    writeCounts: [random.pick(WRITE_COUNTS), random.pick(WRITE_COUNTS), random.pick(WRITE_COUNTS)],
    lagging: mayLag && percent(random, 50) ? random.below(size) : undefined,
    backup: kind === 'old-disks' ? 'newer' : random.pick([undefined, undefined, 'old', 'old', 'newer'] as const),
    alarm,
    hasUnstarted: kind === 'any' && end === 'stop' && alarm === undefined && size === 1 && percent(random, 40),
    end,
    restart: restarts ? random.pick(['runs', 'stops'] as const) : undefined,
    given: random.pick(['in-place', 'copies', 'archives'] as const),
    oldCopies: percent(random, 25) ? oldCopies : undefined,
    givesConfig: !SYSTEMD_FORMS.includes(form) || hasAny(all, 'moved', 'removed') || percent(random, 60),
    writesOn: alarm === undefined && percent(random, 70),
    wantsRestore: (end === 'keep' || end === 'none') && percent(random, 25),
    hopesForReturn: kind === 'away' && percent(random, 40),
    mistakes,
    seed,
  };
}

/**
 * Whether some input shows each rollback. A member that has forgotten writes looks like one that is behind or new, so
 * without such a trace nobody could know that they were acknowledged.
 */
export function leavesTrace({damages, restart, oldCopies, end, lagging, backup}: Outage): boolean {
  const lacksFreshLog = (at: number): boolean =>
    oldCopies?.are === 'instead' || hasAny(damages[at], 'wiped', 'gone', 'away', 'no-wal', 'founded-alone');
  const isOld = (at: number): boolean =>
    hasAny(damages[at], 'old-disk') || (oldCopies?.members.includes(at) === true && lacksFreshLog(at));
  // A start repairs a WAL that was cut, and makes a new one in place of one that is missing.
  const isTorn = (own: readonly Damage[]): boolean =>
    hasAny(own, 'zeroed-wal') || (restart !== undefined && hasAny(own, 'cut-wal', 'changed-wal'));
  const forgets = (own: readonly Damage[], at: number): boolean =>
    isOld(at) ||
    hasAny(own, 'founded-again') ||
    (isTorn(own) && hasAny(own, ...DATABASE_DAMAGES)) ||
    (restart !== undefined && hasAny(own, 'wiped', 'no-wal'));
  // The last writes before a kill are in no database, and only in the logs of a quorum.
  if (end === 'kill') return !damages.some((own, at) => isTorn(own) || forgets(own, at));
  const hasWitness = damages.some((own, at) => own.length === 0 && at !== lagging && !isOld(at));
  const isBackupNewer = backup === 'newer' && damages.every((_, at) => isOld(at));
  return !damages.some(forgets) || hasWitness || isBackupNewer;
}

export function drawOutage(seed: number, releases: readonly string[]): Outage {
  const random = Random.fromSeed(seed).stream('outages');
  const kind = random.pick(Object.entries(KINDS).flatMap(([name, weight]) => Array<Kind>(weight).fill(name as Kind)));
  for (;;) {
    const outage = drawOfKind(random, kind, releases, seed);
    const removedCount = outage.damages.filter((own) => hasAny(own, 'removed')).length;
    if (removedCount <= 1 && leavesTrace(outage)) return outage;
  }
}
