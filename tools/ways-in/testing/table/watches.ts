// tools/ways-in/testing/table/watches.ts: the rows for watches.
import type {ApiCall} from '../../../../cluster/clients/requests/request-schema.ts';
import type {WatchRule} from '../../../../history/findings/rules/watch.ts';
import {keyValue} from '../../../../server-core/etcdserverpb/header-message.ts';
import type {Event, KeyValue} from '../../../../server-core/etcdserverpb/types.ts';
import {type WatchResponse, watchResponse} from '../../../../server-core/etcdserverpb/watch-messages.ts';
import {atRevision, type Change, header, messages} from '../changes.ts';
import {call, cancelWatch, put, remove, type Script, sleep, watch} from '../script.ts';
import {type Exceptions, NOT_SEEN_IN_BINARIES, type Row, rowsOf} from './row.ts';

export const ALL = watch('a', {range_end: 'd', prev_kv: true});
export const FROM_4 = watch('a', {range_end: 'd', start_revision: 4});
const PUTS = watch('a', {range_end: 'd', filters: ['NODELETE']});
const FROM_10 = watch('a', {start_revision: 10});
export const COMPACTED = watch('a', {start_revision: 2});
export const CANCELLED = watch('c');

/** The numbers are the revisions of the writes. */
export const WATCHES: Script = {
  name: 'watches',
  steps: [
    put('a', '2'),
    put('a', '3'),
    put('b', '4'),
    call('KV/Compact', {revision: 3}),
    ...[ALL, FROM_4, PUTS, FROM_10, COMPACTED, CANCELLED],
    sleep(300),
    put('a', '5'),
    put('a', '6'),
    put('c', '7'),
    put('x', '8'),
    sleep(100),
    cancelWatch(5),
    remove('a', {range_end: 'c'}), // 9
    put('a', '10'),
    put('a', '11'),
  ],
};

type Edit = (response: WatchResponse) => readonly WatchResponse[];

const where = (step: ApiCall, holds: (response: WatchResponse) => boolean, edit: Edit): Change =>
  messages<WatchResponse>(step, (response) => (holds(response) ? edit(response) : [response]));

/** Changes the response with the events of this revision. */
export const at = (step: ApiCall, revision: number, edit: Edit): Change =>
  where(step, ({events}) => events[0]?.kv.modRevision === revision, edit);
export const atCreation = (step: ApiCall, edit: Edit): Change => where(step, ({created}) => created, edit);
export const atEnd = (step: ApiCall, edit: Edit): Change =>
  where(step, ({compactRevision}) => compactRevision > 0, edit);

const lost: Edit = () => [];

/** More responses for the same watch follow. */
export const followedBy =
  (...others: readonly Partial<WatchResponse>[]): Edit =>
  (response) => [response, ...others.map((fields) => watchResponse.make({watchId: response.watchId, ...fields}))];

const replacedBy =
  (fields: Partial<WatchResponse>): Edit =>
  (response) =>
    followedBy(fields)(response).slice(1);

const withEvents =
  (edit: (event: Event) => Partial<Event>): Edit =>
  (response) => [{...response, events: response.events.map((event) => ({...event, ...edit(event)}))}];

const withPair = (fields: Partial<KeyValue>): Edit => withEvents(({kv}) => ({kv: {...kv, ...fields}}));
const withPrevious = (fields: Partial<KeyValue>): Edit =>
  withEvents(({prevKv}) => ({prevKv: keyValue.make({...prevKv, ...fields})}));

const progress = (revision: number): Partial<WatchResponse> => ({header: header(revision)});

export function putEvent(
  key: string,
  revision: number,
  createRevision = revision,
  version = 1,
): Partial<WatchResponse> {
  const kv = keyValue.make({key, value: String(revision), modRevision: revision, createRevision, version});
  return {header: header(revision), events: [{type: 'put', kv, prevKv: undefined}]};
}

const compactedAt = (compactRevision: number): Partial<WatchResponse> => ({
  header: header(0),
  canceled: true,
  compactRevision,
});

const [KEY_A, WITH_PREVIOUS, KEY_P] = [watch('a'), watch('p', {prev_kv: true}), watch('p')];
const LAST_PUT = put('x', '12');

const UNKNOWN_WRITES: Script = {
  name: 'watches whose writes are not known',
  steps: [
    ...[KEY_A, WITH_PREVIOUS, KEY_P, sleep(100)],
    ...[put('a', '2'), put('a', '3'), put('a', '4'), remove('a'), put('a', '6'), put('a', '7'), remove('a')],
    ...[put('p', '9'), put('p', '10'), put('p', '11'), LAST_PUT],
  ],
};

/**
 * Some rules apply only if the writes are not known, because other rules say more otherwise. So the log is hidden, and a
 * wrong revision leaves no order of the writes.
 */
const withUnknownWrites = (...changes: Change[]): Row =>
  rowsOf(UNKNOWN_WRITES, {needs: 'black box'})(atRevision(LAST_PUT, 11), ...changes);

const STOPS_READING =
  'a real client can stop reading, so the record lists the last events as left out (`open-watches`)';
const DOES_NOT_RESUME = 'such a stream does not resume and may wait on a dead connection, so no response is due';
/** For the rules that demand a response by the end of the run. */
const NOTHING_IS_DUE: Exceptions = {
  'cases with watchStream': DOES_NOT_RESUME,
  'cases with watchResponses': DOES_NOT_RESUME,
  'served clients': STOPS_READING,
  'Go programs': STOPS_READING,
};

