// cli/output/progress.ts: the progress of a campaign on standard error: a bar on a terminal, few lines in a log.
import {Presets, SingleBar} from 'cli-progress';
import {counted, grouped} from '../../reports/format.ts';
import {LOG_EVERY_MS, LOG_FIRST_MS, pauseBusy, showsProgress} from './busy.ts';

/** A stream like standard error. */
type Output = Pick<NodeJS.WriteStream, 'write' | 'isTTY'>;

export class Progress {
  private total: number | undefined;
  private readonly output: Output;
  private readonly startedMs = performance.now();
  private readonly bar: SingleBar | undefined;
  private readonly timer: NodeJS.Timeout | undefined;
  private readonly resumeBusy = pauseBusy();
  private logAtMs = Number.POSITIVE_INFINITY;
  private runCount = 0;
  private findingCount = 0;

  /** `total`: number of runs; undefined if a time limit ends the campaign. */
  constructor(total: number | undefined, output: Output = process.stderr) {
    this.total = total;
    this.output = output;
    if (!showsProgress()) return;
    if (output.isTTY) this.bar = startBar(total, output);
    else {
      this.logAtMs = LOG_FIRST_MS;
      this.timer = setInterval(() => this.log(), 1_000);
    }
  }

  /** Counts a finished run. `plannedCount`: how many will follow, for a search whose total changes. */
  add(hasFinding: boolean, plannedCount?: number): void {
    this.runCount++;
    if (plannedCount !== undefined) {
      this.total = this.runCount + plannedCount;
      this.bar?.setTotal(this.total);
    }
    if (hasFinding) this.findingCount++;
    this.bar?.increment(1, {findings: this.findingCount});
    // No timer fires while the runs are made in this thread.
    this.log();
  }

  /** Prints a line above the bar. */
  note(line: string): void {
    this.clear();
    this.output.write(`${line}\n`);
  }

  /** Clears the line of the bar, so that standard output can use it. The bar is drawn again on the next line. */
  clear(): void {
    if (this.bar !== undefined) this.output.write('\r\u001b[K');
  }

  stop(): void {
    this.bar?.stop();
    clearInterval(this.timer);
    this.resumeBusy();
  }

  private log(): void {
    const ms = performance.now() - this.startedMs;
    if (ms < this.logAtMs) return;
    const minutes = Math.floor(ms / LOG_EVERY_MS);
    this.logAtMs = (minutes + 1) * LOG_EVERY_MS;
    const time = minutes === 0 ? `${Math.floor(ms / 1000)} s` : `${minutes} min`;
    const total = this.total === undefined ? '' : `${grouped(this.runCount)} of `;
    const runs = `${total}${counted(this.total ?? this.runCount, 'run')}`;
    this.note(`${time}: ${runs}, ${grouped(this.findingCount)} with findings`);
  }
}

function startBar(total: number | undefined, output: Output): SingleBar {
  const counts = '{findings} with findings, {duration_formatted}';
  const format =
    total === undefined ? `{value} runs, ${counts}` : `{bar} {value}/{total} runs, ${counts}, {eta_formatted} left`;
  // The cursor stays visible, because a second Ctrl-C ends the process without any cleanup.
  const stream = output as NodeJS.WriteStream;
  const bar = new SingleBar({format, stream, clearOnComplete: true, gracefulExit: false}, Presets.shades_classic);
  bar.start(total ?? Number.MAX_SAFE_INTEGER, 0, {findings: 0});
  return bar;
}
