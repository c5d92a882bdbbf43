// scenarios/search/draw-situations.ts: what few plans with steady clients have, but some must: many keys, initial members that
// find each other by discovery, and an operator's mistakes.

import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Step, StepOf} from '../../cluster/steps/steps.ts';
import {joiningNames} from '../../cluster/steps/steps.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../../server-core/release/ledger/membership.ts';
import {START_CHANGES} from '../../server-core/release/ledger/start.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {
  ERR_BAD_LEADER_TRANSFEREE,
  ERR_LEARNER_NOT_READY,
  ERR_PEER_URL_EXISTS,
  ERR_UNHEALTHY,
} from '../../server-core/rpctypes/errors.ts';
import {runningVoters} from '../operations/step-problems.ts';
import type {Plan} from '../plan/plan.ts';
import {initialNames, REGISTRY_READY_US, releasesOf} from '../plan/plan.ts';
import {withinMemory} from './draw.ts';

/** One run in this number has many keys; of those that use all options of reads, one in two: Go sorts more than 12 pairs in another way. */
const MANY_KEYS_ONE_IN = 12;
const MANY_KEYS_MIN = 16;
const MANY_KEYS_MAX = 80;
/** Ranges over all keys would be too large with larger values. */
const VALUE_BYTES_MAX = 100;

const DISCOVERY_ONE_IN = 12;
const MISTAKE_ONE_IN = 3;
/** A member is treated as connected after this time. etcd: HealthInterval. */
const CONNECTED_US = 6 * SECOND_US;

export interface SituationOptions {
  /** The user has given this setting, or a section with it: `traffic.keyCount`. */
  readonly isFixed: (path: string) => boolean;
}

/** A part of the plan that is drawn. */
type Situation = (plan: Plan, random: Random, options: SituationOptions) => Plan;

const manyKeys: Situation = (plan, random, {isFixed}) => {
  const {traffic} = plan;
  const oneIn = traffic.workloads.kvOptionUsers === undefined ? MANY_KEYS_ONE_IN : 2;
  if (random.below(oneIn) > 0 || traffic.valueSizeBytes > VALUE_BYTES_MAX || isFixed('traffic.keyCount')) return plan;
  const changed = {...plan, traffic: {...traffic, keyCount: random.between(MANY_KEYS_MIN, MANY_KEYS_MAX)}};
  return isFixed('traffic.operationsPerSecond') ? changed : withinMemory(changed);
};

const discovery: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, history} = plan;
  const isPossible =
    switchesOf(START_CHANGES, cluster.release).hasV3Discovery &&
    history === 'fresh' &&
    faults.every(({atUs}) => atUs >= REGISTRY_READY_US);
  if (random.below(DISCOVERY_ONE_IN) > 0 || !isPossible || isFixed('cluster.bootstrap')) return plan;
  return {...plan, cluster: {...cluster, bootstrap: 'discovery'}};
};

/**
 * An operator makes mistakes that etcd must reject: adds a member twice, adds and removes members while the cluster would lose its quorum by it, and gives
 * a new learner a vote, or the leadership, before it has started.
 */
const mistakes: Situation = (plan, random, {isFixed}) => {
  const {cluster, faults, steps} = plan;
  const isPossible =
    releasesOf(plan).length === 1 &&
    !isV2Only(cluster.release) &&
    switchesOf(MEMBERSHIP_CHANGES, cluster.release).checksConnections &&
    faults.length === 0;
  if (random.below(MISTAKE_ONE_IN) > 0 || !isPossible || isFixed('steps')) return plan;
  const learner = steps.findIndex((step) => step.kind === 'add' && step.learner);
  const withLearner =
    learner < 0 ? steps : steps.toSpliced(learner + 1, 0, ...tooEarly(steps[learner] as StepOf<'add'>));
  const places = withLearner.flatMap(({kind}, index) => {
    const voters = runningVoters(initialNames(plan), withLearner.slice(0, index + 1));
    return kind === 'wait-healthy' && voters.length >= 3 && voters.length % 2 === 1 ? [{index, voters}] : [];
  });
  if (places.length === 0) return {...plan, steps: withLearner};
  const {index, voters} = random.pick(places);
  const used = [...initialNames(plan), ...joiningNames(steps, [])].map((name) => Number(name.slice(1)));
  const added = withoutQuorum(voters, `m${Math.max(...used) + 1}`, cluster.release);
  return {...plan, steps: withLearner.toSpliced(index + 1, 0, ...added)};
};

const tooEarly = ({member}: StepOf<'add'>): Step[] => [
  {kind: 'promote', member, refused: ERR_LEARNER_NOT_READY.message},
  {kind: 'move-leader', to: member, refused: ERR_BAD_LEADER_TRANSFEREE.message},
];

/** Half of the others are down: with one member more or less, there would be no quorum. */
function withoutQuorum(voters: readonly string[], newMember: string, release: string): Step[] {
  const down = voters.slice(0, (voters.length - 1) / 2);
  const [running = ''] = voters.slice(down.length);
  const refused = ERR_UNHEALTHY.message;
  return [
    {kind: 'wait', us: CONNECTED_US},
    {kind: 'add', member: running, release, learner: false, refused: ERR_PEER_URL_EXISTS.message},
    ...down.map((member): Step => ({kind: 'stop', member})),
    {kind: 'wait', us: SECOND_US},
    {kind: 'add', member: newMember, release, learner: false, refused},
    {kind: 'remove', member: running, refused},
    ...down.map((member): Step => ({kind: 'start', member})),
    {kind: 'wait-healthy'},
  ];
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  manyKeys,
  discovery,
  mistakes,
};

/** Adds the situations that this seed draws. */
export function withSituations(plan: Plan, seed: number, options: SituationOptions): Plan {
  const random = Random.fromSeed(seed).stream('situations');
  return Object.entries(SITUATIONS).reduce(
    (changed, [name, situation]) => situation(changed, random.stream(name), options),
    plan,
  );
}
