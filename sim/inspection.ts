// sim/inspection.ts: what the real program of a machine holds: goroutines, descriptors and memory. Looking changes nothing in it.
import type {GoFrame} from './function-traps.ts';
import type {Heap} from './meter.ts';

export interface Goroutine {
  /** Later goroutines have higher ids. */
  readonly id: number;
  /** The `go` statement. */
  readonly createdBy: GoFrame;
  /** False: it runs, or could run. */
  readonly isWaiting: boolean;
  /** The innermost frame first. It must be called before the process runs again. */
  stack(): readonly GoFrame[];
}

/** A file or a connection that the program has not closed. */
export interface Opened {
  readonly kind: 'file' | 'connection';
  /** The path, or the host at the other end. */
  readonly name: string;
  /** The file has been removed, or the other side has ended the connection. */
  readonly isOrphan: boolean;
  /** In the time of the world. */
  readonly atUs: number;
  /** Of the call that has opened it. Empty unless `notesStacks` was set then. */
  readonly stack: readonly GoFrame[];
}

export interface Inspection {
  /** Reading a stack at each opening takes time, so it is off at first. */
  notesStacks: boolean;
  /** Undefined: its Go is not known. */
  goroutines(): readonly Goroutine[] | undefined;
  opened(): readonly Opened[];
  /** What it has taken from the kernel for its data. Go never gives those addresses back. */
  dataBytes(): number;
  /** Undefined: its Go is not known. */
  readonly heap: Heap | undefined;
}

/** It belongs to the machine, so its settings hold for each process that starts there. */
export class Inspector {
  /** Present while a real program runs. */
  process: Inspection | undefined;
  /** The kernel refuses a process more memory than this. */
  memoryBytesMax: number | undefined;
  /** A process has used another second of this computer's CPU time, on which no run may depend. */
  onCpuSecond: (() => void) | undefined;
  /** Gets the stack of each panic from which a process has recovered. */
  onRecovery: ((stack: readonly GoFrame[]) => void) | undefined;
}
