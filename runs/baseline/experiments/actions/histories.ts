// runs/baseline/experiments/actions/histories.ts: keys, leases, watches, users and members, each in every short history at once.
// They have the names that the generator draws, so its requests meet them too.

import type {CallOf} from '../../../../cluster/clients/requests/request-schema.ts';
import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {reference} from '../../../../cluster/protocol/generator/arbitraries.ts';
import {GENERATED_ROOT} from '../../../../cluster/protocol/generator/auth.ts';
import type {Fields} from '../../../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../../../cluster/protocol/generator/codec.ts';
import {call, numbered, revisionAt, USUAL_KEYS, WATCH, watch} from '../../../../scenarios/search/space/calls.ts';
import {requests, SETTLE} from '../../../../scenarios/search/space/moves.ts';
import {onAll, type Subject} from './action.ts';

/** P is a put, L and M are puts with the first and the second lease, D is a deletion, and a dot is nothing. */
const SHORT = ['PP', 'L', 'PD', '', 'P', 'PDP', 'PPD', 'PPP', 'LP', 'LD', 'PL', 'LM'];
const STEP_COUNT = 4;
/** Each short one begins with the first revision. Others end with the last, which is where a compaction ends. */
const KEY_HISTORIES = [...SHORT.map((one) => one.padEnd(STEP_COUNT, '.')), '...P', 'P..P', 'P..D', 'PDPD', 'PDPP'];

/** `a` exists, `b` has a lease, `c` was deleted, and `d` has never existed. */
export const KEYS: readonly string[] = KEY_HISTORIES.map((_, at) => 'abcd'[at] ?? `k${(at - 4).toString(36)}`);
export const LIVE_KEYS = KEYS.filter((_, at) => /[PLM]\.*$/.test(KEY_HISTORIES[at] ?? ''));
/** The revisions that the histories have made, the oldest first. */
export const REVISIONS: readonly Plain[] = Array.from({length: STEP_COUNT}, (_, at) => revisionAt('compacted', at + 1));

export const LEASES = {withKeys: 1, withMovedKey: 2, empty: 3, revoked: 4, grantedAgain: 5, unknown: 6} as const;
const SHORT_LEASES = {expiring: 11, renewed: 12} as const;
/** Clients choose ids, and etcd stores them as unsigned numbers in some places. */
const NEGATIVE_LEASE = -2;
const LONG_TTL = 600;
/** Longer than the short leases last, even if an election renews them. */
export const LONG_US = 5_000_000;
const RENEWAL_US = 400_000;
const RENEWALS = {rpc: 'Lease/LeaseKeepAlive', stream: 9} as const;

/** The generator counts its leases from 0. */
const grant = (ID: number, TTL = LONG_TTL): CallOf<'call'> => ({
  ...call('Lease/LeaseGrant', {ID, TTL}),
  bind: {kind: 'lease', slot: ID - 1},
});
export const revoke = (ID: number): CallOf<'call'> => call('Lease/LeaseRevoke', {ID});
export const txnOf = (success: readonly Fields[]): CallOf<'call'> => call('KV/Txn', {success});

const LEASE_OF: Readonly<Record<string, Fields>> = {L: {lease: LEASES.withKeys}, M: {lease: LEASES.withMovedKey}};

function stepOfKeys(step: number): Move {
  const operations = KEYS.flatMap((key, at): Fields[] => {
    const letter = KEY_HISTORIES[at]?.[step] ?? '.';
    if (letter === '.') return [];
    return [
      letter === 'D' ? {request_delete_range: {key}} : {request_put: {key, value: `v${step}`, ...LEASE_OF[letter]}},
    ];
  });
  return requests(`transaction ${step + 1} of the past`, txnOf(operations));
}

export const WATCH_STREAM = 0;
export const PASSWORD = 'pw';
const login = (name: string, password = PASSWORD): CallOf<'call'> => ({
  ...call('Auth/Authenticate', {name, password}),
  as: 'nobody',
  bind: {kind: 'token', slot: name},
});
const permit = (name: string, permType: string, keys: Fields): CallOf<'call'> =>
  call('Auth/RoleGrantPermission', {name, perm: {permType, ...keys}});
const addUser = (name: string): CallOf<'call'> => call('Auth/UserAdd', {name, password: PASSWORD});
const giveRole = (user: string, role: string): CallOf<'call'> => call('Auth/UserGrantRole', {user, role});

export const LEARNERS = {present: reference({$: 'added', slot: 0}), removed: reference({$: 'added', slot: 1})} as const;
/** The id of a member follows from its URL and the second of its addition, and a removed id stays taken. So each has its own port. */
export const peerUrls = (host: number): Fields => ({peerURLs: [numbered(`http://127.0.0.${host}:1`)]});
const addLearner = (slot: number): CallOf<'call'> => ({
  ...call('Cluster/MemberAdd', {...peerUrls(21 + slot), isLearner: true}),
  bind: {kind: 'member', slot},
});

