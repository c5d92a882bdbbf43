// tools/ways-in/testing/table/keys.ts: the rows for the order of operations, for rejections, and for compactions.
import type {KEY_RULES} from '../../../../history/findings/rules/keys.ts';
import type {ORDER_RULES} from '../../../../history/findings/rules/order.ts';
import {keyValue} from '../../../../server-core/etcdserverpb/header-message.ts';
import type {KeyValue} from '../../../../server-core/etcdserverpb/types.ts';
import {
  ERR_COMPACTED,
  ERR_EMPTY_KEY,
  ERR_FUTURE_REVISION,
  ERR_TIMEOUT,
} from '../../../../server-core/rpctypes/errors.ts';
import {atRevision, failing, header, succeeding, withFields} from '../changes.ts';
import {call, get, grant, put, remove, type Script, sleep} from '../script.ts';
import {because, NOT_SEEN_IN_BINARIES, type Row, rowsOf} from './row.ts';
import {FORBIDDEN_COMPACTION, USERS} from './users.ts';

export const [PUT_2, PUT_3, PUT_4, PUT_5] = [put('a', '2'), put('a', '3'), put('b', '4'), put('b', '5')];
export const READ = get('a');
const OLD_READ = get('a', {serializable: true});
const [READ_AT_2, READ_AT_4, READ_AT_9] = [get('a', {revision: 2}), get('a', {revision: 4}), get('a', {revision: 9})];
const [WITHOUT_KEY, NO_DELETION] = [get(''), remove('absent')];
const compact = (revision: number, physical = false) => call('KV/Compact', {revision, physical});
const [COMPACT_EARLY, COMPACT_3, COMPACT_AGAIN, COMPACT_9] = [compact(5), compact(3), compact(3, true), compact(9)];

export const KEYS: Script = {
  name: 'keys',
  steps: [
    ...[PUT_2, OLD_READ, PUT_3, READ, COMPACT_EARLY, PUT_4, PUT_5],
    ...[COMPACT_3, sleep(10), COMPACT_AGAIN, COMPACT_9],
    ...[READ_AT_2, READ_AT_4, READ_AT_9, WITHOUT_KEY, NO_DELETION],
  ],
};

/** The key `a` as the put of this revision has left it. */
const pairAt = (revision: number): KeyValue =>
  keyValue.make({key: 'a', value: String(revision), createRevision: 2, modRevision: revision, version: revision - 1});

const row = rowsOf(KEYS);
const withCompactions = rowsOf(KEYS, {except: NOT_SEEN_IN_BINARIES});

export const KEY_ROWS: Readonly<Record<keyof typeof KEY_RULES, Row>> = {
  'wrong-request-accepted': row(succeeding(WITHOUT_KEY, 5)),
  'future-read-accepted': row(succeeding(READ_AT_9, 5)),
  'right-request-rejected': row(failing(READ, ERR_EMPTY_KEY)),
  'read-rejected-as-future': row(failing(READ_AT_4, ERR_FUTURE_REVISION)),
  'compacted-read-accepted': withCompactions(succeeding(READ_AT_2, 5, {kvs: [pairAt(2)], count: 1})),
  'read-rejected-as-compacted': withCompactions(failing(READ_AT_4, ERR_COMPACTED)),
  'compact-beyond-store': row(succeeding(COMPACT_9, 5)),
  'compact-before-write': row(succeeding(COMPACT_EARLY, 5)),
  'compact-repeated': withCompactions(succeeding(COMPACT_AGAIN, 5)),
  'compact-not-in-log': rowsOf(USERS, {except: NOT_SEEN_IN_BINARIES})(succeeding(FORBIDDEN_COMPACTION, 1)),
  'compact-rejected-as-future': row(failing(COMPACT_3, ERR_FUTURE_REVISION)),
  'compact-rejected-as-compacted': withCompactions(failing(COMPACT_9, ERR_COMPACTED)),
};

const TOO_LARGE = remove('leased', {range_end: 'm'.repeat(2_000)});
const BEFORE_EXPIRY = get('leased');

const EXPIRY: Script = {
  name: 'the expiry of a key',
  flags: {'max-request-bytes': '1000'},
  steps: [grant(1, 2), put('leased', '2', {lease: 1}), TOO_LARGE, BEFORE_EXPIRY, sleep(4_000)],
};

const COUNT = get('a', {range_end: 'c', count_only: true});
const TWO_WRITES: Script = {name: 'two writes', steps: [PUT_2, PUT_4, COUNT]};

const RESTORE: Script = {name: 'a restore', beforeRestore: [PUT_2, READ], steps: [PUT_3]};

export const ORDER_ROWS: Readonly<Record<keyof typeof ORDER_RULES, Row>> = {
  'revision-below-start': row(atRevision(PUT_2, 1)),
  'revision-beyond-writes': row(atRevision(READ, 99)),
  'revision-of-two-writes': row(atRevision(PUT_3, 2)),
  'stale-read': row(withFields(READ, {header: header(2), kvs: [pairAt(2)]})),
  'operation-out-of-order': row(atRevision(PUT_4, 5), atRevision(PUT_5, 4)),
  // Only the log shows that the lease has deleted the key, and not the request without a response.
  'lease-keys-deleted-early': rowsOf(EXPIRY)(
    failing(TOO_LARGE, ERR_TIMEOUT),
    withFields(BEFORE_EXPIRY, {header: header(3), kvs: [], count: 0}),
  ),
  'read-from-future': row(withFields(OLD_READ, {header: header(3), kvs: [pairAt(3)]})),
  'response-does-not-fit': row(withFields(READ, {kvs: [pairAt(2)]})),
  // A write without a response could have made the revision, if it had been sent in time.
  'revision-without-write': row(failing(PUT_3, ERR_EMPTY_KEY), failing(NO_DELETION, ERR_TIMEOUT)),
  'operation-fits-no-order': rowsOf(TWO_WRITES)(
    failing(PUT_2, ERR_TIMEOUT),
    failing(PUT_4, ERR_TIMEOUT),
    withFields(COUNT, {count: 1}),
  ),
  'write-lost-at-end': row(atRevision(PUT_5, 99)),
  'client-revision-went-back': row(atRevision(READ_AT_4, 4)),
  'member-revision-went-back': row(atRevision(OLD_READ, 1)),
  'revision-reused': rowsOf(RESTORE)(atRevision(READ, 3)),
  ...because('it says that the search for an order has given up', ['too-many-open-writes', 'revisions-not-decided']),
  ...because(
    'it looks into a member when another finding has stopped the run; write-lost-at-end is for all other runs',
    ['write-lost-by-member', 'write-lost-by-leader'],
  ),
  ...because("it compares the files of a report of etcd's robustness tests", [
    'write-replaced-in-log',
    'write-beyond-log',
    'revision-beyond-log',
  ]),
};
