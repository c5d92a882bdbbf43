// campaign/stopper.ts: ends a campaign early: after a signal, at a time limit, or after a number of failed runs.
// The first signal lets running seeds finish for a short time, so that the results so far can be printed. The second one ends the process.
import type {VerdictKind} from '../history/verdict.ts';

export interface StopLimits {
  /** End after this time. */
  readonly timeMs?: number | undefined;
  /** End after this number of runs with a violation or an error. */
  readonly failuresMax?: number | undefined;
}

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;
/** npm and timeout(1) send a signal twice, to the process and to its group. The second one within this time is the same request. */
const SAME_SIGNAL_MS = 500;
/** CI systems kill a job a few seconds after the signal. */
const GRACE_AFTER_SIGNAL_MS = 2_000;
/** At a limit of our own there is more time: a run that took a minute should not be thrown away in its last second. */
const GRACE_AFTER_LIMIT_MS = 10_000;

/** One for each command; several campaigns can share it. Call close() at the end. */
export class Stopper {
  private readonly abandoning = new AbortController();
  private readonly timers: NodeJS.Timeout[] = [];
  private readonly failuresMax: number;
  private readonly onSignal = (signal: NodeJS.Signals) => this.signalled(signal);
  private failureCount = 0;
  private stoppedBy: string | undefined;

  constructor({timeMs, failuresMax = Number.POSITIVE_INFINITY}: StopLimits = {}) {
    this.failuresMax = failuresMax;
    for (const signal of SIGNALS) process.on(signal, this.onSignal);
    if (timeMs !== undefined) this.after(timeMs, () => this.stop('--time', GRACE_AFTER_LIMIT_MS));
  }

  /** What ended the campaign: the name of a signal, or the option with the limit. */
  get reason(): string | undefined {
    return this.stoppedBy;
  }

  /** A signal ended it: the user wants no further work. */
  get isInterrupted(): boolean {
    return this.stoppedBy !== undefined && SIGNALS.some((signal) => signal === this.stoppedBy);
  }

  /** The limit of failed runs is reached. */
  get hasEnoughFailures(): boolean {
    return this.failureCount >= this.failuresMax;
  }

  /** Aborted when running seeds have had their time to finish. */
  get abandon(): AbortSignal {
    return this.abandoning.signal;
  }

  /** Counts a finished run. */
  count(verdict: VerdictKind): void {
    if (verdict !== 'violation' && verdict !== 'error') return;
    this.failureCount++;
    if (this.hasEnoughFailures) this.stop('--max-failures', GRACE_AFTER_LIMIT_MS);
  }

  /** Signals have their default effect again. */
  close(): void {
    for (const timer of this.timers) clearTimeout(timer);
    this.releaseSignals();
  }

  private signalled(signal: NodeJS.Signals): void {
    this.stop(signal, GRACE_AFTER_SIGNAL_MS);
    // After that, the next signal ends the process as if there were no handler.
    this.after(SAME_SIGNAL_MS, () => this.releaseSignals());
  }

  private stop(reason: string, graceMs: number): void {
    this.stoppedBy ??= reason;
    this.after(graceMs, () => this.abandoning.abort());
  }

  private releaseSignals(): void {
    for (const signal of SIGNALS) process.off(signal, this.onSignal);
  }

  private after(ms: number, act: () => void): void {
    this.timers.push(setTimeout(act, ms));
  }
}