export const LOGINS: readonly CallOf<'call'>[] = ['alice', 'bob', 'dave'].map((name) => login(name));
export const LOGIN_OF_ROOT = login('root', GENERATED_ROOT.password);

/** In the order in which they are made. Users come first, because a change of them outdates a JWT. */
export const PASTS: Readonly<Record<Subject, readonly Move[]>> = {
  // alice may do everything, bob may only write `a` and only read the rest, dave has no role, and carol was deleted.
  users: [
    requests(
      'the new users',
      ...['alice', 'bob', 'carol', 'dave'].map(addUser),
      ...['r0', 'r1'].map((name) => call('Auth/RoleAdd', {name})),
    ),
    requests(
      'the first permissions',
      permit('r0', 'READWRITE', USUAL_KEYS),
      permit('r1', 'WRITE', {key: 'a'}),
      permit('r1', 'READ', {...USUAL_KEYS, key: 'b'}),
      giveRole('alice', 'r0'),
      giveRole('bob', 'r1'),
      call('Auth/UserDelete', {name: 'carol'}),
    ),
    requests('the first logins', ...LOGINS),
  ],
  members: [
    requests('the first learner', addLearner(1)),
    requests('the removal of the first learner', call('Cluster/MemberRemove', {ID: LEARNERS.removed})),
    requests('the second learner', addLearner(0)),
  ],
  leases: [
    requests(
      'the leases without keys',
      grant(LEASES.empty),
      grant(LEASES.revoked),
      grant(LEASES.grantedAgain),
      call('Lease/LeaseGrant', {ID: NEGATIVE_LEASE, TTL: LONG_TTL}),
    ),
    requests('the first revocations', revoke(LEASES.revoked), revoke(LEASES.grantedAgain)),
    requests('the second grant', grant(LEASES.grantedAgain)),
  ],
  keys: [
    requests('the leases for keys', grant(LEASES.withKeys), grant(LEASES.withMovedKey)),
    ...Array.from({length: STEP_COUNT}, (_, step) => stepOfKeys(step)),
  ],
  history: [],
  locks: [
    requests('the first lock', {
      ...call('Lock/Lock', {name: 'l0', lease: LEASES.withKeys}),
      bind: {kind: 'lock', slot: 0},
    }),
    requests('the first campaign', {
      ...call('Election/Campaign', {name: 'l1', lease: LEASES.withKeys, value: 'first'}),
      bind: {kind: 'leader', slot: 0},
    }),
  ],
  'short leases': [
    requests('the short leases', grant(SHORT_LEASES.expiring, 2), grant(SHORT_LEASES.renewed, 3)),
    requests(
      'the keys of the short leases',
      txnOf(Object.entries(SHORT_LEASES).map(([key, lease]) => ({request_put: {key, lease}}))),
    ),
    {
      ...onAll(
        // On one stream, a renewal that was forwarded to a lost leader would block the later ones.
        requests(
          'the renewals',
          {op: 'close', ...RENEWALS, how: 'cancel'},
          {op: 'send', ...RENEWALS, request: {ID: SHORT_LEASES.renewed}},
        ),
      ),
      everyUs: RENEWAL_US,
    },
  ],
  // One key, one that has caught up, one that waits for a later revision, and one that was cancelled.
  watches: [
    requests(
      'the first watches',
      watch(WATCH_STREAM, {range_end: ''}),
      watch(WATCH_STREAM, {key: 'b', range_end: 'd', start_revision: REVISIONS[0] ?? 0}),
      watch(WATCH_STREAM, {start_revision: revisionAt('head', 2)}),
      watch(WATCH_STREAM),
      {op: 'send', rpc: WATCH, stream: WATCH_STREAM, request: {cancel_request: {watch_id: 3}}},
    ),
    SETTLE,
  ],
};

/** Once for a cluster whose experiments have users. */
export const AUTHENTICATION: readonly Move[] = [
  requests('root', call('Auth/UserAdd', {...GENERATED_ROOT}), call('Auth/RoleAdd', {name: 'root'})),
  requests('the role of root', giveRole('root', 'root')),
  requests('the authentication', call('Auth/AuthEnable')),
  requests('the login of root', LOGIN_OF_ROOT),
];

/** A follower that is behind would otherwise begin the standing watch at an earlier revision. */
export const CATCH_UP = onAll(requests('the read before the watch', call('KV/Range', {key: 'a', count_only: true})));

/** It sees what the actions and the looks change. */
export const STANDING_WATCH = requests('the standing watch', watch(WATCH_STREAM, {prev_kv: true}));
