// server-core/mvcc/live-digest.ts: a digest of what the store shows now, kept up to date by each change.
// It is a sum over the pairs of the live state, modulo 2^64 in two halves, so the order of changes does not matter and one
// change costs one pair. Not for security. Guarantee: only 32-bit integer arithmetic, equal in every engine.
import {writeBytes} from '../../base/byte-string.ts';
import {Digest} from '../../base/digest.ts';
import type {KeyValue} from '../etcdserverpb/types.ts';
import {NO_LEASE} from '../etcdserverpb/types.ts';
import {onceByPair} from './by-pair.ts';

/** From this length on, reading words from bytes is faster. */
const LONG = 64;
const COPY = new Uint8Array(64 * 1024);
const WORDS = new DataView(COPY.buffer);

export class LiveDigest {
  /** How many pairs the live state has. */
  count = 0;
  /** Pairs that are not in the sums yet. */
  private readonly later: KeyValue[] = [];
  private sumA = 0;
  private sumB = 0;

  /** As add(), but the pair is read only if the digest is needed. */
  addLater(kv: KeyValue): void {
    this.count++;
    this.later.push(kv);
  }

  /** The pair has come to the live state. */
  add(kv: KeyValue): void {
    this.count++;
    this.sum(kv);
  }

  private sum(kv: KeyValue): void {
    const {a, b} = hashOf(kv);
    this.sumA = (this.sumA + a) | 0;
    this.sumB = (this.sumB + b) | 0;
  }

  /** The pair has left the live state. */
  subtract(kv: KeyValue): void {
    const {a, b} = hashOf(kv);
    this.count--;
    this.sumA = (this.sumA - a) | 0;
    this.sumB = (this.sumB - b) | 0;
  }

  /** The digest together with the revisions, 16 hex digits. */
  hex(currentRevision: number, compactRevision: number): string {
    if (this.later.length > 0) for (const kv of this.later.splice(0)) this.sum(kv);
    const digest = new Digest();
    digest.u32(this.sumA);
    digest.u32(this.sumB);
    digest.integer(currentRevision);
    digest.integer(compactRevision);
    return digest.hex();
  }
}

const hashOf = onceByPair((kv) => new PairHash(kv));

/** The hash of one pair, in two halves. */
class PairHash {
  a = 0x811c9dc5 | 0;
  b = 0x2f9be6cc | 0;

  constructor(kv: KeyValue) {
    this.mixText(kv.key);
    this.mixNumber(kv.createRevision);
    this.mixNumber(kv.modRevision);
    this.mixNumber(kv.version);
    this.mixText(kv.value);
    if (kv.lease !== NO_LEASE) this.mixText(kv.lease);
    this.a = avalanche(this.a);
    this.b = avalanche(this.b);
  }

  private mixNumber(value: number): void {
    this.mixWord(value | 0);
    this.mixWord(Math.floor(value / 0x1_0000_0000) | 0);
  }

  private mixText(text: string): void {
    const {length} = text;
    const whole = length & ~3;
    this.mixWord(length);
    let {a, b} = this;
    if (length < LONG || length > COPY.length) {
      for (let at = 0; at < whole; at += 4) {
        const word =
          text.charCodeAt(at) |
          (text.charCodeAt(at + 1) << 8) |
          (text.charCodeAt(at + 2) << 16) |
          (text.charCodeAt(at + 3) << 24);
        a = mixA(a, word);
        b = mixB(b, word);
      }
    } else {
      writeBytes(text, COPY, 0);
      for (let at = 0; at < whole; at += 4) {
        const word = WORDS.getInt32(at, true);
        a = mixA(a, word);
        b = mixB(b, word);
      }
    }
    this.a = a;
    this.b = b;
    let rest = 0;
    for (let at = whole; at < length; at++) rest = (rest << 8) | text.charCodeAt(at);
    if (whole !== length) this.mixWord(rest);
  }

  private mixWord(word: number): void {
    this.a = mixA(this.a, word);
    this.b = mixB(this.b, word);
  }
}

// Both steps are one-to-one in the state for a given word, so no difference is lost on the way.
function mixA(state: number, word: number): number {
  const a = Math.imul(state ^ word, 0x01000193);
  return a ^ (a >>> 15);
}

function mixB(state: number, word: number): number {
  const b = Math.imul(((state << 13) | (state >>> 19)) + word, 0x5bd1e995);
  return b ^ (b >>> 17);
}

function avalanche(value: number): number {
  let h = value;
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b | 0);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35 | 0);
  return h ^ (h >>> 16);
}
