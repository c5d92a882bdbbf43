// base/hex.ts: 64 bits as 16 lower-case hex digits and back, for ids and digests. The engine's own conversions take ten times as long, and a run
// makes and reads thousands of ids a second.

/** The character code of a hex digit. */
const codeOf = (digit: number): number => (digit < 10 ? 48 + digit : 87 + digit);

/** 16 hex digits of these high and low 32 bits. */
export function hexOfWords(high: number, low: number): string {
  return String.fromCharCode(
    codeOf(high >>> 28),
    codeOf((high >>> 24) & 15),
    codeOf((high >>> 20) & 15),
    codeOf((high >>> 16) & 15),
    codeOf((high >>> 12) & 15),
    codeOf((high >>> 8) & 15),
    codeOf((high >>> 4) & 15),
    codeOf(high & 15),
    codeOf(low >>> 28),
    codeOf((low >>> 24) & 15),
    codeOf((low >>> 20) & 15),
    codeOf((low >>> 16) & 15),
    codeOf((low >>> 12) & 15),
    codeOf((low >>> 8) & 15),
    codeOf((low >>> 4) & 15),
    codeOf(low & 15),
  );
}

/** The value of a lower-case hex digit. */
export function digitAt(text: string, at: number): number {
  const code = text.charCodeAt(at);
  return code < 58 ? code - 48 : code - 87;
}

/** The 32 bits that eight lower-case hex digits from this place on stand for, unsigned. */
export function wordOfHex(text: string, from: number): number {
  let word = 0;
  for (let at = from; at < from + 8; at++) word = (word << 4) | digitAt(text, at);
  return word >>> 0;
}

/** The number with these high and low 32 bits. A small one stays an integer for the engine; a product would make every field that gets it a float. */
export const numberOfWords = (high: number, low: number): number => (high === 0 ? low : high * 0x1_0000_0000 + low);
