// runs/baseline/cost/measure.ts: the costs of a group of actions on one build: at each size, on three members, and repeated.
import type {Reading} from '../../../cluster/probes/experiments/meters.ts';
import type {Action} from '../experiments/actions/action.ts';
import {type Draft, isEvent, LEADER, needsOwnCluster, type Site, subjectsOf, THREE} from '../experiments/draft.ts';
import type {Lab} from '../experiments/lab.ts';
import {chain} from '../experiments/sequences.ts';
import {draftsOfEach} from '../experiments/trace.ts';
import type {Cost} from './amounts.ts';
import {repetitions} from './leaks.ts';
import {type Metered, meter} from './metered-lab.ts';
import {type Bulk, LARGEST, LAST_WRITE, MEDIUM, movesOf, SIZES} from './sizes.ts';

/** What members do in the background is subtracted from all other actions, so it is compared by itself. */
export const IDLE: Action = {
  name: 'half a second without requests',
  kind: 'idle',
  subjects: [],
  moves: [],
  rank: 0,
  isRead: true,
};

/** Actions that can share a cluster. */
export interface Group {
  readonly site: Site;
  readonly actions: readonly Action[];
  /** They follow each other in one experiment. That is much faster, but a later one meets what the earlier ones have left. */
  readonly isChained: boolean;
  /** Only usual forms of requests are followed by collections, which cost more than the request. */
  readonly isQuick?: boolean;
}

export interface Point {
  readonly action: Action;
  readonly memberCount: number;
  /** Of several members. Otherwise the requests go to a follower. */
  readonly isAtLeader?: boolean | undefined;
  /** Absent: the cluster has only the usual past. */
  readonly bulk?: Bulk | undefined;
  readonly cost: Cost;
  /** Those that its requests have got. */
  readonly errors: string;
}

export interface GroupCosts {
  readonly points: Point[];
  /** Of all its requests together, on three members. */
  leak?: Cost;
  /** Why some points are missing. */
  obstacle?: string | undefined;
}

export const hasUsers = (group: Pick<Group, 'actions'>): boolean => subjectsOf(group).has('users');

const isRepeatable = (action: Action): boolean => action !== IDLE && !isEvent(action) && action.usesUpCluster !== true;

export const repeatedIn = ({actions}: Group): Action[] => actions.filter(isRepeatable);

/** `draft`: the moves of its actions, one after the other. Only with a bulk, what they leave is measured too. */
function pointsIn(
  draft: Draft,
  bulk: Bulk | undefined,
  points: Point[],
  isQuick: boolean,
): Pick<Metered, 'measure' | 'ended'> {
  const actions = draft.actions.filter((action) => action !== IDLE);
  const starts = actions.map((_, at) => actions.slice(0, at).flatMap(({moves}) => moves).length);
  const costs = new Map<Action, Cost>();
  let open: {readonly action: Action; readonly start: Reading; readonly end: number} | undefined;
  return {
    *measure(gauge, move) {
      const idle =
        move === 0
          ? yield* gauge.prepare(bulk !== undefined && actions.some(({rank}) => rank === 0 || !isQuick))
          : undefined;
      if (idle !== undefined && draft.actions.includes(IDLE)) costs.set(IDLE, idle);
      if (open?.end === move) costs.set(open.action, yield* gauge.close(open.start));
      const action = actions[starts.indexOf(move)];
      if (action !== undefined) open = {action, start: gauge.open(), end: move + action.moves.length};
    },
    ended(outcome) {
      for (const [action, cost] of costs) {
        const errors = action.moves.flatMap(({name}) => outcome[name]?.match(/"error":"[^"]*"/g) ?? []);
        const isAtLeader = draft.site.memberCount > 1 && draft.site.member === LEADER.member ? true : undefined;
        const {memberCount} = draft.site;
        points.push({action, memberCount, isAtLeader, bulk, cost, errors: [...new Set(errors)].join()});
      }
    },
  };
}

function experimentsAt(group: Group, bulk: Bulk | undefined, {points}: GroupCosts): Metered[] {
  const {site, actions, isChained, isQuick = false} = group;
  const drafts = isChained
    ? [{site, actions, moves: actions.flatMap(({moves}) => moves)}]
    : draftsOfEach(site, actions);
  return drafts.map((draft) => ({
    draft,
    bulk: [...(bulk === undefined ? [] : movesOf(bulk, hasUsers(group))), ...LAST_WRITE],
    ...pointsIn(draft, bulk, points, isQuick),
  }));
}

/** In each cluster, all requests are first made once: the first of a kind builds tables and metrics that later ones use. */
function run(lab: Lab, group: Group, bulks: readonly (Bulk | undefined)[], seed: number, costs: GroupCosts): void {
  const {site, actions} = group;
  // A follower forwards some requests to another handler of the leader than a client's own requests reach.
  const members = new Set([site.member, ...(site.memberCount > 1 ? [LEADER.member] : [])]);
  const all = [...members].flatMap((member) =>
    bulks.flatMap((bulk) => experimentsAt({...group, site: {...site, member}}, bulk, costs)),
  );
  const calibration: Metered = {draft: {site, actions, moves: []}, measure: (gauge) => gauge.calibrate()};
  const warmUp: Metered = {draft: chain(site, repeatedIn(group))};
  const shared = all.filter(({draft}) => !needsOwnCluster(draft));
  const own = all.filter(({draft}) => needsOwnCluster(draft)).map((one) => [one]);
  for (const batch of [shared, ...own])
    if (batch.length > 0) costs.obstacle ??= meter(lab, [calibration, warmUp, ...batch], seed);
}

export function costsAt(lab: Lab, group: Group, bulks: readonly Bulk[], seed: number): GroupCosts {
  const costs: GroupCosts = {points: []};
  run(lab, group, bulks, seed, costs);
  return costs;
}

/** To find the actions that differ at all: one size for each, and three members and repetitions for the usual forms. */
export function quickCostsOf(lab: Lab, group: Group, seed: number): GroupCosts {
  const usual = {...group, actions: group.actions.filter(({rank}) => rank === 0)};
  // Go takes the stack of each allocation, so a read of the largest size costs a tenth of a second.
  const size = usual.actions.length === 0 && group.actions.every(({isRead}) => isRead === true) ? MEDIUM : LARGEST;
  const {points, obstacle} = costsAt(lab, {...group, isQuick: true}, [{size}], seed);
  const others = costsOf(lab, usual, seed, {...ALL_PARTS, hasSizes: false});
  return {...others, points: [...points, ...others.points], obstacle: obstacle ?? others.obstacle};
}

const ALL_PARTS = {hasSizes: true, hasPeers: true, hasLeak: true};

/** Three members cost several times as much as one, so they get the sizes only if the change needs them. */
export function costsOf(lab: Lab, group: Group, seed: number, {hasSizes, hasPeers, hasLeak} = ALL_PARTS): GroupCosts {
  const costs = costsAt(lab, group, hasSizes ? SIZES.map((size) => ({size})) : [], seed);
  const site = {...THREE, setting: group.site.setting};
  const actions = group.actions.filter((one) => one === IDLE || isRepeatable(one));
  if (hasPeers && group.site.memberCount === 1 && actions.length > 0)
    run(lab, {...group, site, actions}, [undefined], seed, costs);
  const keep = (leak: Cost): void => {
    costs.leak = leak;
  };
  if (hasLeak && actions.some(isRepeatable))
    costs.obstacle ??= meter(lab, repetitions(chain(site, repeatedIn(group)), keep), seed);
  return costs;
}
