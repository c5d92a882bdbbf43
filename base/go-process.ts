// base/go-process.ts: what can be seen in a running Go program. sim/ reads it, and checkers/processes/ judges it.

/** One line of a stack of Go. */
export interface GoFrame {
  readonly name: string;
  readonly file: string;
  readonly line: number;
}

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
