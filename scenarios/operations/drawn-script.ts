// scenarios/operations/drawn-script.ts: sequences of steps and faults from parts. Each part begins and ends with a
// healthy cluster, so any may follow any other.
import type {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Step} from '../../cluster/steps/steps.ts';
import {hasUsers} from '../../cluster/traffic/users.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {alarmEndsPermissions} from '../search/draw-workloads.ts';
import {absenceSteps, againSteps, leadSteps, wait} from './chain-steps.ts';
import {named, Script, type StepFault} from './script.ts';

const USUAL_LENGTH = {partsMin: 3, partsMax: 6};
const VOTERS_MAX = 4;
const healthy: Step = {kind: 'wait-healthy'};

/** What the parts have made of the cluster so far. */
interface Scene {
  readonly plan: Plan;
  readonly random: Random;
  readonly script: Script;
  readonly voters: string[];
  machineCount: number;
}

/** What an operator can change through any member. `up`: the voters that run. */
type Change = (scene: Scene, up: readonly string[]) => Step[];

const CHANGES: readonly Change[] = [
  ({random}) => [{kind: 'compact', physical: random.below(2) === 0}],
  ({random}, up) => [{kind: 'defragment', member: random.pick(up)}],
  ({random}, up) => [{kind: 'move-leader', to: random.pick(up)}],
  ({random}, up) => [{kind: 'update-peer-url', member: random.pick(up)}],
  ({plan, random}, up) =>
    hasUsers(plan.traffic) && alarmEndsPermissions([plan.cluster.release])
      ? []
      : [{kind: 'raise-alarm', member: random.pick(up)}, wait(200_000), {kind: 'disarm-alarms'}],
];

function faultOn(member: string, {random}: Scene): StepFault {
  const lasting = {target: named(member), durationUs: random.pick([200_000, 1_500_000, 3 * SECOND_US])};
  const shape = random.pick(['isolate', 'one-way-in', 'one-way-out'] as const);
  return random.pick<StepFault>([
    {kind: 'kill', ...lasting},
    {kind: 'power-off', ...lasting},
    {kind: 'pause', ...lasting},
    {kind: 'stall-disk', ...lasting},
    {kind: 'clog', ...lasting},
    {kind: 'partition', ...lasting, shape, clientsToo: false},
  ]);
}

const change = (scene: Scene, up: readonly string[] = scene.voters): Step[] => scene.random.pick(CHANGES)(scene, up);

function absence(scene: Scene): void {
  const {random, script, voters} = scene;
  const member = random.pick(voters);
  const up = voters.filter((other) => other !== member);
  script.add(...absenceSteps(member, {how: random.pick(['kill', 'kill', 'stop']), meanwhile: change(scene, up)}));
}

/** The fault begins while a compaction or a defragmentation is being done, or soon afterwards. */
function interruption(scene: Scene): void {
  const {random, script, voters} = scene;
  const member = random.pick(voters);
  const fault = {...faultOn(member, scene), when: {afterUs: random.below(random.pick([3_000, 30_000, 300_000]))}};
  const first = random.pick<Step>([{kind: 'compact', physical: false}, {kind: 'defragment', member}, wait(1)]);
  if (random.below(2) === 0) script.lead(member);
  script.addWith('interruption', [fault], first, wait(fault.durationUs + 300_000), healthy, ...leadSteps(member));
}

function outage(scene: Scene): void {
  const {random, script} = scene;
  const fault: StepFault = {kind: random.pick(['kill', 'power-off']), target: {who: 'all'}, durationUs: 100_000};
  script.add(...change(scene));
  script.addWith('outage', [fault], wait(200_000));
}

function changeOfMembers(scene: Scene): void {
  const {plan, random, script, voters} = scene;
  if (voters.length >= VOTERS_MAX) {
    const [member = ''] = voters.splice(random.below(voters.length), 1);
    script.add({kind: 'remove', member});
    return;
  }
  const member = `m${++scene.machineCount}`;
  // With users, a learner can be promoted only at the leader: #20792.
  const learner = !hasUsers(plan.traffic) && random.below(3) > 0;
  script.add({kind: 'add', member, release: plan.cluster.release, learner}, {kind: 'start', member}, healthy);
  if (learner) script.add(...change(scene), {kind: 'promote', member}, healthy);
  voters.push(member);
  script.add(...leadSteps(member));
}

const PARTS: readonly ((scene: Scene) => void)[] = [
  absence,
  interruption,
  outage,
  changeOfMembers,
  (scene) => scene.script.add(...change(scene)),
  ({random, script, voters}) => script.add(...againSteps(random.pick(voters), random)),
];

/** For the members of a fresh plan. */
export function drawScript(
  plan: Plan,
  random: Random,
  {partsMin, partsMax} = USUAL_LENGTH,
): Pick<Plan, 'steps' | 'faults'> {
  const voters = Array.from({length: plan.cluster.memberCount}, (_, index) => `m${index + 1}`);
  const script = new Script(voters, random);
  const scene = {plan, random, script, voters, machineCount: voters.length};
  for (let count = random.between(partsMin, partsMax); count > 0; count--) {
    random.pick(PARTS)(scene);
    script.add(healthy);
  }
  return {steps: script.steps, faults: script.faults};
}
