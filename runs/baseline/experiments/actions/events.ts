// runs/baseline/experiments/actions/events.ts: the actions that happen to a cluster: each fault of the search's table on each member,
// in a short and a long form, each state of the table of situations, and time that passes.
import type {Move} from '../../../../cluster/probes/experiments/experiment-schema.ts';
import {type DrawnFaultKind, FAULTS} from '../../../../scenarios/search/space/faults.ts';
import {
  ELECTION_US,
  EMPTY_ENTRY,
  faultOf,
  HEAL,
  MINUTES_US,
  pause,
  requestsAt,
  SETTLE,
} from '../../../../scenarios/search/space/moves.ts';
import {namesOf} from '../../../../scenarios/search/space/odds.ts';
import type {Cast, Situation} from '../../../../scenarios/search/space/scene.ts';
import {STATES} from '../../../../scenarios/search/space/states.ts';
import type {Action, Subject} from './action.ts';
import {LONG_US} from './histories.ts';

/** A hold or a failed call does what these do, and at the right place. */
const AIMED: readonly DrawnFaultKind[] = ['function', 'stalls', 'failpoint', 'disk-error'];
/** The search's table says how often a fault is worth drawing. */
const COMMON_PERCENT = 35;
const USUAL_PERCENT = 10;
/** In a cluster for actions that need snapshots. */
export const SNAPSHOT_LIMITS = {snapshotCount: 40, snapshotCatchUpEntries: 3} as const;

const SUBJECTS: readonly Subject[] = ['history', 'leases'];
const LONG_SUBJECTS: readonly Subject[] = [...SUBJECTS, 'short leases'];

const BACKLOG = requestsAt('m1', 'entries until a raft snapshot', {
  ...EMPTY_ENTRY,
  times: SNAPSHOT_LIMITS.snapshotCount + SNAPSHOT_LIMITS.snapshotCatchUpEntries + 2,
});

/** m1 leads at the beginning of each experiment. */
export const castFor = (member: string, release = ''): Cast => ({
  member,
  leader: 'm1',
  others: ['m1', 'm2', 'm3'].filter((name) => name !== member),
  newName: 'm4',
  release,
  backlog: BACKLOG,
  hasOperator: false,
  choose: (usual) => usual,
});

/** The situation, and the recovery from it. */
export const through = ({enter, leave}: Situation, cast: Cast): Move[] => [...enter(cast), ...leave(cast)];

export const restartOf = (who: string): Move[] => through(STATES.restart, castFor(who));
export const powerCutOfAll = (): Move[] => through(STATES.outage, castFor('m1'));

function faultActions(kind: DrawnFaultKind, who: string, memberCount: number): Action[] {
  const fault = faultOf(kind, who);
  const {percent} = FAULTS[kind];
  const isCrash = kind === 'kill' || kind === 'power-off';
  // Both crashes start a member again. Only a majority shows what a power cut loses.
  const isUsualCrash = (kind === 'power-off') === (who === 'all members') || memberCount === 1;
  const isCommon = percent >= COMMON_PERCENT && (isCrash ? isUsualCrash : who !== 'all members');
  // m2 stands for the followers.
  const common = who === 'm3' ? 1 : 0;
  const rank = isCommon
    ? common
    : percent >= USUAL_PERCENT && who !== 'all members' && who !== 'm3' && !isCrash
      ? 1
      : 2;
  const form = (words: string, moves: readonly Move[], more: Partial<Action> = {}): Action => ({
    name: `${fault.name}${words}`,
    kind,
    subjects: SUBJECTS,
    moves: [...moves, HEAL],
    rank,
    ...more,
  });
  const lower = rank === 0 ? 1 : 2;
  const isOfLeader = memberCount > 1 && who === 'm1';
  return [
    form('', isCrash ? [fault] : [fault, SETTLE], isCrash ? {} : {rank: lower}),
    ...(isCrash ? [form(' after the next commit', [SETTLE, fault])] : []),
    ...(isOfLeader && kind !== 'partition'
      ? [form(' until another member leads', [fault, pause(ELECTION_US)], isCrash ? {rank: lower} : {})]
      : []),
    form(' for longer than a lease lasts', [fault, pause(LONG_US)], {
      subjects: LONG_SUBJECTS,
      rank: isOfLeader && !isCrash ? rank : isCrash ? 2 : lower,
    }),
  ];
}

