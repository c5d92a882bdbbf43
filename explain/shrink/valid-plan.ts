// explain/shrink/valid-plan.ts: can a plan still run after an experiment has changed it?

import {InputError} from '../../base/input-error.ts';
import type {Plan} from '../../scenarios/plan.ts';
import {parseRecordedPlan} from '../../scenarios/plan.ts';

/** Undefined: its parts do not go together, for example because it has lost a step that others need. */
export function validPlan(plan: Plan): Plan | undefined {
  try {
    return parseRecordedPlan(plan, 'a changed plan');
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
