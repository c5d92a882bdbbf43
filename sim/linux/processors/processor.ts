// sim/linux/processors/processor.ts: all that the supervisor needs to know about a kind of processor. Each has a folder behind this
// interface, and only processors.ts imports from those.
import type {CallNumbers} from '../calls/call-names.ts';
import type {Layout} from '../tracing/layout.ts';
import type {Code, FunctionTable, GoFunction, ProgramFile} from './program.ts';

export interface Processor {
  /** As people and records name it. */
  readonly name: string;
  /** `process.arch`. */
  readonly ofNode: string;
  /** GOARCH, which the archives of releases and images use too. */
  readonly ofGo: string;
  /** The variant of images that every such processor can execute. */
  readonly baseVariant: string;
  readonly elf: {readonly machine: number; readonly relativeRelocation: number};
  readonly abi: Abi;
  readonly layout: Layout;
  readonly registers: Registers;
  readonly code: MachineCode;
  readonly runtime: RuntimeCode;
  readonly debugging: Debugging;
}

export interface Abi {
  readonly calls: CallNumbers;
  /** The architecture as a seccomp filter and `uname` name it. */
  readonly audit: number;
  readonly machine: string;
  readonly openFlags: {readonly DIRECT: number; readonly DIRECTORY: number};
  /** The size of struct stat, and the offsets that depend on the processor. */
  readonly stat: Readonly<Record<'bytes' | 'links' | 'mode' | 'owner' | 'group', number>>;
  /** It begins with the events, and ends with 8 bytes of the program's own. */
  readonly epollEventBytes: number;
}

/** The part of a Tracee that the code for a processor uses. */
export interface StoppedProcess {
  getRegs(tid: number): Int32Array;
  setRegs(tid: number, values: Int32Array, set?: number): void;
  peek(address: number, length: number): Buffer;
  poke(address: number, bytes: Uint8Array): void;
  peekUser(tid: number, offset: number): number;
  pokeUser(tid: number, offset: number, value: number): void;
}

/** The counter that a thread can read without a system call. */
export interface Counter {
  ticks(): number;
  /** The same, after the time of a reading has passed. */
  nextTicks(): number;
}

/** The registers of a stopped thread. Numbers without another comment are offsets in the set NT_PRSTATUS. */
export interface Registers {
  /** The size of that set, in numbers of 32 bits. */
  readonly ints: number;
  readonly programCounter: number;
  readonly stackPointer: number;
  readonly framePointer: number;
  /** In Go code, since Go passes arguments in registers. */
  readonly goroutine: number;
  /** The number of the system call that the next instruction makes, and of the one at which the thread has stopped. */
  readonly nextCall: number;
  readonly call: number;
  readonly arguments: readonly number[];
  readonly result: number;
  /** The name with which Go begins its list of registers after a fatal signal. */
  readonly firstName: string;
  /** How far the program counter is past a breakpoint at which the thread has stopped. */
  readonly pastBreakpoint: number;
  /** Sets the registers of a thread that has stopped before a system call, which the kernel then does not execute. */
  skipCall(tracee: StoppedProcess, tid: number, regs: Int32Array): void;
  /** Of a thread at the entry of a function. */
  returnAddress(tracee: StoppedProcess, regs: Int32Array): number;
  /** Changes `regs` so that the thread calls a function without arguments, at a place where the code has a call. */
  pushCall(tracee: StoppedProcess, regs: Int32Array, target: number, returnAddress: number): void;
  /** The same for a call of runtime.asyncPreempt before any instruction, as Go's own signal makes it. */
  pushPreemption(tracee: StoppedProcess, regs: Int32Array, target: number): void;
  /** For a thread that has got this signal. True: it tried to read the counter, and now has done so. */
  emulateCounter(tracee: StoppedProcess, tid: number, signal: number, counter: Counter): boolean;
}

export interface ShownRegister {
  /** As Delve knows it. */
  readonly name: string;
  /** NT_PRSTATUS or NT_PRFPREG. */
  readonly set: 'general' | 'float';
  readonly offset: number;
  readonly bytes: number;
}

export interface Watchpoint {
  readonly address: number;
  readonly bytes: number;
  readonly access: 'write' | 'any';
}

