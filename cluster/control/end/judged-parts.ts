// cluster/control/end/judged-parts.ts: judges the history of a long run while it grows, and then lets the run forget that part.
// judge.ts checks the last part, and adds the findings of the others.

import {checkRunWithGaps} from '../../../checkers/check-run.ts';
import {HistoryParts, type Remainder} from '../../../checkers/history-parts.ts';
import {evidenceOf, type JudgedRecord, type RunEvidence} from '../../../checkers/run-evidence.ts';
import {operationCounts} from '../../../history/call-log.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {isIndependent} from '../../../history/findings/independent.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import type {LeftOutName} from '../../../history/left-out.ts';
import type {WatchRecording} from '../../evidence/record-watch.ts';
import type {ClusterPort} from '../../port.ts';

/** These depend on the end of the run, so only its last part can tell. */
const OF_THE_END: readonly LeftOutName[] = ['final-states', 'last-events', 'leases', 'watches'];

/** Receives each part as the checks have seen it, with the findings that no earlier part had. */
export type PartListener = (evidence: RunEvidence, found: readonly Finding[]) => void;

export class JudgedParts {
  /** One broken guarantee repeats itself, so each check has the findings of one part. */
  readonly findings: Finding[] = [];
  /** The operations that the recorder has forgotten. */
  readonly forgotten = operationCounts([]);
  /** The number of parts that have ended. */
  count = 0;
  private hadWatches = false;
  private readonly history = new HistoryParts();
  private readonly port: ClusterPort;
  private readonly listener: PartListener;

  constructor(port: ClusterPort, listener: PartListener) {
    this.port = port;
    this.listener = listener;
  }

  /** Checks a part that is not the last one, and forgets it. `others`: what else was found in it. */
  endPart(record: JudgedRecord, others: readonly Finding[]): void {
    const {recorder} = this.port;
    const skipped = new Set<LeftOutName>();
    const part = evidenceOf(record, recorder.exemptions);
    const complete = this.check(part, skipped, others);
    for (const name of skipped) if (!OF_THE_END.includes(name)) recorder.leftOut.add(name);
    const remainder = this.history.end(part, complete, this.port.nowUs());
    if (remainder === undefined) return;
    this.count++;
    this.hadWatches ||= this.port.watches.length > 0;
    this.forgetAllBut(remainder);
  }

  /** The findings of the whole history, which ends with this part. */
  checkLast(part: RunEvidence): readonly Finding[] {
    const {leftOut} = this.port.recorder;
    this.check(part, leftOut, []);
    if (this.hadWatches) leftOut.delete('watches');
    return this.findings;
  }

  private check(part: RunEvidence, skipped: Set<LeftOutName>, others: readonly Finding[]): RunEvidence {
    let complete = part;
    const withPast = (first: RunEvidence): RunEvidence => {
      complete = this.history.complete(first, skipped);
      return complete;
    };
    const known = new Set(this.findings.map(keyOf));
    const all = [...checkRunWithGaps(part, skipped, withPast), ...others];
    const found = all.filter((one) => !known.has(keyOf(one)));
    this.findings.push(...found);
    this.listener(part.earlier === undefined ? complete : part, found);
    return complete;
  }

  private forgetAllBut({initial, operations, watches}: Remainder): void {
    const {recorder, inside, watches: all} = this.port;
    const counts = operationCounts(recorder.forgetAllBut(operations));
    this.forgotten.operationCount += counts.operationCount;
    this.forgotten.operationOkCount += counts.operationOkCount;
    this.forgotten.operationUnknownCount += counts.operationUnknownCount;
    inside?.lineages.current.log.beginWith(initial);
    // The id of the next watch follows that of the last one.
    const kept = all.filter((watch) => watches.has(watch) || watch === all.at(-1));
    all.length = 0;
    for (const watch of kept) all.push(shortened(watch, watches.get(watch)));
  }
}

/** What a later part finds with the same key may only follow from the earlier finding. */
const keyOf = (found: Finding): string => `${isIndependent(found) ? signatureOf(found) : found.check} ${found.kind}`;

/** Removes the responses before the last complete one. The watch still receives, so it is changed in place. */
function shortened(watch: WatchRecording, checkedThrough = Number.MAX_SAFE_INTEGER): WatchRecording {
  const {entries} = watch;
  const isComplete = (entry: (typeof entries)[number]): boolean =>
    entry.kind === 'progress' || (entry.kind === 'events' && entry.fragment !== true);
  const last = entries.findLastIndex(isComplete);
  const kept = entries.filter(({kind}, at) => at >= last || (kind !== 'events' && kind !== 'progress'));
  entries.length = 0;
  for (const entry of kept) entries.push(entry);
  watch.checkedThrough = checkedThrough;
  return watch;
}
