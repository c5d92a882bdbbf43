// runs/baseline/experiments/actions/events.ts: the actions that happen to a cluster: each fault of the search's table on each member,
// in a short and a long form, snapshots, and time that passes.
import type {Move} from '../../../../cluster/experiments/experiment-schema.ts';
import {PATIENCE_US} from '../../../../cluster/experiments/moves.ts';
import type {Fault} from '../../../../cluster/faults/fault-schema.ts';
import {FAULT_SETTINGS, type FaultSetting} from '../../../../cluster/faults/fault-settings.ts';
import {call} from '../../../../scenarios/search/space/calls.ts';
import {type DrawnFaultKind, FAULTS} from '../../../../scenarios/search/space/faults.ts';
import {ALL, named} from '../../../../scenarios/search/space/scene.ts';
import {type Action, pause, requests, SETTLE, type Subject} from './action.ts';
import {LONG_US} from './histories.ts';

/** A hold does what these do, and at the right place. */
const AIMED: readonly DrawnFaultKind[] = ['function', 'stalls', 'failpoint'];
/** The search's table says how often a fault is worth drawing. */
const COMMON_PERCENT = 35;
const USUAL_PERCENT = 10;
/** Longer than two election timeouts. */
export const ELECTION_US = 1_200_000;
/** Longer than any timer of etcd's defaults that an experiment can wait for, such as that of checkpoints and tokens. */
const MINUTES_US = 330_000_000;
/** More than the next leader writes, so that some are not overwritten but cut off. */
const LOST_COUNT = 6;
/** In a cluster for actions that need snapshots. */
export const SNAPSHOT_LIMITS = {snapshotCount: 40, snapshotCatchUpEntries: 3} as const;

export const HEAL: Move = {do: 'heal', name: 'the recovery from the fault'};
const SUBJECTS: readonly Subject[] = ['history', 'leases'];
const LONG_SUBJECTS: readonly Subject[] = [...SUBJECTS, 'short leases'];

const NOUNS: Readonly<Partial<Record<Fault['kind'], string>>> = {
  kill: 'a kill',
  'power-off': 'a power cut',
  pause: 'a freeze',
  partition: 'the isolation',
  'stall-disk': 'a stall of the disk',
  'reset-connections': 'a reset of the connections',
};

/** With its default settings. A partition loses what is sent during it, and a clock must move to matter. */
export function faultOf(kind: DrawnFaultKind, who: string): Move {
  const defaults = Object.entries<FaultSetting>(FAULT_SETTINGS[kind]).map(([name, {byDefault}]) => [name, byDefault]);
  const own = kind === 'partition' ? {loses: true} : kind === 'clock' ? {stepUs: MINUTES_US} : {};
  const target = who === 'all members' ? ALL : named(who);
  const fault = {kind, atUs: 0, durationUs: 0, target, ...Object.fromEntries(defaults), ...own} as Fault;
  return {do: 'fault', name: `${NOUNS[kind] ?? `the fault ${kind}`} of ${who}`, fault};
}

export const powerCutOfAll = (): Move[] => [faultOf('power-off', 'all members'), HEAL];

const at = (member: string, ...move: Parameters<typeof requests>): Move => ({...requests(...move), member});

/** Entries that change no revision. */
const spend = (times: number): Move =>
  at('m1', 'entries until a raft snapshot', {...call('KV/DeleteRange', {key: 'y'}), times});
const SNAPSHOT = spend(SNAPSHOT_LIMITS.snapshotCount + SNAPSHOT_LIMITS.snapshotCatchUpEntries + 2);

/** While `who` is cut off, the others acknowledge a write that it does not know. A leader also gets entries that it must give up. */
function bothSides(who: string): Move[] {
  const other = who === 'm1' ? 'm2' : 'm1';
  const lost = at(who, `puts at ${who}`, {...call('KV/Put', {key: 'c', value: 'lost'}), times: LOST_COUNT});
  return [
    faultOf('partition', who),
    ...(who === 'm1' ? [lost, pause(ELECTION_US - PATIENCE_US)] : []),
    at(other, `a put at ${other}`, call('KV/Put', {key: 'a', value: 'majority'})),
    at(who, `a read at ${who}`, call('KV/Range', {key: 'a'})),
  ];
}

export const restartOf = (who: string): Move[] => [faultOf('kill', who), {...HEAL, name: `the restart of ${who}`}];

function splitActions(own: string): Action[] {
  const action = (name: string, moves: readonly Move[]): Action => ({
    name,
    kind: 'partition',
    subjects: SUBJECTS,
    moves,
    rank: 0,
  });
  const deposed = [...bothSides('m1'), HEAL];
  return [
    // What held code has asked of the other members arrives before it is cut off.
    action(`the isolation of ${own}, with requests on both sides`, [SETTLE, ...bothSides(own), HEAL]),
    action('the isolation of m1 until another member leads, with requests on both sides', deposed),
    {...action('a restart of m1 after it has given up entries', [...deposed, ...restartOf('m1')]), kind: 'kill'},
  ];
}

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
export const RAFT_SNAPSHOT: Action = {...OF_SNAPSHOTS, name: 'a raft snapshot', moves: [SNAPSHOT], rank: 0};

function snapshotActions(memberCount: number, own: string): Action[] {
  const local: Action[] = [
    RAFT_SNAPSHOT,
    {...OF_SNAPSHOTS, name: 'a restart after a raft snapshot', moves: [SNAPSHOT, SETTLE, ...restartOf(own)], rank: 0},
  ];
  if (memberCount === 1) return local;
  const arrival = {...HEAL, name: `the snapshot for ${own}`};
  // It is the member of the requests, so that they can meet its snapshot.
  // A leader that has sent a snapshot keeps its whole log for 30 s. etcd: releaseDelayAfterSnapshot.
  const catchUp = (name: string, moves: readonly Move[], rank: Action['rank']): Action => ({
    ...OF_SNAPSHOTS,
    name,
    moves,
    rank,
    usesUpCluster: true,
  });
  const behind = [faultOf('partition', own), SNAPSHOT, SETTLE, arrival];
  return [
    ...local.map((one): Action => ({...one, rank: 1})),
    catchUp(`a snapshot for ${own}, which was cut off`, behind, 0),
    catchUp(`a snapshot for ${own}, which was down`, [faultOf('kill', own), SNAPSHOT, arrival], 1),
    catchUp(`a restart of ${own} after it has got a snapshot`, [...behind, ...restartOf(own)], 0),
  ];
}

/** `own`: the member that gets the requests. */
export function eventActions(memberCount: number, own: string): Action[] {
  const targets = memberCount === 1 ? ['m1'] : ['m1', 'm2', 'm3', 'all members'];
  const kinds = (Object.keys(FAULTS) as DrawnFaultKind[]).filter(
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
    ...(memberCount > 1 ? splitActions(own) : []),
    ...snapshotActions(memberCount, own),
  ];
}