/** A thread gets SIGTRAP after an instruction that has touched one. */
export interface Watchpoints {
  readonly countMax: number;
  /** Replaces those of the thread. Throws HostCallError. */
  set(tracee: StoppedProcess, tid: number, all: readonly Watchpoint[]): void;
  /** The index of the one that has caused the present trap. */
  takeHit(tracee: StoppedProcess, tid: number): number | undefined;
}

export interface Debugging {
  readonly registers: readonly ShownRegister[];
  /** The size of the set NT_PRFPREG. */
  readonly floatBytes: number;
  /** Removes what a single step over this short instruction has left in the process. */
  afterStep?(tracee: StoppedProcess, tid: number, instruction: Buffer): void;
  /** Absent: a debugger can set none. */
  readonly watchpoints?: Watchpoints;
}

export interface Instruction {
  /** Offsets in the code. */
  readonly at: number;
  readonly end: number;
  /**
   * `leave`: a return or an indirect jump. `repeat`: it may run several times in a row, so a breakpoint cannot count it or
   * step over it. `filler`: a NOP. `padding`: it is never executed.
   */
  readonly kind: 'branch' | 'jump' | 'call' | 'indirect call' | 'leave' | 'repeat' | 'filler' | 'padding' | 'other';
  /** The offset of what a direct branch, jump or call, or a global operand, refers to. It can be outside the code. */
  readonly target?: number | undefined;
  /** `target` may be a variable that it reads. */
  readonly readsGlobal?: boolean | undefined;
  /** It sets a register to this number. Only those from 1 to 65535 are sure to be found. */
  readonly constant?: number | undefined;
  /** An atomic change of memory begins here. */
  readonly isAtomic?: boolean | undefined;
}

/** `unknown`: the function returns, or calls another one, with rax as the call has left it. */
export type ResultUse = 'used' | 'unused' | 'unknown';

/** A number in an instruction. */
export interface Constant {
  /** The offset of its own bytes in the code. */
  readonly at: number;
  readonly bytes: number;
  readonly value: number;
  readonly isCompared: boolean;
}

/** `code` is that of one function of Go. */
export interface DataFlow {
  /**
   * For a block that ends by asking whether a word is zero, as for a pointer or an error: whether its branch jumps if it is
   * not. Undefined: it asks something else.
   */
  jumpsUnlessNil(code: Buffer, block: readonly Instruction[]): boolean | undefined;
  /** It saves or restores a register. Its line is that of any statement that uses the value. */
  isSpill(code: Buffer, instruction: Instruction): boolean;
  useOfResults(code: Buffer, call: Instruction): ResultUse;
  /** Those of at least four bytes, without the sizes of the stack. */
  constantsIn(code: Code): Constant[];
}

/** What an instruction does, whatever the layout of its data is. */
export interface Step {
  readonly at: number;
  readonly text: string;
}

/** The machine code of Go's compiler. Reading it works on any computer. */
export interface MachineCode {
  /** Absent: the branches of a program cannot be told from those that the compiler adds. */
  readonly dataFlow?: DataFlow;
  readonly breakpoint: Uint8Array;
  readonly systemCall: Uint8Array;
  /** The byte between two functions. */
  readonly padding: number;
  /** Undefined: an instruction is not known, or a branch does not lead to the start of one. */
  decode(code: Code): Instruction[] | undefined;
  /** Within one program. */
  jump(from: number, to: number): Buffer;
  /** For code of one length: does it differ only in references, of which `isSame` accepts each pair of targets? */
  differsOnlyInReferences(before: Code, after: Code, isSame: (before: number, after: number) => boolean): boolean;
  /** A copy in which all references to other code and data are zero, and the offsets of their targets. Undefined: it cannot be decoded. */
  withoutReferences(code: Code): {readonly bytes: Buffer; readonly targets: readonly number[]} | undefined;
  /** Without those that only move data. `nameAt`: of the function at an offset. Undefined: it cannot be decoded. */
  stepsOf(code: Code, nameAt: (offset: number) => string | undefined): Step[] | undefined;
}

