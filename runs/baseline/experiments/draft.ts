// runs/baseline/experiments/draft.ts: an experiment before it becomes part of a plan: a cluster, the actions, and perhaps a hold. The past that
// the actions need, the looks and the cluster follow from them.
import {
  disturbs,
  type Experiment,
  type FailedCall,
  type Hold,
  type Move,
} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {pause, SETTLE} from '../../../scenarios/search/space/moves.ts';
import {type Setting, timerUsOf} from '../../../scenarios/search/space/settings.ts';
import {type Action, onAll, renamed, type Subject} from './actions/action.ts';
import {CATCH_UP, PASTS, STANDING_WATCH} from './actions/histories.ts';
import {looksAt} from './actions/looks.ts';
import type {OtherBinary} from './task.ts';

/** The cluster of an experiment. */
export interface Site {
  readonly memberCount: 1 | 3 | 5;
  /** It gets the requests. m1 leads. */
  readonly member: string;
  readonly setting: Setting;
  /** The binary with which the members begin. Absent: the one that is tested. */
  readonly firstBinary?: OtherBinary | undefined;
}

export const ONE: Site = {memberCount: 1, member: 'm1', setting: []};
export const THREE: Site = {memberCount: 3, member: 'm2', setting: []};
export const LEADER: Site = {...THREE, member: 'm1'};

export interface Draft {
  readonly site: Site;
  /** They decide what exists, and what is looked at. */
  readonly actions: readonly Action[];
  readonly moves: readonly Move[];
  readonly hold?: Hold | undefined;
  readonly failedCall?: FailedCall | undefined;
  /** Every other difference from the baseline can be intended, and the checks cannot tell. */
  readonly failsOnlyByCrash?: boolean;
  /** What a race leaves in a cache shows only if the same is asked again. That follows the reads, because it can repair the state. */
  readonly again?: readonly Move[] | undefined;
  /** `none`: only the lines that it reaches matter. `restart`: also after a restart of all members. */
  readonly looks?: 'none' | 'restart' | undefined;
  /** The first restart or snapshot of a member differs from later ones. */
  readonly isAlone?: boolean | undefined;
}

export const subjectsOf = ({actions}: Pick<Draft, 'actions'>): Set<Subject> =>
  new Set(['keys', ...actions.flatMap(({subjects}) => subjects)]);

export const isEvent = ({moves, kind}: Action): boolean =>
  moves.some(disturbs) || kind === 'time' || kind === 'snapshot';

export const throughOf = ({actions}: Pick<Draft, 'actions'>): Action['through'] =>
  actions.find(({through}) => through !== undefined)?.through;

/** Emptying the cluster does not empty the cache of a proxy. */
export const needsOwnCluster = ({isAlone, actions}: Draft): boolean =>
  isAlone === true || actions.some(({usesUpCluster, through}) => usesUpCluster === true || through !== undefined);

export const hasFaults = ({moves, looks}: Draft): boolean => moves.some(disturbs) || looks === 'restart';

/** Without the restarts of a rolling change, the members must begin with the tested binary, or it never runs. */
export const withoutFaults = (draft: Draft): Draft => ({
  ...draft,
  site: {...draft.site, firstBinary: undefined},
  moves: draft.moves.filter((move) => !disturbs(move) && move.do !== 'heal'),
  looks: undefined,
});

/** A periodic check or task must get to see what a fault has left. */
function timerAfter({site: {setting}, moves}: Draft): Move[] {
  const timerUs = moves.some(disturbs) ? timerUsOf(setting) : 0;
  return timerUs > 0 ? [pause(timerUs), SETTLE] : [];
}

export function experimentOf(draft: Draft): Experiment {
  const {site, moves, hold, failedCall, looks} = draft;
  const subjects = subjectsOf(draft);
  const past = Object.entries(PASTS).flatMap(([subject, own]) => (subjects.has(subject as Subject) ? own : []));
  return {
    member: site.member,
    past: [
      ...past,
      ...(site.memberCount > 1 && moves.some(disturbs) ? [CATCH_UP, onAll(STANDING_WATCH)] : [STANDING_WATCH]),
    ],
    moves: [...moves],
    looks: looks === 'none' ? [] : [...timerAfter(draft), ...looksAt(subjects, looks === 'restart', draft.again ?? [])],
    ...(hold && {hold}),
    ...(failedCall && {failedCall}),
  };
}

