// library/api/go-process.ts: a Go program that runs next to binaries, on their virtual clock.
import type {Duration} from './duration.ts';

export interface ExecOptions {
  /** The host name of its machine, by which other programs reach it. Default: from the name of its file. */
  readonly name?: string;
  /** Environment variables, in addition to ETCDCTL_ENDPOINTS. */
  readonly env?: Readonly<Record<string, string>>;
  /** Files and folders that it can read, under the same paths. The record contains them. */
  readonly files?: readonly string[];
  /** An exit code other than 0 does not fail the case. */
  readonly mayFail?: boolean;
}

/** If it still runs at the end of the case, it is killed, and that is no failure. */
export interface GoProcess {
  readonly name: string;
  /** Its standard output and standard error since its last start, or at least their last 4,000 lines. */
  readonly output: string;
  readonly isRunning: boolean;
  /** Waits for its exit code. After a signal, that is 128 plus the signal's number. Default limit: 10 minutes. */
  exited(options?: {readonly within?: Duration}): Promise<number>;
  /** An HTTP request to one of its ports: `await program.http(8080, '/leader')`. Default: GET. It throws if there is no answer. */
  http(
    port: number,
    path: string,
    options?: {readonly method?: string; readonly body?: string; readonly headers?: Readonly<Record<string, string>>},
  ): Promise<{readonly status: number; readonly body: string}>;
  /** SIGTERM, and waits for its exit code. */
  stop(): Promise<number>;
  /** SIGKILL. That is no failure of the program. */
  kill(): void;
  /** SIGSTOP. */
  pause(): void;
  /** SIGCONT. */
  resume(): void;
  /** Kills it and starts it again. Its machine keeps the files that it has written. */
  restart(): void;
}
