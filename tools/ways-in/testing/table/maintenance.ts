// tools/ways-in/testing/table/maintenance.ts: the rows for alarms, space, snapshots and hashes.
import {sha256} from '@noble/hashes/sha2.js';
import {type ByteString, concatBytes, fromBytes, toBytes} from '../../../../base/byte-string.ts';
import {toId64} from '../../../../base/ids.ts';
import type {MAINTENANCE_RULES} from '../../../../history/findings/rules/maintenance.ts';
import {TRAILER_SIZE} from '../../../../server-core/datadir/db-file.ts';
import {type SnapshotResponse, snapshotResponse} from '../../../../server-core/etcdserverpb/maintenance-messages.ts';
import {memberIdOf} from '../../../../server-core/membership/identity.ts';
import {ERR_NO_SPACE} from '../../../../server-core/rpctypes/errors.ts';
import {type Change, change, failing, succeeding, withFields} from '../changes.ts';
import {call, get, grant, put, type Script, sleep} from '../script.ts';
import {NOT_SEEN_IN_BINARIES, type Row, rowsOf} from './row.ts';

const [PUT, READ, SNAPSHOT] = [put('a', 'the written value'), get('a'), call('Maintenance/Snapshot')];
const HASH_AGAIN = call('Maintenance/HashKV');
const [PUT_IN_ALARM, GRANT_IN_ALARM] = [put('b', 'no space'), grant(1, 60)];
const alarm = (action: string, memberID: number | string) =>
  call('Maintenance/Alarm', {action, memberID, alarm: 'NOSPACE'});

const MAINTENANCE: Script = {
  name: 'maintenance',
  steps: [
    ...[PUT, READ, call('Maintenance/HashKV', {revision: 2}), HASH_AGAIN, sleep(200), SNAPSHOT],
    ...[alarm('ACTIVATE', 1), PUT_IN_ALARM, GRANT_IN_ALARM, alarm('DEACTIVATE', 1)],
  ],
};

const ID_OF_MEMBER = BigInt(`0x${memberIdOf(['http://m1:2380'], 'etcd-cluster')}`).toString();
const LARGE_PUT = put('a', 'v'.repeat(400_000));
const FULL_DATABASE: Script = {
  name: 'a put beyond the quota',
  flags: {'quota-backend-bytes': '100000'},
  steps: [LARGE_PUT, sleep(100), alarm('DEACTIVATE', ID_OF_MEMBER)],
};

/** The client receives another database, with its checksum. */
const withDatabase = (edit: (database: ByteString) => ByteString): Change =>
  change(SNAPSHOT, (payload, earlier) => {
    if (payload.kind === 'message') return [];
    const parts = earlier.flatMap((one) => (one.kind === 'message' ? [(one.message as SnapshotResponse).blob] : []));
    const database = toBytes(edit(fromBytes(concatBytes(parts).subarray(0, -TRAILER_SIZE))));
    const message = snapshotResponse.make({blob: concatBytes([database, sha256(database)])});
    return [{kind: 'message', id: payload.id, message}, payload];
  });

/** The key of a revision in the bucket `key`. */
const revisionKey = (main: number): ByteString => `${'\0'.repeat(7)}${String.fromCharCode(main)}_${'\0'.repeat(8)}`;

const row = rowsOf(MAINTENANCE);

export const MAINTENANCE_ROWS: Readonly<Record<keyof typeof MAINTENANCE_RULES, Row>> = {
  'write-during-alarm': row(succeeding(PUT_IN_ALARM, 3)),
  'lease-during-alarm': row(succeeding(GRANT_IN_ALARM, 2, {id: toId64(1), ttl: 60})),
  'rejected-despite-space': {...row(failing(PUT, ERR_NO_SPACE)), except: NOT_SEEN_IN_BINARIES},
  'no-space-without-put': row(failing(READ, ERR_NO_SPACE)),
  'put-beyond-quota': rowsOf(FULL_DATABASE, {except: NOT_SEEN_IN_BINARIES})(succeeding(LARGE_PUT, 2)),
  'snapshot-incomplete': row(
    change(SNAPSHOT, (payload, earlier) => (payload.kind === 'message' && earlier.length === 0 ? [] : [payload])),
  ),
  'snapshot-unreadable': row(withDatabase((database) => '\0'.repeat(database.length))),
  'snapshot-from-future': row(withDatabase((database) => database.replaceAll(revisionKey(2), revisionKey(99)))),
  'snapshot-of-other-data': row(withDatabase((database) => database.replaceAll('written value', 'changed value'))),
  'hash-answers-differ': row(withFields(HASH_AGAIN, {hash: 1})),
};
