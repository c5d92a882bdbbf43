// sim/inspection.ts: what the real program of a machine holds: goroutines, descriptors and memory. Looking changes nothing in it.
import type {GoFrame, Goroutine, Opened} from '../base/go-process.ts';
import type {Heap} from './meter.ts';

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
