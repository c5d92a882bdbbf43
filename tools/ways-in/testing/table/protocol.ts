// tools/ways-in/testing/table/protocol.ts: the rows for responses that no client can use, and that a recorder could easily drop.
import {toId64} from '../../../../base/ids.ts';
import type {PROTOCOL_RULES} from '../../../../history/findings/rules/protocol.ts';
import type {RuleName} from '../../../../history/findings/rules.ts';
import type {WatchResponse} from '../../../../server-core/etcdserverpb/watch-messages.ts';
import {type Change, header, messages, withFields} from '../changes.ts';
import {call, put, type Script, sleep, watch} from '../script.ts';
import {KEYS, READ} from './keys.ts';
import {KEEP_LIVING, LEASES} from './leases.ts';
import {type Row, rowsOf, type TestedRow} from './row.ts';
import {ALL, at, atCreation, atEnd, CANCELLED, COMPACTED, FROM_4, followedBy, putEvent, WATCHES} from './watches.ts';

const twice = <Response>(response: Response): Response[] => [response, response];
/** A field whose length goes beyond the message. */
const DAMAGED = Uint8Array.of(0x0a, 0x7f);

const ofWatches = rowsOf(WATCHES);
/** The model and its clients exchange no bytes. */
const inBytes = (script: Script) => rowsOf(script, {needs: 'binary'});

const WITH_ID = watch('a', {watch_id: 7});
const CHOSEN_ID: Script = {name: 'a watch with an id', steps: [WITH_ID, sleep(300)]};
const NO_CHOICE = 'clientv3 lets the member choose the id';

export const PROTOCOL_ROWS: Readonly<Record<keyof typeof PROTOCOL_RULES, Row>> = {
  'response-without-request': rowsOf(LEASES)(messages(KEEP_LIVING, twice)),
  'response-undecodable': inBytes(KEYS)(messages(READ, () => [DAMAGED])),
  'response-without-header': ofWatches(at(ALL, 6, (response) => [{...response, header: undefined}])),
  'response-for-unknown-watch': ofWatches(at(ALL, 6, (response) => [response, {...response, watchId: 99}])),
  'watch-id-in-use': rowsOf(WATCHES, {except: {'cases with watchResponses': 'each watch has a stream of its own'}})(
    atCreation(FROM_4, (response) => [{...response, watchId: 0}]),
  ),
  'watch-id-replaced': rowsOf(CHOSEN_ID, {except: {'steady clients': NO_CHOICE, cases: NO_CHOICE}})(
    atCreation(WITH_ID, (response) => [{...response, watchId: 0}]),
  ),
  'events-in-wrong-response': ofWatches(
    atEnd(COMPACTED, (response) => [{...response, events: putEvent('a', 3, 2, 2).events ?? []}]),
  ),
};

const CANNOT_CANCEL = {'cases with watchResponses': 'it cannot cancel a watch'};
/** Changes the response to the cancellation of a watch. */
const atConfirmation = (edit: (response: object) => readonly object[]): Change =>
  messages<object>(CANCELLED, (response) => ((response as WatchResponse).canceled ? edit(response) : [response]));

const IN_CHUNKS = call('KV/RangeStream', {key: 'a'});
const STREAMED_READ: Script = {name: 'a read in chunks', steps: [put('a', '2'), IN_CHUNKS]};

/** Other messages that break the same rules, and that take another path through a recorder. */
export const MORE_FORMS: readonly (readonly [RuleName, TestedRow])[] = [
  ['response-without-request', ofWatches(atCreation(CANCELLED, twice))],
  ['response-without-request', rowsOf(LEASES)(withFields(KEEP_LIVING, {id: toId64(99)}))],
  ['response-without-request', inBytes(KEYS)(messages(READ, twice))],
  ['response-undecodable', {...inBytes(WATCHES)(atConfirmation(() => [DAMAGED])), except: CANNOT_CANCEL}],
  ['response-without-header', ofWatches(atCreation(CANCELLED, (response) => [{...response, header: undefined}]))],
  [
    'response-without-header',
    rowsOf(STREAMED_READ, {except: {'steady clients': 'none of them sends RangeStream'}})(
      withFields(IN_CHUNKS, {rangeResponse: undefined}),
    ),
  ],
  ['response-after-end', ofWatches(atEnd(COMPACTED, followedBy(putEvent('a', 3, 2, 2))))],
  ['response-after-end', ofWatches(atEnd(COMPACTED, followedBy({header: header(4)})))],
  ['response-after-end', rowsOf(WATCHES, {except: CANNOT_CANCEL})(atConfirmation(twice))],
];
