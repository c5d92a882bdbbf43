// sim/meter.ts: what the real programs of a machine have cost so far. Reading it changes nothing in them.
import type {GoFrame} from './function-traps.ts';

/** Objects of one size that one stack allocates. */
export interface HeapSite {
  readonly objectBytes: number;
  /** The innermost frame first. Equal stacks of one program are the same array. */
  stack(): readonly GoFrame[];
}

/** All that one process has recorded. */
export interface HeapReading {
  /** All readings of the process share this list, so it can be longer than the counts. */
  readonly sites: readonly HeapSite[];
  readonly allocated: Float64Array;
  /** Exact after a collection. */
  readonly freed: Float64Array;
}

/** Its methods throw InputError if the program's Go is not known. */
export interface Heap {
  /** Only objects that are allocated while it records are counted, also when they are freed. */
  record(isOn: boolean): void;
  read(): HeapReading;
  /** While this is on, each new connection makes the program collect its garbage. */
  collectAtConnections(isOn: boolean): void;
}

export class Meter {
  syncCount = 0;
  /** To files. */
  writtenBytes = 0;
  /** Present while a metered process runs. */
  heap: Heap | undefined;
  /** A process that starts now records its allocations. That makes Go several times slower. */
  isRecording = false;

  record(isOn: boolean): void {
    this.isRecording = isOn;
    this.heap?.record(isOn);
  }
}
