// scenarios/search/space/examination.ts: writes into a complete plan what the examination of its processes tests.
import type {Random} from '../../../base/random.ts';
import {isWrite} from '../../../cluster/clients/requests/request-contents.ts';
import {apiCallsOf, type RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import {drawChoices, drawMeasuredGroup} from '../../../cluster/probes/processes/choices.ts';
import {joiningNames} from '../../../cluster/setup/steps/steps.ts';
import {initialNames, type Plan} from '../../plan/plan-schema.ts';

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

export function withExamination(plan: Plan, random: Random): Plan {
  if (plan.checksProcesses !== true) return plan;
  const names = initialNames(plan);
  const examination = drawChoices([...names, ...joiningNames(plan.steps, names)], random);
  return {...plan, examination, ...(plan.requests && {requests: withMeasuredGroup(plan, random.stream('memory'))})};
}