/** Measured CPU milliseconds on one member. Only their proportions matter: they order experiments, and share the time. */
const CPU_MS = {
  cluster: 200,
  experiment: 20,
  subject: 8,
  users: 25,
  move: 2,
  virtualSecond: 4,
  process: 130,
} as const;
/** Each further member adds this part of what the first one costs. */
const FURTHER_MEMBER = 0.75;

const scaleOf = ({memberCount}: Site): number => 1 + FURTHER_MEMBER * (memberCount - 1);

/** Of a new cluster, with the checks at its end. */
const costOfStart = ({site}: Pick<Draft, 'site'>): number => CPU_MS.cluster * scaleOf(site);

/** Roughly the CPU milliseconds of one experiment, on one build. */
export function costOf(draft: Draft): number {
  const {site, moves, looks} = draft;
  const subjects = subjectsOf(draft);
  const seconds = moves.reduce((sum, move) => sum + (move.do === 'wait' ? move.us / 1e6 : 0), 0);
  const onOneMember =
    CPU_MS.experiment +
    CPU_MS.subject * (subjects.size - 1) +
    (subjects.has('users') ? CPU_MS.users : 0) +
    CPU_MS.move * moves.length +
    CPU_MS.virtualSecond * seconds;
  const starts = moves.filter((move) => move.do === 'heal' || move.do === 'command').length;
  const processCount = starts + (looks === 'restart' ? site.memberCount : 0);
  return (
    onOneMember * scaleOf(site) + CPU_MS.process * processCount + (needsOwnCluster(draft) ? costOfStart(draft) : 0)
  );
}

/** One move of an action meets a whole other action. */
export interface Pair extends Pick<Draft, 'site' | 'looks'> {
  readonly first: Action;
  /** The index of that move. */
  readonly at: number;
  /** Undefined: only what etcd does in the background. */
  readonly second: Action | undefined;
}

export type Place = Pick<Hold, 'line' | 'member' | 'hit'>;

function movesOfSecond({first, second}: Pair): Move[] {
  const taken = new Set(first.moves.map(({name}) => name));
  return renamed(second?.moves ?? [], (name) => (taken.has(name) ? `${name}, again` : name));
}

const canRepeat = (action: Action): boolean => !isEvent(action) && action.usesUpCluster !== true;

function draftOf(pair: Pair, middle: readonly Move[]): Draft {
  const {site, looks, first, at, second} = pair;
  const moves = [...first.moves.slice(0, at), ...middle, ...first.moves.slice(at + 1)];
  // That a watch has missed an event is only certain once it gets a later one.
  const showsGap =
    first.subjects.includes('watches') &&
    second !== undefined &&
    canRepeat(second) &&
    !second.subjects.includes('watches');
  const repeated = canRepeat(first) ? [heldMoveOf(pair), ...(showsGap ? movesOfSecond(pair) : [])] : [];
  const again = renamed(repeated, (name) => `${name}, afterwards`);
  return {site, looks, actions: second === undefined ? [first] : [first, second], moves, again};
}

export const heldMoveOf = ({first, at}: Pair): Move => first.moves[at] as Move;

/** A fault of the second action lasts until the held code has gone on, unless its end is what matters. */
export function held(pair: Pair, {line, member, hit}: Place): Draft {
  const others = movesOfSecond(pair);
  const lasting =
    others.at(-1)?.do === 'heal' && pair.second?.kind !== 'snapshot' ? 1 + Number(pair.second?.kind === 'restart') : 0;
  const hold = {line, member, hit, move: pair.at, during: others.length - lasting};
  return {...draftOf(pair, [heldMoveOf(pair), ...others]), hold};
}

/** Where the move of the first action can take effect: after so many moves of the second. The two ends come first. */
export function positionsOf({second}: Pair): number[] {
  const count = second?.moves.length ?? 0;
  return [...new Set([0, count, ...Array(count).keys()])];
}

/** Without a hold. `position` undefined: the move has had no effect at all. `isHurried`: nothing settles between the two. */
export function inOrder(pair: Pair, position: number | undefined, isHurried = false): Draft {
  const others = movesOfSecond(pair);
  if (position === undefined) return draftOf(pair, others);
  const gap = (side: readonly Move[]): Move[] => (isHurried || side.length === 0 ? [] : [SETTLE]);
  const [before, after] = [others.slice(0, position), others.slice(position)];
  return draftOf(pair, [...before, ...gap(before), heldMoveOf(pair), ...gap(after), ...after]);
}
