// sim/meter.ts: what the real programs of a machine have cost so far. Reading it changes nothing in them.
import type {HeapReading} from '../base/go-process.ts';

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
