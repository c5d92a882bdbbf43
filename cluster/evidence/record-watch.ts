// cluster/evidence/record-watch.ts: records what a watch receives, with the types of history/.
import {hostOf} from '../../base/address.ts';
import type {WatchLog, WatchLogEntry, WatchLogEvent, WatchLogRequest} from '../../history/watch-log.ts';
import type {WatchEnd, WatchEvent} from '../../server-core/client/watcher.ts';
import {type Event, NO_LEASE} from '../../server-core/etcdserverpb/types.ts';
import {keyValueOf} from './translate.ts';

/** A watch while it is recorded. */
export interface WatchRecording extends WatchLog {
  readonly entries: WatchLogEntry[];
  endpoint?: string | undefined;
  closedUs?: number;
  checkedThrough?: number;
}

/** Starts the record of a watch. `client`: its number in the history; `user`: the name of its user. */
export function startRecording(
  {watches, nowUs}: {readonly watches: WatchLog[]; readonly nowUs: () => number},
  client: number,
  user: string | undefined,
  request: WatchLogRequest,
): WatchRecording {
  const named = user === undefined ? {} : {user};
  const recording = {id: (watches.at(-1)?.id ?? -1) + 1, client, ...named, request, openedUs: nowUs(), entries: []};
  watches.push(recording);
  return recording;
}

/** Adds what a watch received to its record. */
export function recordWatchEvent(recording: WatchRecording, event: WatchEvent, atUs: number): void {
  const {entries} = recording;
  switch (event.kind) {
    case 'created': {
      const {startRevision: from, endpoint, header} = event;
      const member = hostOf(endpoint);
      if (entries.length === 0) recording.endpoint = member;
      else entries.push({kind: 'resumed', atUs, startRevision: from, endpoint: member});
      entries.push({kind: 'created', atUs, revision: header.revision});
      break;
    }
    case 'events':
      entries.push({kind: 'events', atUs, revision: event.header.revision, events: event.events.map(eventOf)});
      break;
    case 'progress':
      entries.push({kind: 'progress', atUs, revision: event.header.revision});
      break;
    case 'ended':
      recordEnd(recording, event.end, atUs);
      break;
  }
}

function recordEnd(recording: WatchRecording, end: WatchEnd, atUs: number): void {
  if (end.kind === 'compacted') {
    const {compactRevision, header} = end;
    recording.entries.push({kind: 'compacted', atUs, revision: header.revision, compactRevision});
  } else recording.entries.push({kind: 'cancelled', atUs, reason: end.kind === 'failed' ? end.message : end.kind});
  recording.closedUs = atUs;
}

function eventOf({type, kv, prevKv}: Event): WatchLogEvent {
  const {key, value, modRevision, createRevision, version, lease} = kv;
  return {
    type,
    key,
    value,
    modRevision,
    createRevision,
    version,
    ...(lease === NO_LEASE ? {} : {lease}),
    ...(prevKv === undefined ? {} : {prevKv: keyValueOf(prevKv)}),
  };
}
