// scenarios/plan/without-through.ts: the same plan with callers who reach the members directly.
import {type Fault, isClientFault} from '../../cluster/control/faults/fault-schema.ts';
import {CLIENT_PACKAGES, type ClientPackage} from '../../history/through.ts';
import type {Plan} from './plan.ts';

const isAimedAtProgram = (fault: Fault): boolean =>
  isClientFault(fault) || fault.target.who === 'replica' || fault.target.who === 'lock-holder';

/** The faults that are aimed at the intermediary go with it. */
export function withoutThrough(whole: Plan): Plan {
  const {through, ...plan} = whole;
  return through === undefined ? whole : {...plan, faults: plan.faults.filter((one) => !isAimedAtProgram(one))};
}

export const clientPackageOf = ({through}: Plan): ClientPackage | undefined =>
  CLIENT_PACKAGES.find((name) => name === through?.flags?.['package']);

/** The same plan through the plain Go client. */
export function withoutClientPackage(plan: Plan): Plan {
  if (plan.through === undefined) return plan;
  const {package: _, ...flags} = plan.through.flags ?? {};
  return {...plan, through: {...plan.through, flags}};
}
