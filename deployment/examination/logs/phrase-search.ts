// deployment/examination/logs/phrase-search.ts: finds hundreds of phrases in squeezed bytes, and looks at only a part
// of the bytes. A regular expression with as many alternatives takes minutes for a gigabyte.
import {assert} from '../../../base/assert.ts';
import {squeezed, viewOf} from './squeezed.ts';

/** When it is squeezed. */
const PHRASE_LENGTH_MIN = 10;
const BLOCK_SIZE = 4;
/** One of the blocks at this distance lies within the beginning of each occurrence. */
const STRIDE = PHRASE_LENGTH_MIN - BLOCK_SIZE + 1;
const HASH_BITS = 18;

interface Candidate {
  readonly phrase: string;
  /** Squeezed. */
  readonly text: string;
  /** Where the block is in the phrase. */
  readonly offset: number;
  /** Its last block, and how far that is from this one. Many phrases begin alike, but few also end alike. */
  readonly tail: number;
  readonly tailDistance: number;
}

const hashAt = (view: DataView, at: number): number =>
  Math.imul(view.getUint32(at, true), 0x9e3779b1) >>> (32 - HASH_BITS);

function isAt(bytes: Uint8Array, start: number, phrase: string): boolean {
  if (start < 0 || start + phrase.length > bytes.length) return false;
  for (let i = 0; i < phrase.length; i++) if (bytes[start + i] !== phrase.charCodeAt(i)) return false;
  return true;
}

export const isLongEnough = (phrase: string): boolean => squeezed(phrase).length >= PHRASE_LENGTH_MIN;

export class PhraseSearch {
  private readonly candidates = new Map<number, Candidate[]>();
  /** By hash. It is small enough for the cache of the processor. */
  private readonly hasCandidates = new Uint8Array(1 << HASH_BITS);

  constructor(phrases: readonly string[]) {
    for (const phrase of phrases) {
      const text = squeezed(phrase);
      assert(isLongEnough(phrase), 'a phrase is long enough', {phrase});
      const view = viewOf(Buffer.from(text, 'latin1'));
      const tailAt = text.length - BLOCK_SIZE;
      const tail = view.getInt32(tailAt, true);
      for (let offset = 0; offset < STRIDE; offset++) {
        const hash = hashAt(view, offset);
        this.candidates.set(hash, [
          ...(this.candidates.get(hash) ?? []),
          {phrase, text, offset, tail, tailDistance: tailAt - offset},
        ]);
        this.hasCandidates[hash] = 1;
      }
    }
  }

  /** Each occurrence is reported once, roughly in order. */
  each(bytes: Uint8Array, onFound: (phrase: string, start: number, end: number) => void): void {
    const view = viewOf(bytes);
    const lastAt = bytes.length - BLOCK_SIZE;
    for (let at = 0; at <= lastAt; at += STRIDE) {
      const hash = hashAt(view, at);
      if (this.hasCandidates[hash] === 0) continue;
      const candidates = this.candidates.get(hash) ?? [];
      for (const candidate of candidates) {
        const tailAt = at + candidate.tailDistance;
        if (tailAt > lastAt || view.getInt32(tailAt, true) !== candidate.tail) continue;
        const {phrase, text, offset} = candidate;
        if (isAt(bytes, at - offset, text)) onFound(phrase, at - offset, tailAt + BLOCK_SIZE);
      }
    }
  }
}
