// runs/baseline/experiments/actions/looks.ts: how an experiment looks at the cluster afterwards. It first reads, on every member. Then it
// writes, because what a member has only in memory, such as the lease of a key, shows only in what it does next.
import type {Move} from '../../../../cluster/experiments/experiment-schema.ts';
import {call, revisionAt, USUAL_KEYS, watch} from '../../../../scenarios/search/space/calls.ts';
import {onAll, renamed, requests, type Subject} from './action.ts';
import {powerCutOfAll} from './events.ts';
import {KEYS, LEASES, REVISIONS, revoke, txnOf} from './histories.ts';

const ALL_KEYS = {key: '\0', range_end: '\0'} as const;
export const AFTER_RESTART = ' after a restart';
const HISTORY_STREAM = 1;
const TOKENS = {alice: "alice's token", bob: "bob's token", stale: 'an earlier token'} as const;
/** bob may read only the second, so both a new permission and a lost one show. */
const GUARDED_KEYS = ['a', 'b'];
const [, SECOND = 0, , LAST = 0] = REVISIONS;

const everywhere = (...move: Parameters<typeof requests>): Move => onAll(requests(...move));

/** The first is linearizable, so each member has applied everything before the others. */
const READS: Readonly<Partial<Record<Subject, readonly Move[]>>> = {
  keys: [everywhere('a read of all keys', call('KV/Range', ALL_KEYS))],
  history: [
    everywhere(
      'a read of old revisions',
      ...[SECOND, LAST].map((revision) => call('KV/Range', {...USUAL_KEYS, revision})),
    ),
    everywhere(
      'a watch of the history',
      ...[revisionAt('compacted'), LAST].map((from) => watch(HISTORY_STREAM, {start_revision: from})),
    ),
    everywhere('the list of alarms', call('Maintenance/Alarm', {action: 'GET'})),
  ],
  leases: [
    everywhere('the list of leases', call('Lease/LeaseLeases')),
    requests(
      'the keys of each lease',
      ...Object.values(LEASES).map((ID) => call('Lease/LeaseTimeToLive', {ID, keys: true})),
    ),
  ],
  members: [everywhere('the list of members', call('Cluster/MemberList'))],
  users: [
    everywhere('the roles of each user', ...['alice', 'bob', 'carol'].map((name) => call('Auth/UserGet', {name}))),
    everywhere('the permissions of each role', ...['r0', 'r1', 'r2'].map((role) => call('Auth/RoleGet', {role}))),
    ...Object.entries(TOKENS).map(([as, token]) =>
      everywhere(
        `a read with ${token}`,
        ...GUARDED_KEYS.map((key) => ({...call('KV/Range', {key, count_only: true}), as: as as keyof typeof TOKENS})),
      ),
    ),
  ],
};

const WRITES: Readonly<Partial<Record<Subject, readonly Move[]>>> = {
  users: (['alice', 'bob'] as const).map((as) =>
    requests(`a later put with ${TOKENS[as]}`, {...call('KV/Put', {key: 'a', value: as}), as}),
  ),
  history: [
    requests(
      'a later put of each key',
      txnOf(KEYS.filter((key) => key !== 'b').map((key) => ({request_put: {key, value: 'later'}}))),
    ),
  ],
  keys: [
    requests('a later revocation', revoke(LEASES.withKeys)),
    everywhere('the last read of all keys', call('KV/Range', ALL_KEYS)),
  ],
};

const ofSubjects = (table: typeof READS, subjects: ReadonlySet<Subject>): Move[] =>
  Object.entries(table).flatMap(([subject, moves]) => (subjects.has(subject as Subject) ? moves : []));

export function looksAt(subjects: ReadonlySet<Subject>, restarts: boolean, repeated: readonly Move[]): Move[] {
  const reads = ofSubjects(READS, subjects);
  const unary = reads.filter((move) => move.do !== 'requests' || move.calls.every(({op}) => op === 'call'));
  const again = restarts ? [...powerCutOfAll(), ...renamed(unary, (name) => `${name}${AFTER_RESTART}`)] : [];
  return [...reads, ...again, ...repeated, ...ofSubjects(WRITES, subjects)];
}
