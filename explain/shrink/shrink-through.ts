// explain/shrink/shrink-through.ts: removes the client or proxy of etcd from a plan, or else its flags.

import {withoutThrough} from '../../scenarios/plan/without-through.ts';
import type {BestPlan} from './best-plan.ts';
import type {Change} from './plan-changes.ts';

const withoutFlag =
  (name: string): Change =>
  (plan) => {
    if (plan.through === undefined) return undefined;
    const {program, flags: {[name]: _, ...flags} = {}} = plan.through;
    return {...plan, through: Object.keys(flags).length === 0 ? {program} : {program, flags}};
  };

/** A finding that names the program needs it; cause/whose-bug.ts has tried that one. */
export function cutThrough(search: BestPlan): void {
  const {plan, record} = search.best;
  if (plan.through !== undefined && record.findings[0]?.program === undefined) search.attempt(withoutThrough, 'much');
}

/** For the end of the search, when runs are short. */
export function shrinkThrough(search: BestPlan): void {
  cutThrough(search);
  for (const name of Object.keys(search.best.plan.through?.flags ?? {})) search.attempt(withoutFlag(name));
}
