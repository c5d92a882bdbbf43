// tools/ways-in/testing/table/leases.ts: the rows for leases, locks and elections.
import {toId64} from '../../../../base/ids.ts';
import type {LEASE_RULES} from '../../../../history/findings/rules/lease.ts';
import {keyValue} from '../../../../server-core/etcdserverpb/header-message.ts';
import {header, succeeding, withFields} from '../changes.ts';
import {call, get, grant, keepAlive, put, type Script, sleep} from '../script.ts';
import {type Row, rowsOf} from './row.ts';

const [LIVING, REVOKED, EXPIRED] = [1, 2, 3];
const LATE_PUT = put('a', 'late', {lease: REVOKED});
const GRANT_AGAIN = grant(LIVING, 61);
export const KEEP_LIVING = keepAlive(LIVING);
const TIME_TO_LIVE = call('Lease/LeaseTimeToLive', {ID: LIVING});
/** A later renewal leaves only the limit that holds at any time. */
const TIME_AT_RENEWAL = call('Lease/LeaseTimeToLive', {ID: LIVING, keys: true});
const LIST = call('Lease/LeaseLeases');

export const LEASES: Script = {
  name: 'leases',
  steps: [
    // The checks allow for the start of the member until then.
    sleep(1_500),
    ...[grant(LIVING, 60), grant(REVOKED, 60), grant(EXPIRED, 2), call('Lease/LeaseRevoke', {ID: REVOKED})],
    // The write shows that the member has applied all of this.
    ...[put('b', '2'), LATE_PUT, LIST, TIME_AT_RENEWAL, KEEP_LIVING, keepAlive(REVOKED), sleep(3_500)],
    ...[keepAlive(EXPIRED), TIME_TO_LIVE],
  ],
};

const SECOND_GRANT: Script = {name: 'a second grant', steps: [grant(LIVING, 60), GRANT_AGAIN]};

const LATE_READ = get('a');
const LATE_EXPIRY: Script = {
  name: 'a read long after an expiry',
  steps: [grant(EXPIRED, 2), put('a', '2', {lease: EXPIRED}), sleep(10_000), LATE_READ],
};
const EXPIRED_PAIR = {key: 'a', value: '2', createRevision: 2, modRevision: 2, version: 1, lease: toId64(EXPIRED)};

const LOCK = call('Lock/Lock', {name: 'lock', lease: 1});
const CAMPAIGN = call('Election/Campaign', {name: 'election', lease: 1, value: 'first'});
const LEADER = call('Election/Leader', {name: 'election'});
const PROCLAIM = call('Election/Proclaim', {
  leader: {name: 'election', key: 'election/2', rev: 5, lease: 1},
  value: 'second',
});

/** The puts are the keys of a second session, which waits. */
const LOCKS: Script = {
  name: 'locks and elections',
  steps: [grant(1, 60), LOCK, put('lock/2', ''), CAMPAIGN, put('election/2', 'waits'), LEADER, PROCLAIM],
};

const row = rowsOf(LEASES);
const ofLocks = rowsOf(LOCKS);

export const LEASE_ROWS: Readonly<Record<keyof typeof LEASE_RULES, Row>> = {
  'key-attached-to-revoked-lease': row(succeeding(LATE_PUT, 3)),
  'lease-expired-late': rowsOf(LATE_EXPIRY)(withFields(LATE_READ, {kvs: [EXPIRED_PAIR], count: 1})),
  'lease-ended-early': row(withFields(KEEP_LIVING, {ttl: 0})),
  'expired-lease-renewed': row(withFields(keepAlive(EXPIRED), {ttl: 2})),
  'revoked-lease-renewed': row(withFields(keepAlive(REVOKED), {ttl: 60})),
  'lease-time-too-long': row(withFields(TIME_TO_LIVE, {ttl: 60})),
  'lease-time-above-limit': row(withFields(TIME_AT_RENEWAL, {ttl: 600})),
  'revoked-lease-listed': row(withFields(LIST, {leases: [LIVING, REVOKED, EXPIRED].map((id) => ({id: toId64(id)}))})),
  'lease-not-listed': row(withFields(LIST, {leases: []})),
  'lease-id-granted-twice': rowsOf(SECOND_GRANT)(succeeding(GRANT_AGAIN, 1, {id: toId64(LIVING), ttl: 61})),
  'lock-without-session': ofLocks(withFields(LOCK, {key: 'lock/3'})),
  'lock-held-twice': ofLocks(withFields(LOCK, {key: 'lock/2', header: header(3)})),
  'elected-out-of-turn': ofLocks(
    withFields(CAMPAIGN, {leader: {name: 'election', key: 'election/2', revision: 5, lease: toId64(2)}}),
  ),
  'proclaimed-without-leading': ofLocks(withFields(PROCLAIM, {header: header(5)})),
  'wrong-election-leader': ofLocks(withFields(LEADER, {kv: keyValue.make({key: 'election/2', createRevision: 5})})),
};
