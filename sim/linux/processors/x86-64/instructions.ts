// sim/linux/processors/x86-64/instructions.ts: the length, the kind and the parts of the instructions that Go's compiler emits.
// Functions in assembly may use others.
import type {Instruction} from '../processor.ts';
import type {Code} from '../program.ts';

/** The kind `repeat` is the prefix REP. */
export interface Decoded extends Instruction {
  /** With its escape byte, as in 0x0f10. */
  readonly opcode: number;
  /** The register field of the ModRM byte, which some opcodes use to select an operation. */
  readonly extension: number;
  /** The register operand of the ModRM byte, or the base of its address. 4 is rsp. */
  readonly register?: number | undefined;
  /** What the ModRM byte names. `global`: memory, relative to the instruction pointer. */
  readonly operand?: 'register' | 'memory' | 'global' | undefined;
  readonly immediate?: number | undefined;
  /** It ends the instruction. */
  readonly immediateBytes?: number;
}

// What follows each opcode. m: a ModRM operand. b, w: 1 or 2 bytes. z: 2 or 4 bytes. v: 2, 4 or 8 bytes. B, Z: an
// operand, and then b or z. t: as B or Z for TEST, and otherwise as m. p: it is a prefix. ?: Go does not emit it.
const ONE_BYTE =
  'mmmmbz??mmmmbz??mmmmbz??mmmmbz??mmmmbzp?mmmmbzp?mmmmbzp?mmmmbzp?' +
  'pppppppppppppppp................???mppppzZbB????bbbbbbbbbbbbbbbb' +
  'BZ?Bmmmmmmmmmmmm..........?.....????....bz......bbbbbbbbvvvvvvvv' +
  'BBw.??BZ?.??.b??mmmm????mmmmmmmm????????zz?b????p?pp..tt......mm';
const ESCAPE = 0x0f;
const ESCAPED_WITHOUT_OPERAND = [0x05, 0x0b, 0x31, 0x77, 0xa2];
const ESCAPED_WITH_BYTE = [0x3a, 0x70, 0x71, 0x72, 0x73, 0xa4, 0xac, 0xba, 0xc2, 0xc4, 0xc5, 0xc6];
/** The prefixes of AVX and BMI, which builds with GOAMD64=v3 use. */
const VEX = {short: 0xc5, long: 0xc4} as const;
const FILLERS = [0x90, 0x0f1f];
const PADDING = 0xcc;
const LOAD = 0x8b;
/** Its lowest three bits are the register. */
const SET_REGISTER = 0xb8;
const LOCK_PREFIX = 0xf0;
/** With an operand in memory, XCHG is atomic without the prefix. Go uses it for atomic stores. */
const EXCHANGES = [0x86, 0x87];

function formOf(opcode: number): string {
  if (opcode <= 0xff) return ONE_BYTE[opcode] ?? '?';
  const second = opcode & 0xff;
  if (second >> 4 === 8) return 'z';
  if (ESCAPED_WITHOUT_OPERAND.includes(second) || second >> 3 === 0x19) return '.';
  return ESCAPED_WITH_BYTE.includes(second) ? 'B' : 'm';
}

function kindOf(opcode: number, extension: number, hasRepeat: boolean): Instruction['kind'] {
  if (opcode >> 4 === 7 || opcode >> 4 === 0xf8) return 'branch';
  if (opcode === 0xe9 || opcode === 0xeb) return 'jump';
  if (opcode === 0xe8) return 'call';
  if (opcode === 0xff && extension === 2) return 'indirect call';
  if (opcode === 0xc3 || (opcode === 0xff && extension === 4)) return 'leave';
  if (hasRepeat && opcode >> 4 === 0xa) return 'repeat';
  return opcode === PADDING ? 'padding' : FILLERS.includes(opcode) ? 'filler' : 'other';
}

