// What an operator does is interrupted: the leader fails, or the member that a step is about, while a membership change, a defragmentation, a
// downgrade job or a snapshot is in progress. In other scenarios with steps, faults have times of their own and mostly miss them.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Fault, Target} from '../../cluster/faults/fault-schema.ts';
import type {Step, StepKind} from '../../cluster/steps/steps.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {DOWNGRADE_PATHS, LEARNER_RELEASES} from '../operations/default-paths.ts';
import type {LifeDraw} from '../operations/draw-life.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {restoreSteps} from '../operations/histories.ts';
import {checkDowngradePath, checkLearnerRelease, downgradeSteps} from '../operations/paths.ts';
import type {Plan} from '../plan/plan.ts';
import {scenario} from '../scenario.ts';
import {between, leader} from '../search/draw.ts';

/** Kinds of steps that are interrupted in one run. */
const INTERRUPTED_MAX = 4;
/** Most steps take a few round trips and fsyncs: on a fast network, a few milliseconds. */
const STEP_US = fc.oneof(between(0, 2_000), between(0, 30_000));
/** The leader changes the version of the cluster within four seconds, and mostly later than this. */
const VERSION_US = between(0, 2 * SECOND_US);

/** The member that the step is about. */
const same: Target = {who: 'same'};

/** Ends before, during or after an election. */
const downUs = between(500_000, 4 * SECOND_US);

/** What happens to a member that is needed for a step. */
const failureOf = (target: Target): fc.Arbitrary<Fault> =>
  fc.oneof<fc.Arbitrary<Fault>[]>(
    downUs.map((durationUs) => ({kind: 'kill', atUs: 0, durationUs, target})),
    downUs.map((durationUs) => ({kind: 'power-off', atUs: 0, durationUs, target})),
    fc.tuple(downUs, fc.boolean()).map(([durationUs, clientsToo]) => ({
      kind: 'partition',
      atUs: 0,
      durationUs,
      target,
      shape: 'isolate',
      clientsToo,
    })),
    fc.constantFrom(10, 100).map((factor) => ({kind: 'slow-disk', atUs: 0, durationUs: 5 * SECOND_US, target, factor})),
  );

type FailpointFault = Extract<Fault, {kind: 'failpoint'}>;

/** A member crashes at one of these places in the step. */
const crashAt = (target: Target, ...names: readonly FailpointFault['name'][]): fc.Arbitrary<Fault> =>
  fc
    .record({name: fc.constantFrom(...names), how: fc.constantFrom<FailpointFault['how'][]>('kill', 'power-off')})
    .map((drawn) => ({kind: 'failpoint', atUs: 0, durationUs: 2 * SECOND_US, target, afterHits: 1, ...drawn}));

/** The fault begins that long after the step. */
const after = (us: fc.Arbitrary<number>, fault: fc.Arbitrary<Fault>): fc.Arbitrary<Fault> =>
  fc.tuple(fault, us).map(([drawn, afterUs]) => ({...drawn, when: {afterUs}}));
const atOnce = fc.constant(0);

/** The fault begins when a member has the change in its log and has not applied it. */
const beforeApplied = (fault: fc.Arbitrary<Fault>): fc.Arbitrary<Fault> =>
  fault.map((drawn) => ({...drawn, when: {state: 'conf-change-appended'}}));

const ofLeader = failureOf(leader);
const ofEither = fc.oneof(ofLeader, failureOf(same));
const inMemberChange = (fault: fc.Arbitrary<Fault>) =>
  fc.oneof(beforeApplied(fault), after(STEP_US, fault), after(atOnce, crashAt(leader, 'beforeApplyOneConfChange')));

/** What interrupts each kind of step. The new member of `add` does not run yet. */
const INTERRUPTIONS: Readonly<Partial<Record<StepKind, fc.Arbitrary<Fault>>>> = {
  add: inMemberChange(ofLeader),
  promote: inMemberChange(ofEither),
  remove: inMemberChange(ofEither),
  'replace-member': inMemberChange(ofEither),
  defragment: fc.oneof(
    after(atOnce, crashAt(same, 'defragBeforeCopy', 'defragBeforeRename')),
    after(STEP_US, ofEither),
  ),
  downgrade: after(STEP_US, ofLeader),
  'wait-downgrade-ready': after(VERSION_US, fc.oneof(ofLeader, failureOf({who: 'followers', count: 1}))),
  stop: after(STEP_US, ofLeader),
  'snapshot-save': after(STEP_US, ofEither),
  'snapshot-restore': after(STEP_US, failureOf(same)),
};

/**
 * The first voter that joins a cluster of one member: if that one fails before it has answered, there is no quorum until the new member runs, and it is
 * unknown whether it was added.
 */
const joinsLoneMember = (step: StepKind, {history}: Plan): boolean => step === 'add' && history === 'forced-new';

/** Faults for some kinds of steps of the plan: each interrupts the first step of its kind. */
function interruptionsOf(plan: Plan): fc.Arbitrary<Fault[]> {
  const possible = [...new Set(plan.steps.map(({kind}) => kind))].flatMap((step) => {
    const faults = INTERRUPTIONS[step];
    if (faults === undefined || joinsLoneMember(step, plan)) return [];
    return [faults.map((fault): Fault => ({...fault, when: {step, ...fault.when}}))];
  });
  return fc
    .shuffledSubarray(possible, {minLength: 1, maxLength: Math.min(INTERRUPTED_MAX, possible.length)})
    .chain((chosen) => fc.tuple(...chosen));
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
    undisturbed.plansFor(choice).chain((plan) => interruptionsOf(plan).map((faults) => ({...plan, faults}))),
});
