// scenarios/plan/valid-plan.ts: can a plan still run after a search or an experiment has changed it?

import {InputError} from '../../base/input-error.ts';
import type {Plan} from './plan.ts';
import {parseRecordedPlan} from './plan.ts';

/**
 * Undefined: its parts do not go together, for example because it has lost a step that others need.
 * With `parsePlan` as `parse`, it must also keep the limits of a new plan.
 */
export function validPlan(plan: Plan, parse = parseRecordedPlan): Plan | undefined {
  try {
    return parse(plan, 'a changed plan');
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
