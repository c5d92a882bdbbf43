// scenarios/search/space/examination.ts: writes into a complete plan what the examination of its processes tests.
import type {Random} from '../../../base/random.ts';
import {drawChoices, drawMemoryChoice} from '../../../cluster/processes/choices.ts';
import {joiningNames} from '../../../cluster/steps/steps.ts';
import {initialNames, type Plan} from '../../plan/plan-schema.ts';

export function withExamination(plan: Plan, random: Random): Plan {
  if (plan.checksProcesses !== true) return plan;
  const {requests = [], through, steps} = plan;
  const names = initialNames(plan);
  const examination = drawChoices([...names, ...joiningNames(steps, names)], random);
  const memory = drawMemoryChoice(requests, names.length + Number(through !== undefined), random);
  if (memory === undefined) return {...plan, examination};
  const marked = requests.map((group) => (group === memory.group ? {...group, measuresMemory: memory.how} : group));
  return {...plan, examination, requests: marked};
}