const OF_SNAPSHOTS = {kind: 'snapshot', subjects: SUBJECTS, needsSnapshots: true} as const;
export const RAFT_SNAPSHOT: Action = {...OF_SNAPSHOTS, name: 'a raft snapshot', moves: [BACKLOG], rank: 0};

/** The leader then keeps its whole log, so no later experiment could make it send another one. */
const RECEIVED = {...OF_SNAPSHOTS, usesUpCluster: true} as const;
const SPLIT = {kind: 'partition', subjects: SUBJECTS, rank: 0} as const;
const AS_FAULT = 'the fault does the same';
const AS_REQUEST = 'the request does the same';

/** The actions of each state, or the reason why it has none. The compiler keeps this table complete. */
const OF_STATES: Readonly<
  Record<keyof typeof STATES, string | ((moves: Move[], own: string, hasPeers: boolean) => Action[])>
> = {
  // What held code has asked of the other members arrives before it is cut off.
  'isolated follower': (moves, own) => [
    {
      ...SPLIT,
      name: `the isolation of ${own}, with requests on both sides`,
      moves: [SETTLE, ...(own === 'm1' ? through(STATES['deposed leader'], castFor(own)) : moves)],
    },
  ],
  'deposed leader': (moves) => [
    {...SPLIT, name: 'the isolation of m1 until another member leads, with requests on both sides', moves},
    {
      ...SPLIT,
      name: 'a restart of m1 after it has given up entries',
      moves: [...moves, ...restartOf('m1')],
      kind: 'kill',
    },
  ],
  'restart from a snapshot': (moves, _, hasPeers) =>
    [RAFT_SNAPSHOT, {...RAFT_SNAPSHOT, name: 'a restart after a raft snapshot', moves}].map((action) => ({
      ...action,
      rank: hasPeers ? 1 : 0,
    })),
  'snapshot after a partition': (moves, own) => [
    {...RECEIVED, name: `a snapshot for ${own}, which was cut off`, moves, rank: 0},
    {
      ...RECEIVED,
      name: `a restart of ${own} after it has got a snapshot`,
      moves: [...moves, ...restartOf(own)],
      rank: 0,
    },
  ],
  'snapshot after a crash': (moves, own) => [
    {...RECEIVED, name: `a snapshot for ${own}, which was down`, moves, rank: 1},
  ],
  'no quorum': (moves) => [{...SPLIT, name: 'a loss of the quorum', moves, kind: 'kill', rank: 2}],
  restart: AS_FAULT,
  outage: AS_FAULT,
  'alarm NOSPACE': AS_REQUEST,
  'alarm CORRUPT': AS_REQUEST,
  'authentication off': AS_REQUEST,
};

const stateActions = (hasPeers: boolean, own: string): Action[] =>
  namesOf(OF_STATES).flatMap((name) => {
    const state: Situation = STATES[name];
    const actionsOf = OF_STATES[name];
    if (typeof actionsOf === 'string' || (!hasPeers && state.needs?.includes('peers') === true)) return [];
    return actionsOf(through(state, castFor(state.role === 'leader' ? 'm1' : own)), own, hasPeers);
  });

/** `own`: the member that gets the requests. */
export function eventActions(memberCount: number, own: string): Action[] {
  const targets = memberCount === 1 ? ['m1'] : ['m1', 'm2', 'm3', 'all members'];
  const kinds = namesOf(FAULTS).filter(
    (kind) => !AIMED.includes(kind) && (memberCount > 1 || FAULTS[kind].needsPeers !== true),
  );
  const time = (name: string, us: number, rank: Action['rank']): Action => ({
    name,
    kind: 'time',
    subjects: LONG_SUBJECTS,
    moves: [{...pause(us), name}],
    rank,
  });
  return [
    time('a pause in which a lease expires', LONG_US, 0),
    ...(memberCount === 1 ? [time('a pause of several minutes', MINUTES_US, 2)] : []),
    ...kinds.flatMap((kind) => targets.flatMap((who) => faultActions(kind, who, memberCount))),
    ...stateActions(memberCount > 1, own),
  ];
}
