// sim/disk-faults.ts: the ways in which a disk can be made to fail, and the table of active faults. A rule applies to a
// path and an offset, a limited or unlimited number of times, until it is lifted. Rules may overlap. Faults of the
// medium (lost, misdirected, corrupted writes) stay hidden by the page cache until a power cut or dropCaches(), as on a
// real machine.
import {assert} from '../base/assert.ts';
import {Signal} from '../base/env/fiber.ts';
import type {Random, Ratio} from '../base/random.ts';

export type DiskOperation =
  | 'open'
  | 'read'
  | 'write'
  | 'sync'
  | 'truncate'
  | 'preallocate'
  | 'make-directory'
  | 'list'
  | 'stat'
  | 'rename'
  | 'remove'
  | 'sync-directory';

/** Where an operation acts. The path is the file's present one; offset and size are 0 where they mean nothing. */
export interface DiskPlace {
  readonly operation: DiskOperation;
  readonly path: string;
  readonly offset: number;
  readonly sizeBytes: number;
}

/** Where and how often a rule applies. Faults that damage sectors are checked for each sector of 512 bytes. */
export interface DiskFaultScope {
  /** Default: everywhere. */
  readonly where?: (place: DiskPlace) => boolean;
  /**
   * Probability for each operation (or sector) that the rule matches. Default: always. Not for 'slow', 'full' and
   * 'stalled'.
   */
  readonly chance?: Ratio;
  /** The rule ends on its own after this number of hits. Default: never. Not for 'slow', 'full' and 'stalled'. */
  readonly timesMax?: number;
}

export type DiskFaultRule = DiskFaultScope &
  (
    | {
        /**
         * The operations fail. A write may leave a prefix behind; a sync acts like 'sync-error' with a random cache
         * state.
         */
        readonly kind: 'error';
        readonly operations: readonly DiskOperation[];
        readonly code: 'EIO' | 'ENOSPC';
      }
    | {
        /**
         * fsync returns EIO. Each sector that it had to write is randomly durable or not. The others become clean all
         * the same, so the next fsync succeeds without writing them (Linux; "fsyncgate"). Processes still see them
         * ('kept') or see what the medium holds ('dropped').
         */
        readonly kind: 'sync-error';
        readonly cache: 'kept' | 'dropped' | 'drawn';
      }
    /** The capacity in bytes; existing data stays. 0: every write that needs space fails. */
    | {readonly kind: 'full'; readonly capacityBytes: number}
    /** Operations take factor times as long; of several rules the slowest counts. */
    | {readonly kind: 'slow'; readonly factor: number}
    /** Operations do not return until the rule is lifted. */
    | {readonly kind: 'stalled'}
    /** fsync succeeds, but the medium keeps its old content. */
    | {readonly kind: 'lost-write'}
    /** fsync succeeds, but the sector was written over another one of the file; its own place keeps the old content. */
    | {readonly kind: 'misdirected-write'}
    /** fsync succeeds, but the medium has flipped bits. */
    | {readonly kind: 'corrupt-write'}
    /** fsync succeeds, but only the first bytes of the sector are new on the medium. */
    | {readonly kind: 'torn-write'}
    /** A read returns a sector with flipped bits; the next one may be right. */
    | {readonly kind: 'corrupt-read'}
    /** A read returns a sector as it was before its last fsync (known for those that were synced under the rule), or before its last write. */
    | {readonly kind: 'stale-read'}
    /** syncDirectory succeeds but does nothing. */
    | {readonly kind: 'directory-sync-ignored'}
  );

export type DiskFaultKind = DiskFaultRule['kind'];

/** Faults in which a call succeeds although the disk has other data than its caller thinks. */
const LIES: readonly DiskFaultKind[] = [
  'lost-write',
  'misdirected-write',
  'corrupt-write',
  'torn-write',
  'corrupt-read',
  'stale-read',
  'directory-sync-ignored',
];