const row = rowsOf(WATCHES);
const atEndOfRun = rowsOf(WATCHES, {except: NOTHING_IS_DUE});
const withCompactions = rowsOf(WATCHES, {except: NOT_SEEN_IN_BINARIES});

export const WATCH_ROWS: Readonly<Record<WatchRule, Row>> = {
  'compaction-not-reported': atEndOfRun(atEnd(COMPACTED, lost)),
  'event-never-delivered': atEndOfRun(at(ALL, 11, lost)),
  'watch-never-created': atEndOfRun(
    messages(COMPACTED, () => []),
    messages(CANCELLED, () => []),
  ),
  'event-missed-before-progress': row(at(ALL, 6, replacedBy(progress(6)))),
  'event-missed-in-revision': row(at(ALL, 9, (response) => [{...response, events: response.events.slice(1)}])),
  'compaction-skipped': withCompactions(atEnd(COMPACTED, replacedBy(putEvent('a', 3, 2, 2)))),
  'event-missed-at-start': row(at(FROM_4, 4, lost)),
  'event-missed': row(at(ALL, 6, lost)),
  'event-out-of-order': row(at(FROM_4, 5, lost), at(FROM_4, 6, followedBy(putEvent('a', 5, 2, 3)))),
  'event-repeated': row(at(ALL, 6, (response) => [response, response])),
  'revision-split': row(at(ALL, 9, (response) => response.events.map((event) => ({...response, events: [event]})))),
  'fragment-not-requested': row(
    at(ALL, 9, (response) => response.events.map((event, at) => ({...response, events: [event], fragment: at === 0}))),
  ),
  'header-below-event': row(at(ALL, 6, (response) => [{...response, header: header(5)}])),
  'event-after-progress': row(at(ALL, 6, (response) => followedBy(progress(6), response)(response).slice(1))),
  'progress-went-back': row(at(ALL, 6, followedBy(progress(6), progress(5)))),
  'progress-below-event': row(at(ALL, 6, followedBy(progress(5)))),
  'progress-below-start': row(atCreation(FROM_10, followedBy(progress(4)))),
  'event-despite-filter': row(
    at(PUTS, 10, (response) => {
      const deletion = {type: 'delete', kv: keyValue.make({key: 'a', modRevision: 9}), prevKv: undefined} as const;
      return [{...response, events: [deletion, ...response.events]}];
    }),
  ),
  'event-of-other-key': row(at(ALL, 10, (response) => followedBy(putEvent('x', 8), response)(response).slice(1))),
  'event-below-start': row(atCreation(FROM_10, followedBy(putEvent('a', 3, 2, 2)))),
  'response-after-end': row(atEnd(COMPACTED, (response) => [response, response])),
  'revision-never-reached': row(at(ALL, 6, (response) => [{...response, header: header(99)}])),
  'revision-before-write': row(atCreation(ALL, (response) => [{...response, header: header(6)}])),
  'watch-compacted-needlessly': row(atCreation(FROM_10, followedBy(compactedAt(3)))),
  'watch-compacted-without-compaction': withCompactions(atEnd(COMPACTED, replacedBy(compactedAt(4)))),
  'event-beyond-store': row(at(FROM_4, 11, followedBy(putEvent('b', 99)))),
  'event-without-write': row(at(FROM_4, 11, followedBy(putEvent('b', 11)))),
  'event-of-other-type': row(
    at(
      FROM_4,
      6,
      withEvents(() => ({type: 'delete'})),
    ),
  ),
  'event-differs': row(at(ALL, 6, withPair({value: 'other'}))),
  'creation-differs': row(at(ALL, 6, withPair({createRevision: 6, version: 1}))),
  'prev-kv-not-requested': row(at(FROM_4, 6, withPrevious({key: 'a'}))),
  'prev-kv-missing': withCompactions(
    at(
      ALL,
      6,
      withEvents(() => ({prevKv: undefined})),
    ),
  ),
  'prev-kv-differs': row(at(ALL, 6, withPrevious({value: 'other'}))),
  'watches-disagree': withUnknownWrites(at(KEY_P, 11, withPair({value: 'other'}))),
  'deletion-with-content': withUnknownWrites(at(KEY_A, 5, withPair({value: '4'}))),
  'event-impossible': withUnknownWrites(at(KEY_A, 3, withPair({version: 0}))),
  'creation-with-other-version': withUnknownWrites(at(KEY_A, 2, withPair({version: 2}))),
  'prev-kv-impossible': withUnknownWrites(at(WITH_PREVIOUS, 11, withPrevious({version: 5}))),
  'put-skipped': withUnknownWrites(at(KEY_A, 6, lost), at(KEY_A, 7, lost)),
  'creation-skipped': withUnknownWrites(at(KEY_A, 6, lost)),
  'deletion-ignored': withUnknownWrites(at(KEY_A, 6, withPair({createRevision: 2, version: 4}))),
  'deletion-skipped': withUnknownWrites(at(KEY_A, 5, lost)),
  'event-does-not-follow': withUnknownWrites(at(KEY_A, 4, withPair({version: 2}))),
  'version-skipped': withUnknownWrites(at(KEY_A, 3, lost)),
  'prev-kv-does-not-follow': withUnknownWrites(at(WITH_PREVIOUS, 11, withPrevious({value: 'other'}))),
};
