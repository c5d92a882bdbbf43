// scenarios/search/space/probes.ts: how a member is asked what it has rebuilt. The search asks after each start and each snapshot, before
// later work can repair or hide a mistake. An experiment asks at its end.

import type {PlannedCall, RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import type {MoveOf} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import type {Plain} from '../../../cluster/protocol/generator/codec.ts';
import {call, endWatches, put, revisionAt, sleep, USUAL_KEYS, watch} from './calls.ts';
import {requests, requestsAt} from './moves.ts';
import {anyScale, oneIn} from './odds.ts';
import type {Scene} from './scene.ts';
import {ALL, SAME} from './targets.ts';

export const TOKENS = {alice: "alice's token", bob: "bob's token", stale: 'an earlier token'} as const;

/** What the cluster has had before. */
interface Past {
  readonly keys: {readonly key: string; readonly range_end: string};
  readonly revisions: readonly [Plain, Plain];
  readonly leases: readonly Plain[];
  /** A stream that has no other watches. */
  readonly stream: number;
}

/** By subject. The first is linearizable, so each member has applied everything before the others. */
export function readsOf({
  keys,
  revisions,
  leases,
  stream,
}: Past): Record<'keys' | 'history' | 'leases' | 'members' | 'users', MoveOf<'requests'>[]> {
  const everywhere = (...move: Parameters<typeof requests>): MoveOf<'requests'> => requestsAt('all', ...move);
  return {
    keys: [everywhere('a read of all keys', call('KV/Range', keys))],
    history: [
      everywhere(
        'a read of old revisions',
        ...revisions.map((revision) => call('KV/Range', {...USUAL_KEYS, revision})),
      ),
      everywhere(
        'a watch of the history',
        ...[revisionAt('compacted'), revisions[1]].map((from) => watch(stream, {start_revision: from})),
      ),
      everywhere('the list of alarms', call('Maintenance/Alarm', {action: 'GET'})),
    ],
    leases: [
      everywhere('the list of leases', call('Lease/LeaseLeases')),
      requests('the keys of each lease', ...leases.map((ID) => call('Lease/LeaseTimeToLive', {ID, keys: true}))),
    ],
    members: [everywhere('the list of members', call('Cluster/MemberList'))],
    users: [
      everywhere('the roles of each user', ...['alice', 'bob', 'carol'].map((name) => call('Auth/UserGet', {name}))),
      everywhere('the permissions of each role', ...['r0', 'r1', 'r2'].map((role) => call('Auth/RoleGet', {role}))),
      // Of two keys, a user can gain one and lose the other.
      ...(['alice', 'bob', 'stale'] as const).map((as) =>
        everywhere(
          `a read with ${TOKENS[as]}`,
          ...['a', 'b'].map((key) => ({...call('KV/Range', {key, count_only: true}), as})),
        ),
      ),
    ],
  };
}

const STANDING_STREAM = 8;
const HISTORY_STREAM = 9;

const READS = readsOf({
  keys: USUAL_KEYS,
  revisions: [revisionAt('compacted'), revisionAt('head')],
  leases: [0, 1].map((slot) => reference({$: 'lease', slot})),
  stream: HISTORY_STREAM,
});

/** The first request needs no leader. It also gets a new token, which a stream would not. */
function probe({random}: Scene, hasUsers: boolean, watches: readonly PlannedCall[]): PlannedCall[] {
  const {keys, history, leases, members, users} = READS;
  const whole = requests(
    'all data',
    call('KV/Range', {key: '\0', range_end: '\0', count_only: true}),
    call('Maintenance/HashKV'),
    call('Maintenance/Status'),
  );
  const some = [whole, ...leases, ...members, ...(hasUsers ? users : [])].filter(() => oneIn(random, 2));
  return [
    call('KV/Range', {...USUAL_KEYS, serializable: true}),
    ...watches,
    endWatches(HISTORY_STREAM),
    ...[...keys, ...history, ...some].flatMap(({calls}) => calls),
    ...(hasUsers ? (['alice', 'bob'] as const).map((as) => ({...put(random), as})) : []),
  ];
}

/** For the rest of the run. Most runs also keep a watch open on each member. */
export function probes(scene: Scene, hasUsers: boolean): RequestGroup[] {
  const {random} = scene;
  const standing = oneIn(random, 3) ? [] : [watch(STANDING_STREAM, {prev_kv: oneIn(random, 3)})];
  const after = (state: 'started' | 'snapshot-received', watches: readonly PlannedCall[]): RequestGroup => ({
    atUs: 0,
    when: {state},
    repeats: true,
    target: SAME,
    calls: [sleep(anyScale(random, 4_000, 128_000)), ...probe(scene, hasUsers, watches)],
  });
  return [{atUs: 0, target: ALL, calls: standing}, after('started', standing), after('snapshot-received', [])];
}
