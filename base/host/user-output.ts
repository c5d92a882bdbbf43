// base/host/user-output.ts: what long work needs of the command that started it. The work itself prints nothing.

export interface UserOutput {
  /** How the user starts etcdsim, for the commands in pages and lines. */
  readonly program: string;
  /** One line that is replaced. */
  readonly progress: {readonly show: (text: string) => void; readonly clear: () => void};
  readonly warn: (line: string) => void;
}

/** Counts finished jobs. */
export interface JobCounter {
  add(isFailed: boolean): void;
}
