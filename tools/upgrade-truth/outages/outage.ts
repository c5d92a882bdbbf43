// tools/upgrade-truth/outages/outage.ts: how a real cluster breaks and what its operator does, as plain JSON.
import type {RealPast} from '../past.ts';

// What happens to the files of a member. Damages of different lists can be combined.
export const DATABASE_DAMAGES = [
  'old-database',
  'no-database',
  'empty-database',
  'cut-database',
  'zeroed-page',
  'changed-value',
] as const;
export const SNAP_DAMAGES = ['no-snap-files', 'damaged-snap-files'] as const;
export const WAL_DAMAGES = ['no-wal', 'cut-wal', 'zeroed-wal', 'changed-wal'] as const;

/**
 * `gone`: a new machine has its address, and the operator has no directory of it. `away`: the machine never returns.
 * `old-disk`: its disk is put back from an old snapshot.
 */
export type DiskDamage = 'wiped' | 'gone' | 'away' | 'old-disk';

/** What somebody has done to a member. */
export const MISHANDLINGS = ['removed', 'moved', 'founded-alone', 'founded-again', 'forced'] as const;

export type FileDamage = (typeof DATABASE_DAMAGES | typeof SNAP_DAMAGES | typeof WAL_DAMAGES)[number] | DiskDamage;
export type Damage = FileDamage | (typeof MISHANDLINGS)[number];

export const MISTAKES = [
  'a wrong password',
  'a missing tool',
  'a step run twice',
  'a step run again later',
  'a step on the wrong machine',
  'the name of another member',
  'Ctrl-C',
  'a lost shell',
  'broken members stopped before',
] as const;
export type Mistake = (typeof MISTAKES)[number];

export interface Outage {
  readonly past: RealPast;
  /** By member. */
  readonly damages: readonly (readonly Damage[])[];
  /** Of the three phases of writes: before the old copies, before the lagging member stops, and before the outage. */
  readonly writeCounts: readonly [number, number, number];
  readonly lagging?: number | undefined;
  /** `old`: it is saved after the first phase, as the old copies are. `newer`: after the second. */
  readonly backup?: 'old' | 'newer' | undefined;
  readonly alarm?: 'NOSPACE' | 'CORRUPT' | undefined;
  /** A member was added and never started. */
  readonly hasUnstarted?: boolean | undefined;
  /** `kill` comes while clients write. With `keep`, the members without damage go on, and with `none` all do. */
  readonly end: 'stop' | 'kill' | 'keep' | 'none';
  /** After the damage, the members are started, and get writes if they take them. Then they go on, or are stopped. */
  readonly restart?: 'runs' | 'stops' | undefined;
  /** How the operator gives the directories. */
  readonly given: 'in-place' | 'copies' | 'archives';
  /** The members of which the operator gives an old copy. */
  readonly oldCopies?: {readonly members: readonly number[]; readonly are: 'beside' | 'instead'} | undefined;
  readonly givesConfig: boolean;
  /** If the cluster serves, clients write after the directories were examined, and during the steps. */
  readonly writesOn: boolean;
  /** The operator asks for the steps of a restore, also if that is not the best recovery. */
  readonly wantsRestore: boolean;
  /** If the answer leaves the choice between sides open, the operator draws one. */
  readonly choosesSide?: boolean;
  /** The operator leaves out the machines that stay away only after the first answer has led nowhere. */
  readonly hopesForReturn: boolean;
  /** The operator runs steps in any order, and then follows the command `next`. */
  readonly keepsNoOrder?: boolean;
  readonly mistakes: readonly Mistake[];
  /** For the places of the damage, and the moments of the mistakes. */
  readonly seed: number;
}

export const quorumOf = (size: number): number => Math.floor(size / 2) + 1;

export const hasAny = (damages: readonly Damage[] | undefined, ...wanted: readonly Damage[]): boolean =>
  wanted.some((one) => damages?.includes(one));