/** An active rule. */
export interface FaultHandle {
  /** Operations or sectors on which it has acted. */
  readonly hitCount: number;
  /** Ends it. Doing so twice does nothing. */
  lift(): void;
}

class ArmedRule {
  readonly rule: DiskFaultRule;
  hitCount = 0;
  constructor(rule: DiskFaultRule) {
    this.rule = rule;
  }

  covers(place: DiskPlace): boolean {
    return this.rule.where === undefined || this.rule.where(place);
  }
}

export class FaultBoard {
  /** Notified whenever a rule ends. */
  readonly lifted = new Signal();
  /** One of the calls so far has succeeded with other data than its caller thinks. */
  hasLied = false;
  private rules: ArmedRule[] = [];
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  /** True while any rule is active; if false, no other check is needed. */
  get armed(): boolean {
    return this.rules.length > 0;
  }

  inject(rule: DiskFaultRule): FaultHandle {
    if (rule.kind === 'slow')
      assert(Number.isInteger(rule.factor) && rule.factor >= 1, 'a slow disk has a whole factor');
    if (rule.kind === 'full') assert(rule.capacityBytes >= 0, 'a full disk has a capacity', {rule: rule.kind});
    assert(rule.timesMax === undefined || rule.timesMax >= 1, 'a rule acts once at least', {kind: rule.kind});
    const armed = new ArmedRule(rule);
    this.rules = [...this.rules, armed];
    return {
      get hitCount() {
        return armed.hitCount;
      },
      lift: () => this.lift(armed),
    };
  }

  /** True while a rule of this kind is active anywhere. */
  has(kind: DiskFaultKind): boolean {
    return this.rules.some(({rule}) => rule.kind === kind);
  }

  /** The first active rule of this kind that applies here; this is counted as a hit. */
  hit<K extends DiskFaultKind>(kind: K, place: DiskPlace): Extract<DiskFaultRule, {kind: K}> | undefined {
    for (const armed of this.rules) {
      const {rule} = armed;
      if (rule.kind !== kind || !armed.covers(place)) continue;
      if (rule.kind === 'error' && !rule.operations.includes(place.operation)) continue;
      if (rule.chance !== undefined && !this.random.chance(rule.chance)) continue;
      armed.hitCount++;
      if (LIES.includes(kind)) this.hasLied = true;
      if (rule.timesMax !== undefined && armed.hitCount >= rule.timesMax) this.lift(armed);
      return rule as Extract<DiskFaultRule, {kind: K}>;
    }
    return undefined;
  }

  /** The error of the first rule that lets some operation fail at this place. That is counted as a hit. */
  hitAnyError(place: DiskPlace): string | undefined {
    for (const armed of this.rules) {
      if (armed.rule.kind !== 'error' || !armed.covers(place)) continue;
      armed.hitCount++;
      return armed.rule.code;
    }
    return undefined;
  }

  isStalled(place: DiskPlace): boolean {
    for (const armed of this.rules) {
      if (armed.rule.kind !== 'stalled' || !armed.covers(place)) continue;
      armed.hitCount++;
      return true;
    }
    return false;
  }

  slowFactor(place: DiskPlace): number {
    let factor = 1;
    for (const armed of this.rules) {
      if (armed.rule.kind !== 'slow' || !armed.covers(place)) continue;
      armed.hitCount++;
      factor = Math.max(factor, armed.rule.factor);
    }
    return factor;
  }

  /** The smallest capacity that a rule allows for this path; undefined without a limit. */
  capacityBytes(place: DiskPlace): number | undefined {
    let least: number | undefined;
    for (const armed of this.rules) {
      if (armed.rule.kind !== 'full' || !armed.covers(place)) continue;
      armed.hitCount++;
      least = least === undefined ? armed.rule.capacityBytes : Math.min(least, armed.rule.capacityBytes);
    }
    return least;
  }

  private lift(armed: ArmedRule): void {
    if (!this.rules.includes(armed)) return;
    this.rules = this.rules.filter((other) => other !== armed);
    this.lifted.notify();
  }
}
