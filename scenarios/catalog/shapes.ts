// Chains through the shapes of a cluster: one voter, with and without a learner, two, three and four voters, and clusters that were forced or restored.
// In each shape members start again, also without a quorum, and each must then answer by itself.
import type {Random} from '../../base/random.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {wait} from '../operations/chain-steps.ts';
import type {Scenario} from '../scenario.ts';
import type {Chain} from './chain.ts';
import {scenarioOf} from './chain.ts';

/** Three election timeouts: in that time a leader steps down, and others campaign. */
const LEADERLESS_US = 3_500_000;
/** Longer than a request may take, so that a member has to publish itself a second time. */
const UNPUBLISHED_US = 7_500_000;
/** Enough for a few requests of each client. */
const SERVES_US = 300_000;
/** No snapshot cuts the log, so each start replays all changes of members. */
const WHOLE_LOG = 10_000;

const anyPreVote = (random: Random): Record<string, string> => ({'pre-vote': random.pick(['true', 'false'])});
const WORKLOADS = {compactors: 1, leaseHolders: 1};

const each: Step = {kind: 'wait-healthy', each: true};
const pause: Step = {kind: 'traffic', flow: 'pause'};
const resume: Step = {kind: 'traffic', flow: 'resume'};
const lead = (to: string): Step => ({kind: 'move-leader', to});
const kill = (member: string): Step => ({kind: 'kill', member});
const start = (member: string): Step => ({kind: 'start', member});

/** Clients use the cluster for a moment. They pause while the operator waits, which keeps the run cheap. */
const serves: Step[] = [each, resume, wait(SERVES_US), pause];

/** These members are killed while clients write, and start again after that time. */
const away = (members: readonly string[], us?: number): Step[] => [
  resume,
  wait(SERVES_US),
  ...members.map(kill),
  pause,
  ...(us === undefined ? [] : [wait(us)]),
  ...members.map(start),
  each,
];

/** The first member starts long before the others. */
const startsAlone = (first: string, others: readonly string[], us: number): Step[] => [
  ...[first, ...others].map(kill),
  start(first),
  wait(us),
  ...others.flatMap((member) => [start(member), ...serves]),
];

const joins = (member: string, release: string, learner: boolean): Step[] => [
  {kind: 'add', member, release, learner},
  start(member),
  each,
];

const shrinks: Chain = {
  name: 'chain-shapes',
  summary:
    'three voters shrink to one, which gets a learner and promotes it while it is down; in each shape members start again, also without a quorum, and replay the whole log',
  promise: 'each member serves when it has caught up, and answers what its role allows',
  // Otherwise etcd rejects changes for 5 s after each start.
  flags: (random) => ({...anyPreVote(random), 'strict-reconfig-check': 'false'}),
  cluster: {snapshotCount: WHOLE_LOG},
  workloads: WORKLOADS,
  write: (script, {order: [a = '', b = '', c = '']}) => {
    const {random, release, newName: learner} = script;
    script.step(
      {kind: 'update-peer-url', member: random.pick([a, b, c])},
      lead(a),
      ...away([b]),
      ...startsAlone(a, random.shuffle([b, c]), UNPUBLISHED_US),
      lead(a),
      {kind: 'remove', member: c},
      ...away([b], LEADERLESS_US),
      lead(b),
      ...away([b]),
      lead(a),
      {kind: 'remove', member: b},
      ...serves,
      {kind: random.pick(['stop', 'kill'] as const), member: a},
      start(a),
      ...serves,
      ...joins(learner, release, true),
      ...away([learner]),
      ...startsAlone(learner, [a], LEADERLESS_US),
      each,
      // The voter needs the vote of a member that takes itself for a learner.
      kill(learner),
      {kind: 'promote', member: learner},
      start(learner),
      each,
      lead(learner),
      ...away([a, learner]),
      resume,
    );
  },
};

const grows: Chain = {
  name: 'chain-regrowth',
  summary:
    'a member with --force-new-cluster grows to two, three and four voters and loses its quorum; a snapshot is restored into one member, which grows again',
  promise: 'a forced or restored member elects, steps down and takes new members like any other',
  workloads: WORKLOADS,
  flags: anyPreVote,
  write: (script, {order: [a = ''], newName}) => {
    const {random, release} = script;
    const [second = '', third = '', fourth = '', restored = '', last = ''] = [0, 1, 2, 3, 4].map(newName);
    script.step(
      pause,
      each,
      {kind: 'stop', member: a},
      {kind: 'force-new-cluster', member: a},
      ...serves,
      ...joins(second, release, true),
      {kind: 'promote', member: second},
      ...away([second], LEADERLESS_US),
      ...joins(third, release, false),
      ...joins(fourth, release, false),
      lead(a),
    );
    script.add({
      kind: 'partition',
      atUs: 0,
      durationUs: LEADERLESS_US,
      target: {who: 'leader'},
      shape: 'halves',
      clientsToo: false,
    });
    script.step(
      resume,
      wait(SERVES_US),
      pause,
      wait(LEADERLESS_US),
      each,
      ...away(random.shuffle([a, second, third, fourth]).slice(0, 2)),
      {kind: 'snapshot-save', member: random.pick([a, fourth])},
      {kind: 'snapshot-restore', members: [restored], release},
      ...serves,
      // Until it has started, the cluster has no quorum.
      ...joins(last, release, false),
      ...away([last], LEADERLESS_US),
      ...away([restored]),
      resume,
    );
  },
};

export const shapes: readonly Scenario[] = [shrinks, grows].map(scenarioOf);
