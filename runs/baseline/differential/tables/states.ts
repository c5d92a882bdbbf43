// runs/baseline/differential/tables/states.ts: the states of a cluster, and the requests that meet each of them.
import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {call} from '../../../../scenarios/search/space/calls.ts';
import {ELECTION_US, pause, requests, SETTLE} from '../../../../scenarios/search/space/moves.ts';
import {PROCEDURES} from '../../../../scenarios/search/space/procedures.ts';
import {STATES as SHARED} from '../../../../scenarios/search/space/states.ts';
import type {Action} from '../../experiments/actions/action.ts';
import {castFor, restartOf, through} from '../../experiments/actions/events.ts';
import {LIVE_KEYS, LOGIN_OF_ROOT, LOGINS, txnOf} from '../../experiments/actions/histories.ts';
import {LEADER, ONE, type Site, THREE} from '../../experiments/draft.ts';
import type {Script} from '../script.ts';
import {allPairs, asCaller, chained, isSmall, needsUsers, usualForms} from './requests.ts';

export interface State extends Pick<Script, 'site' | 'looks'> {
  readonly name: string;
  /** Absent: the cluster alone is the state. */
  readonly setup?: Action;
  /** Simple tokens are only in a member's memory. */
  readonly losesTokens?: boolean;
  /** Most requests wait until etcd gives up, so they wait together. */
  readonly isBlocked?: boolean;
  /** It gets only the requests about members, because others cannot tell it from a smaller cluster. */
  readonly isOnlyForMembers?: boolean;
}

const setup = (name: string, moves: readonly Move[], more: Partial<Action> = {}): Action => ({
  name,
  kind: 'state',
  subjects: ['history', 'leases'],
  moves,
  rank: 0,
  ...more,
});

const alarm = (kind: 'NOSPACE' | 'CORRUPT'): State => {
  const name = `the alarm ${kind}`;
  return {name, site: ONE, setup: setup(name, SHARED[`alarm ${kind}`].enter(castFor('m1'))), looks: 'restart'};
};

const down = (member: string): Action =>
  setup(`a kill of ${member}`, [...SHARED.restart.enter(castFor(member)), SETTLE]);

/** The past fits, and a value of 100 kB does not. */
const QUOTA: Site = {...ONE, setting: [{of: 'flag', name: 'quota-backend-bytes', value: '140000'}]};
/** etcd gives a request five seconds and two election timeouts. */
const TIMEOUTS: Action = setup('the timeouts', [pause(7_000_000)]);
/**
 * Other clusters have this check off, so that members can be added at once. With it, they must have been connected for five seconds,
 * and a cluster waits twice the `timerUs` of its settings before the first request.
 */
const STRICT: Site = {
  ...THREE,
  setting: [{of: 'flag', name: 'strict-reconfig-check', value: 'true', timerUs: 3_000_000}],
};
const BLOCKED_US = 5_000;
const LEARNER = 'm4';
const WITH_SNAPSHOTS = {needsSnapshots: true} as const;

/** More revisions than etcd takes at once for a watcher that is behind, or for a compaction. The usual keys change on both sides of them. */
const LONG_HISTORY: readonly Move[] = [
  // The checks take long to order many requests that overlap.
  ...Array.from({length: 22}, (_, at) =>
    requests(`fifty puts, part ${at + 1}`, {...call('KV/Put', {key: '0', value: 'v'}), times: 50}),
  ),
  requests(
    'the puts after them',
    txnOf(LIVE_KEYS.map((key) => ({request_put: {key, value: 'late', ignore_lease: true}}))),
  ),
];

export const NO_QUORUM: State = {
  name: 'no quorum',
  site: THREE,
  setup: setup('the loss of the quorum', SHARED['no quorum'].enter(castFor('m2'))),
  // Requests that have waited take effect in any order.
  looks: 'none',
  isBlocked: true,
};

