// scenarios/search/generate.ts: the generator of plans. Each run takes a random subset of the kinds of requests, faults and
// episodes in space/, and a configuration that fits them (swarm testing: Groce and others, ISSTA 2012).
// Everything that it draws is written into the plan, so a search can change or remove each part.
import {Random} from '../../base/random.ts';
import {obstacleTo} from '../../cluster/faults/fault-needs.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import {commonFeatures} from '../../cluster/generator/features.ts';
import type {RequestGroup} from '../../cluster/requests/request-schema.ts';
import {canHaveUsers} from '../../cluster/traffic/users.ts';
import type {Engine} from '../../history/engine.ts';
import {isServed} from '../../server-core/etcdserverpb/served.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {initialNames, type Plan, releasesOf} from '../plan/plan-schema.ts';
import {constrained} from './constraints.ts';
import {withFlags} from './draw-flags.ts';
import {configured} from './space/configuration.ts';
import {EPISODES, type EpisodeEntry, type EpisodeName} from './space/episodes.ts';
import {type DrawnFaultKind, FAULTS, faultDrawer} from './space/faults.ts';
import {probes} from './space/probes.ts';
import {
  ANY_TARGETS,
  isFault,
  later,
  type Move,
  named,
  oneIn,
  type Percents,
  SAME,
  type Scene,
  sent,
  subsetOf,
} from './space/scene.ts';
import {callDrawer, setUpUsers, TOPICS, type TopicName} from './space/topics.ts';
import {onState, volley, withAftermath} from './space/volleys.ts';

/** How a preset differs from the tables. */
export interface Mix {
  readonly topics?: Percents<TopicName>;
  readonly faults?: Percents<DrawnFaultKind>;
  readonly episodes?: Percents<EpisodeName>;
}

/** The subset that one run uses. */
export interface Swarm {
  readonly topics: readonly TopicName[];
  readonly faults: readonly DrawnFaultKind[];
  readonly episodes: readonly EpisodeName[];
}

const USERS_ONE_IN = 3;
/** Until the users exist. */
const SET_UP_US = 200_000;
/** One episode in so many begins before the one before it has ended. */
const OVERLAP_ONE_IN = 4;

function drawSwarm(plan: Plan, mix: Mix, engine: Engine, random: Random): Swarm {
  const fits = ({needsPeers}: {readonly percent: number; readonly needsPeers?: true}): boolean =>
    needsPeers !== true || plan.cluster.memberCount > 1;
  const topics = subsetOf(TOPICS, random.stream('topics'), mix.topics);
  const faults = subsetOf(FAULTS, random.stream('faults'), mix.faults);
  return {
    topics: topics.length === 0 ? ['keys'] : topics,
    faults: faults.filter((kind) => fits(FAULTS[kind]) && obstacleTo({kind}, engine) === undefined),
    episodes: subsetOf(EPISODES, random.stream('episodes'), mix.episodes).filter((name) => fits(EPISODES[name])),
  };
}

/** The group that creates the users. Other requests depend on it. */
const isSetUp = (move: Move): boolean =>
  !isFault(move) &&
  move.calls.some((call) => call.op === 'call' && call.bind?.slot === 'root') &&
  move.calls.some((call) => 'rpc' in call && call.rpc === 'Auth/AuthEnable');

const enablesAuth = ({requests = []}: Plan): boolean => requests.some(isSetUp);

function sceneOf(plan: Plan, swarm: Swarm, {engine, random}: Pick<Scene, 'engine' | 'random'>): Scene {
  const {memberCount, tickMs, electionTicks} = plan.cluster;
  const hasUsers = enablesAuth(plan);
  const features = {...commonFeatures(releasesOf(plan), memberCount, random.below(2)), largeValues: false};
  const topics = hasUsers ? [...swarm.topics, 'permissions' as const] : swarm.topics;
  const streamsRanges = releasesOf(plan).every((release) => isServed(release, '/etcdserverpb.KV/RangeStream'));
  const setting = {random, electionUs: tickMs * electionTicks * 1_000};
  return {
    ...setting,
    plan,
    engine,
    names: initialNames(plan),
    targets: memberCount === 1 ? [named('m1')] : ANY_TARGETS,
    calls: callDrawer({topics, features, hasUsers, streamsRanges, random: random.stream('calls')}),
    fault: faultDrawer(swarm.faults, (kind) => obstacleTo({kind}, engine) === undefined, setting),
  };
}

function drawEpisode(scene: Scene, {draw}: EpisodeEntry): ReturnType<EpisodeEntry['draw']> {
  const {moves, lengthUs} = draw(scene);
  return {moves: withAftermath(scene, moves), lengthUs};
}

