// scenarios/search/stretches.ts: draws the few kinds of requests, faults and situations that each stretch of a run uses.
import {must} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import {obstacleTo} from '../../cluster/control/faults/fault-needs.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {offers} from '../../history/engine.ts';
import {isSince} from '../../server-core/release/release.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {canRestore, type Frame, type ListedMix, streamsOf} from './frame.ts';
import type {Mix} from './sample.ts';
import {type DrawnFaultKind, FAULTS} from './space/faults.ts';
import {fewOf, oneIn, subsetOf} from './space/odds.ts';
import type {Need} from './space/scene.ts';
import {SITUATIONS, type SituationName} from './space/situations.ts';
import {TOPICS, type TopicName} from './space/topics.ts';

export interface Stretch {
  readonly topics: readonly TopicName[];
  readonly situations: readonly SituationName[];
  readonly faults: readonly DrawnFaultKind[];
}

interface Stretches {
  readonly first: Stretch;
  readonly later: readonly Stretch[];
  readonly memberCount: number;
}

/** Of one stretch, from each table. */
const FEW = {topics: 3, faults: 2, situations: 3, procedures: 2} as const;
const CRASHES: readonly DrawnFaultKind[] = ['kill', 'power-off', 'power-off-before-fsync'];
const TOPICS_OF_USERS: readonly TopicName[] = ['permissions', 'permissions', 'users', 'logins'];
const DRAWS_FOR_PEERS = 6;

function drawSituations(
  mix: Mix,
  frame: Frame,
  memberCount: number,
  hasUsers: boolean,
  random: Random,
): SituationName[] {
  const isMet: Partial<Record<Need, boolean>> = {
    peers: memberCount >= 3,
    users: hasUsers,
    binary: offers(frame.engine, 'functions'),
    operator: frame.hasOperator,
    downgrades: frame.releases.some((release) => isSince(release, '3.6.0')),
    'restore tool': frame.hasOperator && canRestore(frame),
  };
  const isPossible = (name: SituationName): boolean =>
    (SITUATIONS[name].needs ?? []).every((need) => isMet[need] !== false);
  const few = (areProcedures: boolean, count: number): SituationName[] =>
    fewOf(count, SITUATIONS, random, mix.situations, (name) => {
      const {needs = [], comesLast = false} = SITUATIONS[name];
      return !comesLast && needs.includes('operator') === areProcedures && isPossible(name);
    });
  // These come once, after all others, so they take the place of none.
  const last = subsetOf(SITUATIONS, random.stream('last'), mix.situations).filter(
    (name) => SITUATIONS[name].comesLast === true && isPossible(name),
  );
  return [...few(false, FEW.situations), ...few(true, FEW.procedures), ...last];
}

const usePeers = (situations: readonly SituationName[]): boolean =>
  situations.some((name) => SITUATIONS[name].needs?.includes('peers'));

/** Most bugs of recovery need a crash, so each stretch has one kind of it. */
function drawFaults({faults}: Mix, fits: (kind: DrawnFaultKind) => boolean, random: Random): DrawnFaultKind[] {
  const few = (areCrashes: boolean, count: number): DrawnFaultKind[] =>
    fewOf(count, FAULTS, random, faults, (kind) => fits(kind) && CRASHES.includes(kind) === areCrashes);
  return [...few(true, 1), ...few(false, random.between(1, FEW.faults))];
}

/** The history keeps each value as often as it is read. So such a stretch has no further clients, and none follows it. */
export const hasLargeValues = ({topics}: Stretch): boolean => topics.includes('large values');

/** The first one decides the size of the cluster. */
export function drawStretches(base: Plan, mix: ListedMix, frame: Frame, hasUsers: boolean, random: Random): Stretches {
  const {engine, hasOperator} = frame;
  const {order} = mix;
  const streamOf = streamsOf(frame, random);
  const canInject = (kind: Fault['kind']): boolean => obstacleTo({kind}, engine) === undefined;
  const drawTopics = (own: Random, ofUsers: Random): TopicName[] => [
    ...fewOf(FEW.topics, TOPICS, own, mix.topics),
    ...(hasUsers ? [ofUsers.pick(TOPICS_OF_USERS)] : []),
  ];
  const topics = drawTopics(streamOf('topics'), random);
  const situations = order ?? drawSituations(mix, frame, base.cluster.memberCount, hasUsers, streamOf('situations'));
  // One member costs a third of three.
  const needsPeers = hasOperator || usePeers(situations);
  const memberCount = needsPeers || frame.hasFixedSize || oneIn(random, 2) ? base.cluster.memberCount : 1;
  const fits = (kind: DrawnFaultKind): boolean =>
    canInject(kind) && (memberCount > 1 || FAULTS[kind].needsPeers !== true);
  const first: Stretch = {topics, situations, faults: drawFaults(mix, fits, streamOf('faults'))};
  const laterCount = order === undefined && !frame.hasFixedLength ? (frame.stretchCount ?? 1) - 1 : 0;
  const later = Array.from({length: laterCount}, (_, at): Stretch => {
    const own = random.stream(`stretch ${at + 2}`);
    const draw = (attempt: number): SituationName[] =>
      drawSituations(mix, frame, memberCount, hasUsers, own.stream(`situations ${attempt}`));
    // A single member cannot have those with peers, so the runs that have peers make up for that.
    const draws = Array.from({length: usePeers(situations) ? DRAWS_FOR_PEERS : 1}, (_, attempt) => draw(attempt));
    return {
      topics: drawTopics(own.stream('topics'), own),
      situations: draws.find(usePeers) ?? must(draws[0], 'there is a draw'),
      faults: drawFaults(mix, fits, own.stream('faults')),
    };
  });
  const lastAt = [first, ...later].findIndex(hasLargeValues);
  return {first, later: lastAt < 0 ? later : later.slice(0, lastAt), memberCount};
}
