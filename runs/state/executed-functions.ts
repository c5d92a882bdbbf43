// runs/state/executed-functions.ts: the functions that a reproduction executes, in three bytes for each of its thousands.
// Two names can have the same bytes, which only causes a needless replay.
import {hashText} from '../../base/digest.ts';

const BYTES = 3;

const codeOf = (name: string): number => (hashText(name) >>> 0) % 2 ** (8 * BYTES);

export function packFunctions(names: readonly string[]): string {
  const packed = Buffer.alloc(BYTES * names.length);
  for (const [at, name] of names.entries()) packed.writeUIntBE(codeOf(name), BYTES * at, BYTES);
  return packed.toString('base64');
}

export function executesAny(packed: string, names: readonly string[]): boolean {
  const bytes = Buffer.from(packed, 'base64');
  const wanted = new Set(names.map(codeOf));
  for (let at = 0; at + BYTES <= bytes.length; at += BYTES) if (wanted.has(bytes.readUIntBE(at, BYTES))) return true;
  return false;
}
