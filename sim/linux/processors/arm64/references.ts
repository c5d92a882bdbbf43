// sim/linux/processors/arm64/references.ts: whether two versions of a function differ only in what refers to other code and data.
import type {MachineCode} from '../processor.ts';
import {INSTRUCTION_BYTES} from './encode.ts';
import {ADDRESS_BITS, distanceOf, globalOf, IS, wordsOf} from './instructions.ts';

export const differsOnlyInReferences: MachineCode['differsOnlyInReferences'] = (before, after, isSame) => {
  const [old, now] = [wordsOf(before.bytes), wordsOf(after.bytes)];
  for (let index = 0; index < now.length; index++) {
    const [was = 0, is = 0] = [old[index], now[index]];
    const [from, to] = [before.address + index * INSTRUCTION_BYTES, after.address + index * INSTRUCTION_BYTES];
    const [nextWas = 0, nextIs = 0] = [old[index + 1], now[index + 1]];
    const [oldGlobal, global] = [globalOf(from, was, nextWas), globalOf(to, is, nextIs)];
    // Equal pairs count too: data often stays in place when code moves, and its users then outvote the one that changed.
    if (oldGlobal !== undefined && global !== undefined) {
      const otherBits = ((was ^ is) & ~ADDRESS_BITS[0]) | ((nextWas ^ nextIs) & ~ADDRESS_BITS[1]);
      if (otherBits !== 0 || !(isSame(oldGlobal, global) || (was === is && nextWas === nextIs))) return false;
      index++;
    } else if (was !== is) {
      const isSameKind = (IS.call(was) && IS.call(is)) || (IS.jump(was) && IS.jump(is));
      if (!isSameKind || !isSame(from + distanceOf(was), to + distanceOf(is))) return false;
    }
  }
  return true;
};

/** Of a call or a jump. */
const DISTANCE_BITS = 0x03ff_ffff;

export const withoutReferences: MachineCode['withoutReferences'] = (code) => {
  const bytes = Buffer.from(code.bytes);
  const words = wordsOf(code.bytes);
  const targets: number[] = [];
  const clear = (at: number, bits: number): number => bytes.writeInt32LE(bytes.readInt32LE(at) & ~bits, at);
  for (const [index, word] of words.entries()) {
    const at = index * INSTRUCTION_BYTES;
    const global = globalOf(code.address + at, word, words[index + 1] ?? 0);
    const target = IS.call(word) || IS.jump(word) ? at + distanceOf(word) : at;
    if (global !== undefined) {
      clear(at, ADDRESS_BITS[0]);
      clear(at + INSTRUCTION_BYTES, ADDRESS_BITS[1]);
      targets.push(global - code.address);
    } else if (target < 0 || target >= bytes.length) {
      clear(at, DISTANCE_BITS);
      targets.push(target);
    }
  }
  return {bytes, targets};
};
