// commands/diagnose/phrase-search.ts: finds hundreds of phrases in bytes, whatever their case, and looks at only a part
// of the bytes. A regular expression with as many alternatives takes minutes for a gigabyte.
import {assert} from '../../base/assert.ts';

export const PHRASE_LENGTH_MIN = 12;
const BLOCK_SIZE = 4;
/** One of the blocks at this distance lies within the beginning of each occurrence. */
const STRIDE = PHRASE_LENGTH_MIN - BLOCK_SIZE + 1;
const HASH_BITS = 18;
/** The bit in which the letters of ASCII differ, in each byte of a block. */
const LOWER_CASE = 0x20202020;

interface Candidate {
  readonly phrase: string;
  /** Where the block is in the phrase. */
  readonly offset: number;
}

const hashAt = (view: DataView, at: number): number =>
  Math.imul(view.getUint32(at, true) | LOWER_CASE, 0x9e3779b1) >>> (32 - HASH_BITS);

const viewOf = ({buffer, byteOffset, byteLength}: Uint8Array): DataView => new DataView(buffer, byteOffset, byteLength);

function isAt(bytes: Uint8Array, start: number, phrase: string): boolean {
  if (start < 0 || start + phrase.length > bytes.length) return false;
  for (let i = 0; i < phrase.length; i++)
    if (((bytes[start + i] as number) | 0x20) !== (phrase.charCodeAt(i) | 0x20)) return false;
  return true;
}

export class PhraseSearch {
  private readonly candidates = new Array<Candidate[] | undefined>(1 << HASH_BITS).fill(undefined);

  /** `phrases`: in ASCII. */
  constructor(phrases: readonly string[]) {
    for (const phrase of phrases) {
      assert(phrase.length >= PHRASE_LENGTH_MIN, 'a phrase is long enough', {phrase});
      const view = viewOf(Buffer.from(phrase, 'latin1'));
      for (let offset = 0; offset < STRIDE; offset++) {
        const hash = hashAt(view, offset);
        this.candidates[hash] = [...(this.candidates[hash] ?? []), {phrase, offset}];
      }
    }
  }

  /** Each occurrence is reported once, roughly in order. */
  each(bytes: Uint8Array, onFound: (phrase: string, start: number) => void): void {
    const view = viewOf(bytes);
    for (let at = 0; at + BLOCK_SIZE <= bytes.length; at += STRIDE) {
      const candidates = this.candidates[hashAt(view, at)];
      if (candidates === undefined) continue;
      for (const {phrase, offset} of candidates) if (isAt(bytes, at - offset, phrase)) onFound(phrase, at - offset);
    }
  }
}
