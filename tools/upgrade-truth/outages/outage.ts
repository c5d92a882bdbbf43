// tools/upgrade-truth/outages/outage.ts: how a real cluster breaks, as plain JSON, and how a seed draws that.
import {Random} from '../../../base/random.ts';
import {FORMS, minorIn, type PastEvent, type RealPast} from '../past.ts';

/** What happens to the files of a member that is down. `gone`: the operator has no directory of it. */
export const FILE_DAMAGES = [
  'wiped',
  'gone',
  'old-database',
  'no-database',
  'empty-database',
  'cut-database',
  'zeroed-page',
  'changed-value',
  'no-snap-files',
  'damaged-snap-files',
  'no-wal',
  'cut-wal',
  'changed-wal',
] as const;

/** What an operator does to a member by mistake. */
const MISTAKES = ['removed', 'moved', 'founded-alone', 'founded-again', 'forced'] as const;

export type FileDamage = (typeof FILE_DAMAGES)[number];
export type Damage = FileDamage | (typeof MISTAKES)[number];

export interface Outage {
  readonly past: RealPast;
  /** By member. */
  readonly damages: readonly (Damage | 'none')[];
  /** Of the three phases of writes, before the backup, before the lagging member stops, and before the outage. */
  readonly writeCounts: readonly [number, number, number];
  readonly lagging?: number | undefined;
  readonly hasBackup: boolean;
  readonly alarm?: 'NOSPACE' | 'CORRUPT' | undefined;
  /** A member was added and never started. */
  readonly hasUnstarted?: boolean | undefined;
  /** `kill` comes while clients write. With `keep`, the members without damage go on. */
  readonly end: 'stop' | 'kill' | 'keep';
  readonly givesConfig: boolean;
  /** For the places of the damage. */
  readonly seed: number;
}

const SYSTEMD_FORMS: readonly string[] = [
  'config-file',
  'environment',
  'systemd-unit',
  'command-line',
  'drop-in',
  'wrapper',
];
/** Each is before a snapshot of raft or after several. */
const WRITE_COUNTS = [3, 20, 70];

export function drawOutage(seed: number, releases: readonly string[]): Outage {
  const random = Random.fromSeed(seed).stream('outages');
  const percent = (numerator: number): boolean => random.chance({numerator, denominator: 100});
  const size = random.pick([1, 1, 2, 3, 3, 3, 3, 3, 3, 5]);
  const quorum = Math.floor(size / 2) + 1;
  const form = random.pick(FORMS);
  const alarm = percent(22) ? random.pick(['NOSPACE', 'CORRUPT'] as const) : undefined;
  // The pods of a StatefulSet keep their addresses.
  const mistakes = MISTAKES.filter((one) => (one === 'moved' ? form !== 'stateful-set' : size >= 3));
  const drawDamage = (): Damage =>
    mistakes.length > 0 && percent(25) ? random.pick(mistakes) : random.pick(FILE_DAMAGES);
  const brokenCount = alarm === 'NOSPACE' && percent(60) ? 0 : 1 + random.below(size);
  const first = random.below(size);
  const drawn = Array.from({length: size}, (_, at) => ((at + first) % size < brokenCount ? drawDamage() : 'none'));
  const damages = drawn.map((one, at) => {
    if (alarm === 'CORRUPT' && (at + first) % size === 0) return 'changed-value';
    return one === 'removed' && drawn.indexOf(one) < at ? 'wiped' : one;
  });
  const events: PastEvent[] = [
    ...(percent(12) ? [{kind: 'restore'} as const] : []),
    ...(percent(20) ? [{kind: 'auth'} as const] : []),
  ];
  const settings = {
    ...(percent(75) && {'snapshot-count': '40'}),
    ...(alarm === 'NOSPACE' && {'quota-backend-bytes': `${2 * 1024 * 1024}`}),
  };
  const created = random.pick(releases.filter((one) => minorIn(one) >= 4));
  const tls = percent(20) ? {checksClients: percent(70), hasNegativeSerial: false} : undefined;
  const mayKeep = size - brokenCount >= quorum && damages.every((one) => one !== 'forced' && one !== 'founded-again');
  const end = mayKeep && percent(40) ? 'keep' : percent(60) ? 'kill' : 'stop';
  const needsConfig = !SYSTEMD_FORMS.includes(form) || damages.includes('moved') || damages.includes('removed');
  return {
    past: {created, size, events, form, settings, hasWalDir: percent(10), tls, route: []},
    damages,
    writeCounts: [random.pick(WRITE_COUNTS), random.pick(WRITE_COUNTS), random.pick(WRITE_COUNTS)],
    lagging:
      size >= 3 && end !== 'keep' && !damages.includes('removed') && percent(50) ? random.below(size) : undefined,
    hasBackup: percent(60),
    alarm,
    hasUnstarted: end === 'stop' && alarm === undefined && size === 1 && percent(40),
    end,
    givesConfig: needsConfig || percent(60),
    seed,
  };
}
