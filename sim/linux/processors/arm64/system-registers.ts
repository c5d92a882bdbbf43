// sim/linux/processors/arm64/system-registers.ts: replaces the instructions with which a program reads the counter, hardware random
// numbers, or the model and features of the processor. Linux can forbid the counter only since 6.12 (do_set_tsc_mode),
// and answers questions for features whatever the auxiliary vector says (try_emulate_mrs). golang.org/x/sys/cpu asks
// them in programs of Go before 1.21. Since Go 1.26, the runtime reads the counter to pause (procyieldAsm).
import {getWord, SIG, setWord} from '../../calls/abi.ts';
import type {Counter, StoppedProcess} from '../processor.ts';
import type {Code, ProgramFile} from '../program.ts';
import {INSTRUCTION_BYTES, setQuarter, word, ZERO} from './encode.ts';

/** MRS from the registers with op0 = 3. */
const READING = 0xd538_0000 >> 19;
const REGISTER_BITS = 0x1f;
/** An undefined instruction (UDF) that the supervisor recognises, with the target register in its lowest bits. */
const COUNTER_TRAP = 0xc700;

const numberOf = (op1: number, crn: number, crm: number, op2: number): number =>
  (op1 << 11) | (crn << 7) | (crm << 3) | op2;

/** MIDR_EL1 and the ID_ registers come before this one. Zero in all of them means no optional feature. */
const AFTER_IDENTITY = numberOf(0, 0, 8, 0);
const FREQUENCY = numberOf(3, 14, 0, 0);
/** The physical and the virtual counter, both again without a barrier, RNDR and RNDRRS. */
const CHANGING = [...[1, 2, 5, 6].map((op2) => numberOf(3, 14, 0, op2)), numberOf(3, 2, 4, 0), numberOf(3, 2, 4, 1)];
/** The counter has nanoseconds. One instruction can set only this, which is off by 0.001 %. */
const GIGAHERTZ = {bits: 0x3b9b, quarter: 1} as const;

/** Undefined: the register shows nothing that a run can notice, as DCZID_EL0, which only chooses how memory is cleared. */
function replacementOf(instruction: number): readonly number[] | undefined {
  const [number, target] = [(instruction >> 5) & 0x3fff, instruction & REGISTER_BITS];
  if (number < AFTER_IDENTITY) return setQuarter(target, 0);
  if (number === FREQUENCY) return setQuarter(target, GIGAHERTZ.bits, GIGAHERTZ.quarter);
  return CHANGING.includes(number) ? word(COUNTER_TRAP | target) : undefined;
}

const known = new WeakMap<ProgramFile, readonly Code[]>();

/** All instructions have one length, so none is missed. Shared libraries keep theirs. */
export function systemRegisterPatches(file: ProgramFile): readonly Code[] {
  return known.getOrInsertComputed(file, () => findReadings(file));
}

function findReadings(file: ProgramFile): Code[] {
  const {address = 0, offset = 0, size = 0} = file.section('.text') ?? {};
  const text = new DataView(file.bytes.buffer, file.bytes.byteOffset + offset, size);
  const patches: Code[] = [];
  for (let at = 0; at + INSTRUCTION_BYTES <= size; at += INSTRUCTION_BYTES) {
    const instruction = text.getInt32(at, true);
    const replacement = instruction >> 19 === READING ? replacementOf(instruction) : undefined;
    if (replacement !== undefined) patches.push({address: address + at, bytes: Buffer.from(replacement)});
  }
  return patches;
}

/** Time passes with each reading, or a loop that waits for the counter would never end. `pcAt`: an offset in the registers. */
export function emulateCounter(
  tracee: StoppedProcess,
  tid: number,
  signal: number,
  counter: Counter,
  pcAt: number,
): boolean {
  if (signal !== SIG.ILL) return false;
  const regs = tracee.getRegs(tid);
  const address = getWord(regs, pcAt);
  const instruction = tracee.peek(address, INSTRUCTION_BYTES).readInt32LE();
  if ((instruction & ~REGISTER_BITS) !== COUNTER_TRAP) return false;
  const target = instruction & REGISTER_BITS;
  if (target !== ZERO) setWord(regs, target * 8, counter.nextTicks());
  setWord(regs, pcAt, address + INSTRUCTION_BYTES);
  tracee.setRegs(tid, regs);
  return true;
}
