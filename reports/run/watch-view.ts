// reports/run/watch-view.ts: the watches of a record as bands: open time, received events, interruptions.
import {describeBytes} from '../../base/byte-string.ts';
import type {WatchLog, WatchLogEntry} from '../../history/watch-log.ts';
import {packRows} from './lanes.ts';
import type {WatchBand} from './view-types.ts';

/** More watches at a time share rows. */
const ROW_COUNT_MAX = 6;
/** Events of one watch that are nearer than this part of the run are one mark. */
const MARK_COUNT_MAX = 2_000;

export function watchBands(
  watches: readonly WatchLog[],
  endUs: number,
): {readonly watches: readonly WatchBand[]; readonly watchRowCount: number} {
  const ordered = watches.toSorted((a, b) => a.openedUs - b.openedUs || a.id - b.id);
  const bands = ordered.map(({openedUs, closedUs}) => ({fromUs: openedUs, toUs: closedUs ?? endUs}));
  const {rows, rowCount} = packRows(bands, ROW_COUNT_MAX);
  const gapUs = Math.max(1, endUs / MARK_COUNT_MAX);
  return {
    watchRowCount: rowCount,
    watches: ordered.map(({client, request, closedUs, entries}, index) => ({
      client,
      keys: keysOf(request),
      row: rows[index] ?? 0,
      fromUs: bands[index]?.fromUs ?? 0,
      toUs: bands[index]?.toUs ?? endUs,
      isOpen: closedUs === undefined,
      receivedUs: receivedTimes(entries, gapUs),
      eventCount: entries.reduce((sum, entry) => sum + (entry.kind === 'events' ? entry.events.length : 0), 0),
      breaks: entries.flatMap((entry) => {
        const text = breakText(entry);
        return text === undefined ? [] : [{atUs: entry.atUs, text}];
      }),
    })),
  };
}

function keysOf({key, rangeEnd = ''}: WatchLog['request']): string {
  if (rangeEnd === '') return describeBytes(key);
  if (rangeEnd === '\0') return key === '\0' ? 'all keys' : `all keys from ${describeBytes(key)} on`;
  return `${describeBytes(key)} to ${describeBytes(rangeEnd)}`;
}

function receivedTimes(entries: readonly WatchLogEntry[], gapUs: number): number[] {
  const times: number[] = [];
  for (const {kind, atUs} of entries) {
    if (kind === 'events' && atUs - (times.at(-1) ?? Number.NEGATIVE_INFINITY) >= gapUs) times.push(atUs);
  }
  return times;
}

function breakText(entry: WatchLogEntry): string | undefined {
  switch (entry.kind) {
    case 'resumed':
      return `resumed from revision ${entry.startRevision}${entry.endpoint === undefined ? '' : ` at ${entry.endpoint}`}`;
    case 'compacted':
      return `ended: compacted up to revision ${entry.compactRevision}`;
    case 'cancelled':
      // Its user ended it: cluster/evidence/record-watch.ts.
      return entry.reason === 'cancelled' ? undefined : `ended: ${entry.reason}`;
    default:
      return undefined;
  }
}
