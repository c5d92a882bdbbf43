// history/excerpt.ts: the record of a long run cannot contain its whole history. It contains what happened around some
// moments, such as its findings and its end, and a hash in place of each large value.
import {Digest} from '../base/digest.ts';
import type {LoggedCall} from './call-log.ts';
import type {Finding} from './findings/finding.ts';
import type {LeaseLog} from './lease-log.ts';
import {isEffectUnknown, type Operation} from './operation.ts';
import type {RunRecord} from './run-record.ts';
import type {WatchLog, WatchLogEntry} from './watch-log.ts';

/** For each moment: how many operations, calls, leases, renewals of a lease and responses of watches are kept. */
const BEFORE = 1_500;
const AFTER = 500;
/** Later moments add nothing, except for the operations that their findings name. */
const MOMENT_COUNT_MAX = 20;
const VALUE_LENGTH_MAX = 200;
const VALUE_HEAD_LENGTH = 32;
/** Of a response that no finding names. */
const PAIR_COUNT_MAX = 20;

interface History {
  readonly operations: readonly Operation[];
  readonly watches?: readonly WatchLog[] | undefined;
  readonly calls?: readonly LoggedCall[] | undefined;
  readonly leases?: readonly LeaseLog[] | undefined;
}

/** The neighbours of a moment. */
function around<T>(all: readonly T[], timeOf: (one: T) => number, atUs: number): T[] {
  const before = all.filter((one) => timeOf(one) <= atUs).sort((a, b) => timeOf(a) - timeOf(b));
  return [...before.slice(-BEFORE), ...all.filter((one) => timeOf(one) > atUs).slice(0, AFTER)];
}

function shortValue(value: string): string {
  if (value.length <= VALUE_LENGTH_MAX) return value;
  const digest = new Digest();
  digest.text(value);
  // The copy of the beginning lets the engine free the value, which a slice would keep.
  return `${[...value.slice(0, VALUE_HEAD_LENGTH)].join('')}... (${value.length} bytes, hash ${digest.hex()})`;
}

/** A copy of a part of the history, with short values and at most this number of pairs or events in each list. */
function shortened<T>(part: T, pairCountMax: number, name = ''): T {
  if (typeof part === 'string') return name === 'value' || name === 'operand' ? (shortValue(part) as T) : part;
  if (typeof part !== 'object' || part === null) return part;
  if (Array.isArray(part)) {
    const items = ['kvs', 'prevKvs', 'events'].includes(name) ? part.slice(0, pairCountMax) : part;
    return items.map((item) => shortened(item, pairCountMax)) as T;
  }
  return Object.fromEntries(Object.entries(part).map(([key, one]) => [key, shortened(one, pairCountMax, key)])) as T;
}

export class Excerpt {
  private readonly operations = new Map<number, Operation>();
  private readonly watches = new Map<number, {log: WatchLog; readonly entries: Map<WatchLogEntry, WatchLogEntry>}>();
  private readonly moments: number[] = [];

  /** Keeps what the findings name, and what happened around them and around the other moments. */
  add(history: History, findings: readonly Finding[], otherUs: readonly number[]): void {
    const ofFindings = [...new Map(findings.toReversed().map(({check, atUs}) => [check, atUs])).values()];
    const room = Math.max(0, MOMENT_COUNT_MAX - this.moments.length);
    for (const atUs of [...ofFindings.slice(0, room), ...otherUs])
      if (atUs !== undefined) this.addMoment(history, atUs);
    const named = new Set(findings.flatMap(({operations = []}) => operations));
    const ordered = new Set(findings.flatMap(({linearizations = []}) => linearizations.flat()));
    for (const operation of history.operations) {
      if (named.has(operation.id)) this.operations.set(operation.id, shortened(operation, Number.POSITIVE_INFINITY));
      else if (ordered.has(operation.id)) this.addOperation(operation);
    }
    for (const watch of history.watches ?? []) {
      if (!this.watches.has(watch.id) && !findings.some((one) => one.watch === watch.id)) continue;
      // Without its creation and its end, a reader could not tell what became of it.
      for (const entry of watch.entries)
        if (entry.kind !== 'events' && entry.kind !== 'progress') this.addEntry(watch, entry);
    }
  }

  private addMoment({operations, watches = []}: History, atUs: number): void {
    this.moments.push(atUs);
    for (const some of [operations, operations.filter(isEffectUnknown)])
      for (const operation of around(some, ({callUs}) => callUs, atUs)) this.addOperation(operation);
    const responses = watches.flatMap((watch) => watch.entries.map((entry) => ({watch, entry})));
    for (const {watch, entry} of around(responses, (one) => one.entry.atUs, atUs)) this.addEntry(watch, entry);
  }

  private addOperation(operation: Operation): void {
    const known = this.operations.get(operation.id);
    if (known === undefined || known.outcome.kind === 'open')
      this.operations.set(operation.id, shortened(operation, PAIR_COUNT_MAX));
  }

  private addEntry({checkedThrough: _, ...watch}: WatchLog, entry: WatchLogEntry): void {
    const entries = this.watches.get(watch.id)?.entries ?? new Map<WatchLogEntry, WatchLogEntry>();
    entries.set(entry, shortened(entry, PAIR_COUNT_MAX));
    this.watches.set(watch.id, {log: {...watch, entries: []}, entries});
  }

  /** The record with this excerpt in place of its history. What only the checks need is left out. */
  within(record: RunRecord): RunRecord {
    const {initial: _, applied: __, committed: ___, earlier: ____, finalStates: _____, ...kept} = record;
    const {calls = [], leases = [], ...rest} = kept;
    const chosen = <T>(all: readonly T[], timeOf: (one: T) => number): T[] => {
      const near = new Set(this.moments.flatMap((atUs) => around(all, timeOf, atUs)));
      return all.filter((one) => near.has(one));
    };
    const named = new Set(record.findings.map(({lease}) => lease));
    const near = new Set(chosen(leases, ({calledUs, lastSentUs = calledUs}) => lastSentUs));
    return {
      ...rest,
      operations: [...this.operations.values()].sort((a, b) => a.id - b.id),
      watches: [...this.watches.values()]
        .map(({log, entries}) => ({...log, entries: [...entries.values()].sort((a, b) => a.atUs - b.atUs)}))
        .sort((a, b) => a.id - b.id),
      calls: shortened(
        chosen(calls, ({callUs}) => callUs),
        PAIR_COUNT_MAX,
      ),
      leases: leases
        .filter((log) => near.has(log) || named.has(log.lease))
        .map((log) => ({...log, renewals: chosen(log.renewals, ({sentUs}) => sentUs)})),
    };
  }
}