export const STATES: readonly State[] = [
  {name: 'a follower', site: THREE},
  {name: 'the leader', site: LEADER},
  {name: 'five members', site: {...THREE, memberCount: 5}},
  {
    name: 'one of five members down',
    site: {...STRICT, memberCount: 5},
    setup: down('m5'),
    isOnlyForMembers: true,
  },
  {
    name: 'a learner',
    site: {...THREE, member: LEARNER},
    setup: setup('the start of a learner', [
      ...PROCEDURES.learner
        .enter(castFor('m1'))
        .map((move, at) => (at === 0 ? {...move, name: `the addition of ${LEARNER}`} : move)),
      pause(ELECTION_US),
    ]),
    losesTokens: true,
  },
  {name: 'a member down', site: STRICT, setup: down('m3')},
  {
    name: 'a removed member',
    site: THREE,
    setup: setup('the removal of m3', through(PROCEDURES.removal, castFor('m3'))),
  },
  NO_QUORUM,
  {name: 'the quota', site: QUOTA},
  {name: 'a long history', site: ONE, setup: setup('a long history', LONG_HISTORY)},
  alarm('NOSPACE'),
  alarm('CORRUPT'),
  {name: 'a restart', site: ONE, setup: setup('a restart', restartOf('m1')), losesTokens: true},
  {
    name: 'a restart from a snapshot',
    site: ONE,
    setup: setup(
      'a restart from a raft snapshot',
      through(SHARED['restart from a snapshot'], castFor('m1')),
      WITH_SNAPSHOTS,
    ),
    losesTokens: true,
    looks: 'restart',
  },
  {
    name: 'a snapshot from the leader',
    site: THREE,
    setup: setup(
      'a snapshot from the leader',
      through(SHARED['snapshot after a partition'], castFor('m2')),
      WITH_SNAPSHOTS,
    ),
    losesTokens: true,
  },
];

export const NEW_LOGINS: Action = setup(
  'new logins',
  [{...requests('the new logins', LOGIN_OF_ROOT, ...LOGINS), member: 'm1'}, SETTLE],
  {
    subjects: ['users'],
  },
);

/**
 * Two scripts, without and with users. The usual forms are always sent, because some code runs in only one state.
 * `reaching`: the forms that have executed the change in a plain cluster. `guarded`: the kinds that have done so for some caller.
 */
export function scriptsOfState(state: State, reaching: readonly Action[], guarded: ReadonlySet<string>): Script[] {
  const {site, looks, setup: own, losesTokens, isBlocked = false} = state;
  const kinds = new Set(reaching.map(({kind}) => kind));
  const usual = usualForms().filter(({usesUpCluster}) => usesUpCluster !== true);
  const forms = [...usual, ...reaching, ...allPairs().filter(({kind}) => kinds.has(kind))].filter(
    (action) =>
      action.usesUpCluster !== true &&
      (isSmall(action) || site === QUOTA) &&
      (state.isOnlyForMembers !== true || action.subjects.includes('members')),
  );
  const plain = usual.filter((action) => !needsUsers(action) && forms.includes(action));
  const ofCallers = plain.filter((action) => guarded.has(action.kind));
  const withUsers = [
    ...ofCallers.flatMap((action) => [asCaller(action, 'dave'), asCaller(action, 'alice')]),
    // A follower passes some requests on to the leader, with their tokens.
    ...(site === THREE && own === undefined ? plain.map((action) => asCaller(action, 'root')) : []),
    ...forms.filter(needsUsers),
  ];
  const fit = (action: Action): Action => ({
    ...action,
    // A member cannot join a cluster that has a learner without a machine, as the past of members has.
    subjects: action.subjects.filter((one) => one !== 'members' || site.member !== LEARNER),
    moves: action.moves.map((move) => (isBlocked && move.do === 'requests' ? {...move, waitUs: BLOCKED_US} : move)),
  });
  const fitted = (actions: readonly Action[]): Action[] => [
    ...chained(actions, site).map(fit),
    ...(isBlocked ? [TIMEOUTS] : []),
  ];
  const before = own === undefined ? [] : [own];
  return [
    {
      site,
      looks,
      setup: before,
      actions: fitted(forms.filter((action) => !needsUsers(action))),
    },
    {site, looks, setup: losesTokens === true ? [...before, NEW_LOGINS] : before, actions: fitted(withUsers)},
  ].filter(({actions}) => actions.length > 0);
}