/** For opcodes of the maps 0F38 and 0F3A, `opcode` only names the map, which decides their length. */
function opcodeAt(code: Buffer, at: number): {readonly opcode: number; readonly end: number} {
  const [first = 0, second = 0] = [code[at], code[at + 1]];
  const escaped = (byte: number | undefined, end: number) => ({opcode: (ESCAPE << 8) | (byte ?? 0), end});
  if (first === ESCAPE) return escaped(second, at + (second === 0x38 || second === 0x3a ? 3 : 2));
  if (first === VEX.short) return escaped(code[at + 2], at + 3);
  if (first === VEX.long) return escaped([0, code[at + 3], 0x38, 0x3a][second & 3], at + 4);
  return {opcode: first, end: at + 1};
}

function operandAt(code: Buffer, at: number): Pick<Decoded, 'operand' | 'register' | 'end'> {
  const [mode, register] = [(code[at] ?? 0) >> 6, (code[at] ?? 0) & 7];
  if (mode === 3) return {operand: 'register', register, end: at + 1};
  if (mode === 0 && register === 5) return {operand: 'global', end: at + 5};
  const base = register === 4 ? (code[at + 1] ?? 0) & 7 : register;
  const displacement = mode === 1 ? 1 : mode === 2 || base === 5 ? 4 : 0;
  return {operand: 'memory', register: base, end: at + (register === 4 ? 2 : 1) + displacement};
}

function immediateBytes(form: string, size: number): number {
  if (form === 'b' || form === 'B') return 1;
  if (form === 'z' || form === 'Z') return Math.min(size, 4);
  return form === 'v' ? size : form === 'w' ? 2 : 0;
}

export function instructionAt(code: Buffer, at: number): Decoded | undefined {
  let [start, size, hasRepeat, highRegister] = [at, 4, false, 0];
  for (; ONE_BYTE[code[start] ?? 0] === 'p'; start++) {
    const prefix = code[start] as number;
    if (prefix === 0x66) size = 2;
    if (prefix >> 3 === 9) size = 8;
    if (prefix >> 4 === 4) highRegister = (prefix & 1) << 3;
    hasRepeat ||= prefix === 0xf3;
  }
  const {opcode, end: afterOpcode} = opcodeAt(code, start);
  let form = formOf(opcode);
  const extension = 'mBZt'.includes(form) ? ((code[afterOpcode] ?? 0) >> 3) & 7 : 0;
  if (form === 't') form = extension > 1 ? 'm' : opcode === 0xf6 ? 'B' : 'Z';
  const parts = 'mBZ'.includes(form) ? operandAt(code, afterOpcode) : {end: afterOpcode};
  const bytes = immediateBytes(form, size);
  const end = parts.end + bytes;
  if (form === '?' || end > code.length) return undefined;
  const value = bytes === 8 ? Number(code.readBigInt64LE(parts.end)) : bytes && code.readIntLE(parts.end, bytes);
  const kind = kindOf(opcode, extension, hasRepeat);
  if (kind === 'branch' || kind === 'jump' || kind === 'call')
    return {at, end, kind, opcode, extension, target: end + value};
  const {operand} = parts;
  const register = parts.register === undefined ? undefined : parts.register + highRegister;
  const target = operand === 'global' ? end + code.readInt32LE(parts.end - 4) : undefined;
  const immediate = bytes === 0 ? undefined : value;
  const readsGlobal = opcode === LOAD && operand === 'global';
  const isAtomic = code[at] === LOCK_PREFIX || (EXCHANGES.includes(opcode) && operand !== 'register');
  const constant = opcode >> 3 === SET_REGISTER >> 3 ? immediate : undefined;
  return {
    at,
    end,
    kind,
    opcode,
    extension,
    operand,
    register,
    immediate,
    immediateBytes: bytes,
    constant,
    target,
    readsGlobal,
    isAtomic,
  };
}

/** Undefined: an instruction is not known, or a branch does not lead to the start of one. */
export function decode({bytes: code}: Code): Decoded[] | undefined {
  const all: Decoded[] = [];
  for (let at = 0; at < code.length;) {
    const instruction = instructionAt(code, at);
    if (instruction === undefined) return undefined;
    all.push(instruction);
    at = instruction.end;
  }
  const starts = new Set(all.map(({at}) => at));
  return all.every(({target = 0}) => target < 0 || target >= code.length || starts.has(target)) ? all : undefined;
}
