// scenarios/search/space/examination.ts: writes into a complete plan what the examination of its processes tests.
import type {Random} from '../../../base/random.ts';
import {isWrite} from '../../../cluster/clients/requests/request-contents.ts';
import {apiCallsOf, type RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import {apiOf, newPartsOf} from '../../../cluster/engines/binary/api-schema.ts';
import {
  type Choices,
  drawChoices,
  drawMeasuredGroup,
  LAST_TESTS,
  type LastTestName,
} from '../../../cluster/probes/processes/choices.ts';
import {joiningNames} from '../../../cluster/setup/steps/steps.ts';
import type {Engine} from '../../../history/engine.ts';
import {initialNames, type Plan} from '../../plan/plan-schema.ts';
import {oneIn} from './odds.ts';

/** Marks at most one group. One that waits for a state may never be sent. */
function withMeasuredGroup({requests = [], through, cluster}: Plan, random: Random): RequestGroup[] {
  const certain = requests.filter(({when}) => when === undefined);
  // Only the member that is cut off is measured, and writes are what it cannot finish.
  const canBeCutOff = through === undefined && cluster.memberCount > 1;
  const writing = canBeCutOff ? certain.filter((group) => apiCallsOf([group]).some(isWrite)) : [];
  const cutOff = drawMeasuredGroup(writing, 1, random);
  const chosen = cutOff ?? drawMeasuredGroup(certain, cluster.memberCount + Number(through !== undefined), random);
  const measuresMemory = cutOff === undefined ? 'healthy' : 'cut-off';
  return requests.map((group) => (group === chosen ? {...group, measuresMemory} : group));
}

/** Those that draw among all subcommands or flags need more runs than the others. */
const REPEATED: readonly LastTestName[] = ['options', 'timeout', 'flag-edges', 'extra-argument'];

/** Each as often as it should be made. */
export const WEIGHTED_LAST_TESTS: readonly LastTestName[] = [...LAST_TESTS, ...REPEATED];

export function hasNewRequests(engine: Engine): boolean {
  const build = engine.program === 'binary' && engine.clock === 'virtual' && Object.values(engine.binaries).at(-1);
  const api = build && build.flags !== undefined ? apiOf(build) : undefined;
  return api !== undefined && newPartsOf(api).some(({isOfResponse}) => !isOfResponse);
}

/** Half of the runs get one. */
function drawLastTest({cluster}: Plan, engine: Engine, random: Random): Pick<Choices, 'last'> {
  const fitting = WEIGHTED_LAST_TESTS.filter(
    (name) => name !== 'new-api' && (name !== 'silent-leader' || cluster.memberCount > 1),
  );
  const test = oneIn(random, 4) && hasNewRequests(engine) ? 'new-api' : random.pick(fitting);
  return oneIn(random, 2) ? {last: {test, pick: random.below(1_000_000)}} : {};
}

export function withExamination(plan: Plan, engine: Engine, random: Random): Plan {
  if (plan.checksProcesses !== true) return plan;
  const names = initialNames(plan);
  const choices = drawChoices([...names, ...joiningNames(plan.steps, names)], random);
  const examination = {...choices, ...drawLastTest(plan, engine, random.stream('last'))};
  return {...plan, examination, ...(plan.requests && {requests: withMeasuredGroup(plan, random.stream('memory'))})};
}