/** What draws the episodes that can come at any time. */
function episodeDrawer(scene: Scene, {episodes}: Swarm): () => ReturnType<EpisodeEntry['draw']> {
  const entries = episodes.map((name): EpisodeEntry => EPISODES[name]).filter(({isFirst}) => isFirst !== true);
  const weighted = (entries.length > 0 ? entries : [EPISODES.volley]).map((item) => ({item, weight: item.weight}));
  return () => drawEpisode(scene, scene.random.pickWeighted(weighted));
}

/** The plan with these moves too, as far as its engine can make them and the constraints allow them. */
function withMoves(plan: Plan, moves: readonly Move[], engine: Engine): Plan {
  const possible = moves.filter(
    (move) => obstacleTo(isFault(move) ? move : {...move, kind: 'kill'}, engine) === undefined,
  );
  const inOrder = <T extends Move>(list: readonly T[]): T[] => list.toSorted((a, b) => a.atUs - b.atUs);
  return constrained({
    ...plan,
    faults: inOrder<Fault>([...plan.faults, ...possible.filter(isFault)]),
    requests: inOrder<RequestGroup>([...(plan.requests ?? []), ...possible.filter((move) => 'calls' in move)]),
  });
}

/** By then the members have a leader. */
const firstMoveUs = ({cluster: {memberCount, tickMs, electionTicks}}: Plan): number =>
  (memberCount === 1 ? 2 : 3) * tickMs * electionTicks * 1_000;

/** The episode begins with the step of this label. */
const withStep = (label: string, moves: readonly Move[]): Move[] =>
  moves.map(({atUs, when, ...move}) => ({
    ...move,
    atUs: 0,
    when: when === undefined ? {label, afterUs: atUs} : {...when, label},
  }));

/** A binary without --bcrypt-cost needs a tenth of a CPU second for each login. */
const canLogIn = (plan: Plan, {program}: Engine): boolean =>
  canHaveUsers(releasesOf(plan)) &&
  (program === 'model' || releasesOf(plan).every((release) => hasFlagNamed(release, 'bcrypt-cost')));

/** `base` has the releases, the members, the length and the steps. */
export function generatePlan(base: Plan, mix: Mix, engine: Engine, lot: number): Plan {
  const random = Random.fromSeed(lot);
  const swarm = drawSwarm(base, mix, engine, random.stream('swarm'));
  const hasUsers = oneIn(random, USERS_ONE_IN) && canLogIn(base, engine);
  const wishes = {
    hasUsers,
    hasSnapshots: swarm.episodes.includes('absence') || base.steps.length > 0,
    hasLargeWrites: swarm.topics.includes('large values') || swarm.episodes.some((name) => 'isFirst' in EPISODES[name]),
    changesMembers: swarm.topics.includes('members') || base.steps.length > 0,
  };
  const bare = withFlags(configured(base, wishes, engine, random.stream('configuration')), lot, new Set());
  const requests = hasUsers ? [sent(firstMoveUs(bare), named('m1'), setUpUsers(random))] : [];
  const plan = {...bare, requests, subset: [...swarm.topics, ...swarm.faults, ...swarm.episodes]};
  const scene = sceneOf(plan, swarm, {engine, random: random.stream('moves')});
  return withMoves(plan, drawMoves(scene, swarm), engine);
}

/** Probes, and episodes for the whole run. */
function drawMoves(scene: Scene, swarm: Swarm): Move[] {
  const {plan, random} = scene;
  const hasUsers = enablesAuth(plan);
  const startUs = firstMoveUs(plan);
  let atUs = startUs + (hasUsers ? SET_UP_US : 0);
  const moves: Move[] = probes(scene, atUs, hasUsers);
  const add = ({moves: drawn, lengthUs}: ReturnType<EpisodeEntry['draw']>): void => {
    moves.push(...later(atUs, drawn));
    atUs += oneIn(random, OVERLAP_ONE_IN) ? random.below(lengthUs) : lengthUs;
  };
  for (const entry of swarm.episodes.map((name): EpisodeEntry => EPISODES[name]))
    if (entry.isFirst === true) add(drawEpisode(scene, entry));
  const next = episodeDrawer(scene, swarm);
  // Steps take their own time, so they begin the episodes.
  const untilUs = plan.steps.length > 0 ? startUs + 2 * SET_UP_US : plan.safetyUs - SET_UP_US;
  while (atUs < untilUs) add(next());
  for (const {label} of plan.steps)
    if (label !== undefined && oneIn(random, 2)) moves.push(...withStep(label, next().moves));
  if (plan.steps.some(({kind}) => kind === 'stop' || kind === 'restart'))
    moves.push(...onState('stopping', volley(scene, SAME)));
  return moves.filter(({atUs: ownUs}) => plan.steps.length > 0 || ownUs < plan.safetyUs);
}
