// commands/serve/session/long-run.ts: keeps the memory for the verdict of a served run from growing with the run. It decides
// when a part of the history is judged and forgotten, and collects the excerpt that the record then has.
import type {RunEvidence} from '../../../checkers/run-evidence.ts';
import {JudgedParts} from '../../../cluster/control/end/judged-parts.ts';
import type {ClusterPort} from '../../../cluster/port.ts';
import {Excerpt} from '../../../history/excerpt.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {operationSize, watchEntrySize} from '../../../history/history-size.ts';
import {notesAbout} from '../../../history/notes.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import type {WatchLog} from '../../../history/watch-log.ts';

/** A run may have thousands of watches, so they are not measured after each input. */
const INPUTS_BETWEEN_LOOKS = 200;

export class LongRun {
  readonly parts: JudgedParts;
  /** The first part was full, so the record has only an excerpt. */
  isLong = false;
  private readonly port: ClusterPort;
  private readonly partBytes: number;
  private readonly excerpt = new Excerpt();
  /** The findings of observers that the excerpt has. */
  private readonly shown = new Set<Finding>();
  private readonly measuredEntries = new WeakMap<WatchLog, number>();
  private sizeBytes = 0;
  private inputCount = 0;
  private markCount = 0;
  /** The last part as the checks have seen it. */
  private last: RunEvidence | undefined;

  /** `watched`: what observers of the members have found until now. */
  constructor(port: ClusterPort, partBytes: number, watched: () => readonly Finding[]) {
    this.port = port;
    this.partBytes = partBytes;
    port.recorder.onReturn = (operation) => {
      this.sizeBytes += operationSize(operation);
    };
    this.parts = new JudgedParts(port, (evidence, found) => {
      if (!this.isLong) return;
      const seen = watched().filter((one) => !this.shown.has(one));
      for (const one of seen) this.shown.add(one);
      // The failure of the user's program will be dated by the first failure that it reports, or by its last mark.
      const marks = notesAbout(port.recorder.timeline, 'mark').slice(this.markCount);
      this.markCount += marks.length;
      this.excerpt.add(
        evidence,
        [...found, ...seen],
        [...marks.filter(({about}) => about.isFailure === true).slice(0, 1), ...marks.slice(-1)].map(({atUs}) => atUs),
      );
      this.last = evidence;
    });
  }

  /** Counts an input of this size. True: the part is full, and the caller must end it. */
  fills(sizeBytes: number): boolean {
    this.sizeBytes += sizeBytes;
    if (++this.inputCount % INPUTS_BETWEEN_LOOKS === 0) this.measureWatches();
    if (this.sizeBytes < this.partBytes) return false;
    this.isLong = true;
    return true;
  }

  /** Called after a part has ended. */
  beginPart(): void {
    this.last = undefined;
    for (const watch of this.port.watches) this.measuredEntries.set(watch, watch.entries.length);
    this.sizeBytes = 0;
  }

  private measureWatches(): void {
    for (const watch of this.port.watches) {
      const {entries} = watch;
      const measured = this.measuredEntries.get(watch) ?? 0;
      if (measured === entries.length) continue;
      for (const entry of entries.slice(measured)) this.sizeBytes += watchEntrySize(entry);
      this.measuredEntries.set(watch, entries.length);
    }
  }

  /** The record of the whole run, from one that has its last part. */
  recordFrom(record: RunRecord, journal: {readonly journal: string; readonly inputCount: number}): RunRecord {
    const {statistics, findings} = record;
    const ofLast = findings.filter((one) => !this.parts.findings.includes(one) && !this.shown.has(one));
    this.excerpt.add(this.last ?? record, ofLast, [statistics.simulatedUs]);
    const {forgotten, count} = this.parts;
    const rejectedCount = forgotten.operationCount - forgotten.operationOkCount - forgotten.operationUnknownCount;
    const {availability} = statistics;
    return {
      ...this.excerpt.within(record),
      excerpt: {...journal, partCount: count + 1},
      statistics: {
        ...statistics,
        operationCount: statistics.operationCount + forgotten.operationCount,
        operationOkCount: statistics.operationOkCount + forgotten.operationOkCount,
        operationUnknownCount: statistics.operationUnknownCount + forgotten.operationUnknownCount,
        availability: availability && {...availability, rejectedCount: availability.rejectedCount + rejectedCount},
      },
    };
  }
}
