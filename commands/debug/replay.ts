// commands/debug/replay.ts: one replay in a process of its own (debug-worker.ts), from its start to the first stop, and then to its end.
import {type ChildProcess, spawn} from 'node:child_process';
import {createInterface} from 'node:readline';
import type {Readable} from 'node:stream';
import {fileURLToPath} from 'node:url';
import {workerNamed} from '../../base/host/pool.ts';
import {starterOf} from '../../base/host/running-worker.ts';
import {InputError} from '../../base/input-error.ts';
import type {Watchdog} from '../../cluster/engines/binary/watchdog.ts';
import type {Lifetime, StopPlace} from '../../sim/linux/debugger/debug-session.ts';

export interface ReplayJob {
  /** The record, and the path under which the user knows it. */
  readonly file: string;
  readonly path: string;
  readonly place: StopPlace;
  /** The one that debugs this record. */
  readonly command: string;
}

type Progress =
  | {readonly kind: 'stopped'; readonly process: Lifetime; readonly nowUs: number}
  /** The run has ended without getting to the place. */
  | {readonly kind: 'missed'; readonly lifetimes: readonly Lifetime[]}
  | {readonly kind: 'ended'; readonly digest: string | undefined};

export type ReplayReport =
  | Progress
  | {
      readonly kind: 'failed';
      readonly isOfInput: boolean;
      readonly message: string;
      readonly stack?: string | undefined;
    };

export class Replay {
  private readonly child: ChildProcess;
  private readonly reports: AsyncIterator<string>;

  constructor(job: ReplayJob, watchdog: Watchdog) {
    const program = workerNamed('debug-worker', import.meta.url);
    // In a session of its own, because Ctrl-C is for Delve.
    this.child = spawn(process.execPath, [fileURLToPath(starterOf(program)), program.href], {
      stdio: ['pipe', 'inherit', 'inherit', 'pipe'],
      detached: true,
    });
    watchdog.guard(this.child);
    // If it has died, next() says so.
    this.child.stdin?.on('error', () => undefined).write(`${JSON.stringify(job)}\n`);
    this.reports = createInterface({input: this.child.stdio[3] as Readable})[Symbol.asyncIterator]();
  }

  /** Throws what the replay has thrown. */
  async next(): Promise<Progress> {
    const {done, value} = await this.reports.next();
    if (done === true) throw new Error('the process of the replay has ended without a result');
    const report = JSON.parse(value) as ReplayReport;
    if (report.kind !== 'failed') return report;
    const {isOfInput, message, stack} = report;
    throw isOfInput ? new InputError(message) : Object.assign(new Error(message), {stack});
  }

  /** For a replay at its first stop. Without a port, it goes on to its end. A second call does nothing. */
  connect(port?: number): void {
    const {stdin} = this.child;
    if (stdin?.writableEnded === false) stdin.end(`${port ?? 0}\n`);
  }

  /** The kernel ends its members with it. */
  kill(): void {
    this.child.kill('SIGKILL');
  }
}
