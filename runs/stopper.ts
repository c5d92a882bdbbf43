// runs/stopper.ts: ends a campaign early: after a signal, at a time limit, or after a number of failed
// runs or causes. The first signal lets running seeds finish, so that the results so far can be printed. The second one
// ends the process.
import type {VerdictKind} from '../history/verdict.ts';

export interface StopLimits {
  /** End the command after this time. */
  readonly timeMs?: number | undefined;
  /** End after this number of runs with a violation or an error. */
  readonly failuresMax?: number | undefined;
  /** How long running seeds can take after Ctrl-C, and after a limit, if not the default. */
  readonly graceAfterInterruptMs?: number;
  readonly graceAfterLimitMs?: number;
  /** Called at the first signal. */
  readonly onSignal?: (signal: NodeJS.Signals) => void;
}

const SIGNALS = ['SIGINT', 'SIGTERM'] as const;
/**
 * npm and timeout(1) send a signal twice, to the process and to its group. The second one within this time is the same
 * request.
 */
const SAME_SIGNAL_MS = 500;
/** CI systems kill a job a few seconds after the signal. */
const GRACE_AFTER_SIGNAL_MS = 2_000;
/** At a limit of our own there is more time: a run that took a minute should not be thrown away in its last second. */
const GRACE_AFTER_LIMIT_MS = 10_000;
/** For an explanation that is writing its pages when the time is over. */
const GRACE_OF_EXPLANATIONS_MS = 2_000;

/** One for each command; several campaigns can share it. Call close() at the end. */
export class Stopper {
  private readonly abandoning = new AbortController();
  private readonly ending = new AbortController();
  private readonly timers: NodeJS.Timeout[] = [];
  private readonly limits: StopLimits;
  private readonly untilMs: number;
  private readonly onSignal = (signal: NodeJS.Signals) => this.signalled(signal);
  private failureCount = 0;
  private stoppedBy: string | undefined;
  private signal: NodeJS.Signals | undefined;

  constructor(limits: StopLimits = {}) {
    const {timeMs = Number.POSITIVE_INFINITY} = limits;
    this.limits = limits;
    this.untilMs = performance.now() + timeMs;
    for (const signal of SIGNALS) process.on(signal, this.onSignal);
    if (limits.timeMs === undefined) return;
    if (timeMs <= 0) this.stopRuns('--time');
    this.after(timeMs, () => this.stop('--time'));
    this.after(timeMs + GRACE_OF_EXPLANATIONS_MS, () => this.ending.abort());
  }

  /** What ended the runs: the name of a signal, or the option with the limit. */
  get reason(): string | undefined {
    return this.stoppedBy;
  }

  /** There was a signal: the user wants no further work. */
  get isInterrupted(): boolean {
    return this.signal !== undefined;
  }

  /** A signal ended the runs, and no limit before it. */
  get isCutShort(): boolean {
    return this.signal !== undefined && this.stoppedBy === this.signal;
  }

  /** The limit of failed runs is reached. */
  get hasEnoughFailures(): boolean {
    return this.failureCount >= (this.limits.failuresMax ?? Number.POSITIVE_INFINITY);
  }

  /** Aborted when running seeds have had their time to finish. */
  get abandon(): AbortSignal {
    return this.abandoning.signal;
  }

  /** Infinity without a time limit. */
  get secondsLeft(): number {
    return Math.max(0, this.untilMs - performance.now()) / 1000;
  }

  /** No work of any kind may begin. */
  get isOver(): boolean {
    return this.isInterrupted || this.secondsLeft === 0;
  }

  /** Aborted when the search for causes must end too. */
  get over(): AbortSignal {
    return this.ending.signal;
  }

  /** Counts a finished run. */
  count(verdict: VerdictKind): void {
    if (verdict !== 'violation' && verdict !== 'error') return;
    this.failureCount++;
    if (this.hasEnoughFailures) this.stopRuns('--max-failures');
  }

  /** Starts no more runs because of this option. Explanations can follow. */
  stopRuns(option: string): void {
    if (this.stoppedBy === undefined) this.stop(option);
  }

  /** Signals have their default effect again. */
  close(): void {
    for (const timer of this.timers) clearTimeout(timer);
    this.releaseSignals();
  }

  private signalled(signal: NodeJS.Signals): void {
    const isFirst = this.signal === undefined;
    this.signal ??= signal;
    const patientMs = signal === 'SIGINT' ? this.limits.graceAfterInterruptMs : undefined;
    this.stop(signal, patientMs ?? GRACE_AFTER_SIGNAL_MS);
    this.ending.abort();
    // After that, the next signal ends the process as if there were no handler.
    this.after(SAME_SIGNAL_MS, () => this.releaseSignals());
    if (isFirst) this.limits.onSignal?.(signal);
  }

  private stop(reason: string, graceMs = this.limits.graceAfterLimitMs ?? GRACE_AFTER_LIMIT_MS): void {
    this.stoppedBy ??= reason;
    this.after(graceMs, () => this.abandoning.abort());
  }

  private releaseSignals(): void {
    for (const signal of SIGNALS) process.off(signal, this.onSignal);
  }

  private after(ms: number, act: () => void): void {
    this.timers.push(setTimeout(act, Math.max(0, ms)));
  }
}
