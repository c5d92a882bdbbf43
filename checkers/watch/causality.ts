// checkers/watch/causality.ts: no watch receives anything of a revision before the write that made it was requested.
// A revision exists only after all lower ones, so it also follows every request that made one of those.

import type {Operation} from '../../history/operation.ts';
import type {WatchLog, WatchLogEvent} from '../../history/watch-log.ts';
import {isEffective} from '../models/etcd-kv.ts';
import type {WatchViolation} from './violation.ts';

/** For each revision, the latest call among the writes that made it and the revisions below it. */
export class RequestTimes {
  private readonly revisions: readonly number[];
  private readonly latest: readonly Operation[];

  /** `operations`: those with a response name the revision that they made; others are ignored. */
  constructor(operations: readonly Operation[]) {
    const writes: {readonly revision: number; readonly operation: Operation}[] = [];
    for (const operation of operations) {
      const {outcome} = operation;
      if (outcome.kind === 'ok' && isEffective(outcome.response))
        writes.push({revision: outcome.response.revision, operation});
    }
    writes.sort((a, b) => a.revision - b.revision || a.operation.id - b.operation.id);
    const latest: Operation[] = [];
    for (const {operation} of writes) {
      const before = latest[latest.length - 1];
      latest.push(before !== undefined && before.callUs >= operation.callUs ? before : operation);
    }
    this.revisions = writes.map(({revision}) => revision);
    this.latest = latest;
  }

  /** The last requested write without which the store cannot have this revision; undefined: none is known. */
  lastRequestFor(revision: number): Operation | undefined {
    let low = 0;
    let high = this.revisions.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.revisions[middle] as number) <= revision) low = middle + 1;
      else high = middle;
    }
    return this.latest[low - 1];
  }
}

/**
 * Causality: events, headers and compactions name only revisions that the store can have reached at that time. `lastRevision`: the store never
 * had a higher one; undefined: not known.
 */
export function* checkCausality(
  watch: WatchLog,
  times: RequestTimes,
  lastRevision: number | undefined,
): Generator<WatchViolation> {
  for (const entry of watch.entries) {
    if (entry.kind === 'resumed') continue;
    const {atUs, kind} = entry;
    let revision = entry.revision ?? 0;
    let part: WatchLogEvent | 'compaction' | 'header' = 'header';
    for (const event of entry.kind === 'events' ? entry.events : []) {
      if (event.modRevision < revision) continue;
      revision = event.modRevision;
      part = event;
    }
    if (entry.kind === 'compacted' && entry.compactRevision > revision) {
      revision = entry.compactRevision;
      part = 'compaction';
    }
    if (lastRevision !== undefined && revision > lastRevision) {
      yield {rule: 'revision-never-reached', log: watch, atUs, kind, part, revision, lastRevision};
      continue;
    }
    const write = times.lastRequestFor(revision);
    if (write === undefined || write.callUs <= atUs) continue;
    yield {rule: 'revision-before-write', log: watch, atUs, kind, part, revision, write};
  }
}
