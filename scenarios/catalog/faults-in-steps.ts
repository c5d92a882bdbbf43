// What an operator does is interrupted: the leader fails, or the member that a step is about, while a membership change, a defragmentation, a
// downgrade job or a snapshot is in progress. In other scenarios with steps, faults have times of their own and mostly miss them.

import * as fc from 'fast-check';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Step, StepKind} from '../../cluster/setup/steps/steps.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {DOWNGRADE_PATHS, LEARNER_RELEASES} from '../operations/default-paths.ts';
import type {LifeDraw} from '../operations/draw-life.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {restoreSteps} from '../operations/histories.ts';
import {checkDowngradePath, checkLearnerRelease, downgradeSteps} from '../operations/paths.ts';
import type {Plan} from '../plan/plan.ts';
import {scenario} from '../scenario.ts';
import {between} from '../search/draw.ts';
import {drawFault} from '../search/space/faults.ts';
import {anyScale} from '../search/space/odds.ts';
import {LEADER, SAME} from '../search/space/targets.ts';

/** Kinds of steps that are interrupted in one run. */
const INTERRUPTED_MAX = 4;
/** The new member of `add` does not run yet, and the other steps of the first list have no member that could fail. */
const AT_LEADER: readonly StepKind[] = ['add', 'downgrade', 'wait-downgrade-ready', 'stop'];
const AT_EITHER: readonly StepKind[] = [
  'promote',
  'remove',
  'replace-member',
  'defragment',
  'snapshot-save',
  'snapshot-restore',
];

/**
 * The first voter that joins a cluster of one member: if that one fails before it has answered, there is no quorum until the new member runs, and it is
 * unknown whether it was added.
 */
const joinsLoneMember = (step: StepKind, {history}: Plan): boolean => step === 'add' && history === 'forced-new';

/** Faults for some kinds of steps of the plan: each interrupts the first step of its kind. */
function interruptionsOf(plan: Plan, random: Random): Fault[] {
  const possible = [...AT_LEADER, ...AT_EITHER].filter(
    (step) => plan.steps.some(({kind}) => kind === step) && !joinsLoneMember(step, plan),
  );
  return random
    .shuffle(possible)
    .slice(0, random.between(1, INTERRUPTED_MAX))
    .map((step) => {
      const kind = random.pick(['kill', 'power-off', 'partition', 'slow-disk'] as const);
      const target = AT_LEADER.includes(step) ? LEADER : random.pick([LEADER, SAME, SAME]);
      // Most steps take a few round trips and fsyncs, but the leader needs seconds to change the version of the cluster.
      const afterUs = anyScale(random, 500, step === 'wait-downgrade-ready' ? 2 * SECOND_US : 32_000);
      return {...drawFault(kind, target, {random, electionUs: SECOND_US}), when: {step, afterUs}};
    });
}

const healthy: Step = {kind: 'wait-healthy'};
const ready: Step = {kind: 'wait-downgrade-ready'};

function memberSteps(release: string, {rolling: {order}, newName}: LifeDraw): Step[] {
  const [first = '', second = ''] = order;
  const [learner, replacement] = [newName(0), newName(1)];
  return [
    {kind: 'add', member: learner, release, learner: true},
    {kind: 'start', member: learner},
    healthy,
    {kind: 'promote', member: learner},
    healthy,
    {kind: 'replace-member', member: first, by: replacement, release},
    healthy,
    {kind: 'remove', member: second},
    healthy,
  ];
}

const storeSteps = (release: string, {rolling: {order}, newName}: LifeDraw): Step[] => [
  ...order.flatMap((member): Step[] => [{kind: 'defragment', member}, healthy]),
  ...restoreSteps(
    release,
    order,
    order.map((_, index) => newName(index)),
  ),
];

/** The first job is cancelled, the second one is executed. */
const jobSteps = (release: string, {rolling, lot}: LifeDraw): Step[] => [
  {kind: 'downgrade', action: 'enable', to: minorOf(release)},
  ...(lot < 50 ? [ready] : []),
  {kind: 'downgrade', action: 'cancel', to: minorOf(release)},
  healthy,
  ...downgradeSteps(release, rolling),
];

const undisturbed = lifeScenario({
  name: 'faults-in-steps',
  summary:
    'the leader or the affected member fails while an operator changes members, defragments, downgrades or restores',
  promise: 'a step takes effect as a whole or not at all, can be repeated, and clients lose no data',
  paths: fc.oneof(
    {weight: 3, arbitrary: fc.constantFrom(...LEARNER_RELEASES.map((release) => [release]))},
    {weight: 1, arbitrary: DOWNGRADE_PATHS},
  ),
  takesOneRelease: true,
  checkPath: (name, path) => (path.length === 1 ? checkLearnerRelease : checkDowngradePath)(name, path),
  memberCounts: [3, 3, 5],
  steps: (draw) => {
    const [release = '', ...older] = draw.path;
    if (older.length > 0) return older.flatMap((one) => jobSteps(one, draw));
    return (draw.lot < 60 ? memberSteps : storeSteps)(release, draw);
  },
});

export const faultsInSteps = scenario({
  ...undisturbed,
  plansFor: (choice) =>
    fc
      .tuple(undisturbed.plansFor(choice), between(0, 1_000_000_000))
      .map(([plan, lot]) => ({...plan, faults: interruptionsOf(plan, Random.fromSeed(lot))})),
});
