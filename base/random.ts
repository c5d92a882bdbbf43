// base/random.ts: named random streams on seedrandom's xor128.
// A stream is made from (seed, name), so a new draw in one part never shifts another and old seeds keep their meaning.
// Odds are ratios of whole numbers: no float arithmetic whose last digit may differ between engines.
import xor128 from 'seedrandom/lib/xor128.js';
import {assert, InvariantError} from './assert.ts';
import {digestText} from './digest.ts';

/** A chance of numerator in denominator. */
export interface Ratio {
  readonly numerator: number;
  readonly denominator: number;
}

/** Streams that can be reseeded together in the middle of a run. Each stays in memory as long as its family. */
export interface StreamFamily {
  salt: string;
  readonly streams: Random[];
}

/** From now on, all streams of the family give other numbers, also those that are made later. */
export function reseed(family: StreamFamily, salt: string): void {
  family.salt = salt;
  for (const stream of family.streams) stream.restart();
}

/** The finalizer of MurmurHash3. */
function mixed(value: number): number {
  const a = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const b = Math.imul(a ^ (a >>> 13), 0xc2b2ae35);
  return b ^ (b >>> 16);
}

/** A 32-bit draw as a whole number from 0 to countMax - 1; countMax at most 2^32. */
export function scaled(draw: number, countMax: number): number {
  if (!(countMax > 0 && countMax <= 0x1_0000_0000)) throw new InvariantError('below() takes 1 to 2^32', {countMax});
  // The high bits times the range: unbiased enough (error below countMax / 2^32) and exact in doubles up to 2^53
  // because the product of two 32-bit numbers is split.
  const high = (draw >>> 16) * countMax;
  const low = (draw & 0xffff) * countMax;
  return Math.floor((high + Math.floor(low / 0x10000)) / 0x10000);
}

/** One stream of numbers. Equal names from equal seeds give equal streams. */
export class Random {
  private readonly path: string;
  private readonly family: StreamFamily | undefined;
  // seedrandom makes the first state. The step is here, because calls through its closures take longer than the step.
  private x = 0;
  private y = 0;
  private z = 0;
  private w = 0;
  private key = 0;

  protected constructor(path: string, family?: StreamFamily) {
    this.path = path;
    this.family = family;
    family?.streams.push(this);
    this.restart();
  }

  /** Returns to the first number, which depends on the salt of the family. */
  restart(): void {
    const path = this.path + (this.family?.salt ?? '');
    const {x, y, z, w} = xor128(digestText(path) + digestText(`${path}#`), {state: true}).state();
    this.x = x;
    this.y = y;
    this.z = z;
    this.w = w;
    this.key = x ^ w;
  }

  /** The root of all streams of a run. The seed is a whole number or any text. */
  static fromSeed(seed: number | string): Random {
    return new Random(`seed:${seed}`);
  }

  /** The stream with this name below this one. Two calls return two equal streams, so call it once. */
  stream(name: string, family: StreamFamily | undefined = this.family): Random {
    return new Random(`${this.path}/${name}`, family);
  }

  /**
   * The 32-bit signed integer of a moment, such as a microsecond. It is no step of the stream, so asking for one moment
   * more or less changes no other. `index` tells several numbers of one moment apart.
   */
  at(moment: number, index: number): number {
    return mixed((mixed((moment | 0) ^ this.key) + Math.imul(index, 0x9e3779b9)) | 0);
  }

  /** A 32-bit signed integer. */
  int32(): number {
    const {x, w} = this;
    const mixed = x ^ (x << 11);
    this.x = this.y;
    this.y = this.z;
    this.z = w;
    this.w = w ^ (w >>> 19) ^ mixed ^ (mixed >>> 8);
    return this.w;
  }

  /** A whole number from 0 to countMax - 1; countMax at most 2^32. */
  below(countMax: number): number {
    return scaled(this.int32(), countMax);
  }

  /** A whole number from min to max, both included. */
  between(min: number, max: number): number {
    if (!(min <= max)) throw new InvariantError('between() takes its bounds in order', {min, max});
    return min + this.below(max - min + 1);
  }

  /** True with the chance given. */
  chance({numerator, denominator}: Ratio): boolean {
    return this.below(denominator) < numerator;
  }

  /** One of the items; the list must not be empty. */
  pick<T>(items: readonly T[]): T {
    assert(items.length > 0, 'pick() from nothing');
    return items[this.below(items.length)] as T;
  }

  /** One of the items, by weight (whole numbers, at least one above 0). */
  pickWeighted<T>(items: readonly {readonly item: T; readonly weight: number}[]): T {
    let total = 0;
    for (const {weight} of items) total += weight;
    let draw = this.below(total);
    for (const {item, weight} of items) {
      if (draw < weight) return item;
      draw -= weight;
    }
    throw new Error('unreachable: weights changed while drawing');
  }

  /** A shuffled copy (Fisher and Yates). */
  shuffle<T>(items: readonly T[]): T[] {
    const copy = [...items];
    for (let i = copy.length - 1; i > 0; i--) {
      const j = this.below(i + 1);
      const held = copy[i] as T;
      copy[i] = copy[j] as T;
      copy[j] = held;
    }
    return copy;
  }
}