/** What is done to a process that has not begun, in this order. */
export interface Changes {
  /** System calls that it makes: each a number and arguments. */
  readonly calls?: readonly (readonly [call: number, ...args: number[]])[];
  readonly memory?: readonly {
    readonly address: number;
    readonly length: number;
    readonly content: 'zeros' | 'clock page';
  }[];
  /** A new page of code. */
  readonly page?: Code;
  /** These replace code of the program, or the first value of a variable. */
  readonly patches?: readonly Code[];
}

/** Reading the file and its table takes time, so both are functions. */
export interface StartingProgram {
  file(): ProgramFile;
  table(): FunctionTable | undefined;
  /** Its runtime is changed by steady-runtime.ts. */
  readonly isSteady: boolean;
  /** See LinuxSpec. */
  readonly isBrief: boolean;
  readonly isFullMachine: boolean;
}

/** The addresses of the words that the supervisor draws anew for each microsecond, and of the code of `hash64`. */
export type SteadyPlaces = Readonly<Record<'map' | 'rand' | 'select' | 'pointer' | 'code', number>>;

/** The code for steady-runtime.ts, which says what each part does. Patches are empty if the code is not recognised. */
export interface SteadyCode {
  rand(places: SteadyPlaces): Buffer;
  randOfMaps(places: SteadyPlaces): Buffer;
  hash64(places: SteadyPlaces): Buffer;
  hashPatches(memhash64: Code, places: SteadyPlaces): Code[];
  /** From a hash that gets the key itself, and not its address, into `hash64`. */
  jumpWithKey(from: number, keyBits: 32 | 64, places: SteadyPlaces): Buffer;
  selectPatches(selectgo: Code, places: SteadyPlaces): Code[];
  heapPatches(init: Code, usualShift: number, shift: number): Code[];
}

/** Where a goroutine can enter a system call at the entry of a function, in place of growing its stack. */
export interface StallPoint {
  /** Where the function saves its arguments. */
  readonly branch: number;
  /** The call of morestack after that, and the instruction that follows it. */
  readonly call: number;
  readonly afterCall: number;
  readonly enterSyscall: number;
  readonly exitSyscall: number;
}

/** The code that the supervisor adds to a process. */
export interface RuntimeCode {
  /** For vdso.ts: the name and version of clock_gettime, and its code. */
  readonly vdso: {readonly symbol: string; readonly version: string; readonly code: Buffer};
  /** The optional features that a program is told of, as pairs of key and value in its auxiliary vector. */
  readonly features: readonly number[];
  /** System calls before the loader runs. A kernel without the feature that they turn off may refuse them. */
  readonly firstCalls: NonNullable<Changes['calls']>;
  /** Keeps the counter, and all else that differs between such processors, out of a run. */
  hideHost(program: StartingProgram): Changes;
  /** Can `hideHost` give bbolt pages of 4 kB? Absent: the processor has no others. */
  canSetPageSize?(table: FunctionTable): boolean;
  /** Why a processor with this /proc/cpuinfo cannot execute the file, if the program would not say so itself. */
  whyNotExecutable?(file: Buffer, cpuInfo: string): string | undefined;
  readonly steady: SteadyCode;
  /** For select-guard.ts: counts down at `address`, with a breakpoint at zero. Undefined: the code is not recognised. */
  selectGuard(selectgo: Code, address: number): (Changes & {readonly breakpoint: number}) | undefined;
  /**
   * For race-detector.ts: before each timer, the P swaps its context with the next of `count`, a power of two, in the zeros at
   * `table`. Absent or undefined: it keeps its one context.
   */
  timerContexts?(run: Code, places: Readonly<Record<'code' | 'table' | 'count', number>>): Changes | undefined;
  /** For prepared-calls.ts and mailbox.ts. Absent or undefined: each call stops, and is read from the registers. */
  callDetours?(table: FunctionTable): Changes | undefined;
  /** Is all code recognised with which `callDetours` and `hideHost` save time? Absent: they save none. */
  hasAllShortcuts?(table: FunctionTable): boolean;
  /** Undefined: this function has none. Absent: no function has, and a goroutine is preempted at the entry instead. */
  stallPointOf?(table: FunctionTable, one: GoFunction): StallPoint | undefined;
}
