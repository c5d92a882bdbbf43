// sim/linux/go-runtime/fatal-error.ts: after a fatal error, Go prints the stacks of all goroutines, each word with a call of its own.
// For thousands of goroutines, that takes minutes of CPU time, and more virtual time than a run has. So the supervisor cuts it short.

const FIRST_WORDS = 'fatal error: ';
/** Enough for an idle etcd. Whoever keeps the last 4,000 lines still has the first one. */
const LINES_MAX = 3_500;

/** With which Go would end afterwards. */
export const FATAL_EXIT = {code: 2} as const;

export class FatalError {
  /** Undefined: there has been none. */
  private lineCount: number | undefined;

  /** Takes each write of the program. True: it has said enough. */
  endsWith(text: string): boolean {
    if (this.lineCount === undefined) {
      if (text === FIRST_WORDS) this.lineCount = 0;
      return false;
    }
    return text.endsWith('\n') && ++this.lineCount === LINES_MAX;
  }
}
