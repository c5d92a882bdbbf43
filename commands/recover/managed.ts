// commands/recover/managed.ts: the recoveries that the manager or the vendor of the members cannot follow.
import {isIntact} from '../../deployment/examination/stored/acknowledged.ts';
import type {Machine} from '../../deployment/examination/stored/members.ts';
import type {Outage} from './outage.ts';
import {forcedIn, type RecoveryStep, sourceIn, stopsAll} from './steps.ts';

/** A StatefulSet starts all its pods at once, and cannot keep one of them stopped. */
function misfitOfStatefulSet({machines, starts, log, old}: Outage, steps: readonly RecoveryStep[]): string | undefined {
  const joining = machines.filter(({name}) => steps.some((step) => step.kind === 'join' && step.member === name));
  const starting = joining.find(({input, foreign}) => {
    const own = input ?? foreign;
    const start = own && starts.get(own);
    return stopsAll(steps) || (start !== undefined && start.exit === undefined);
  });
  if (starting !== undefined) return `a StatefulSet would also start ${starting.name}, before it has joined again`;
  const [, ...later] = steps.flatMap((step) => (step.kind === 'start' ? [step.members] : []));
  // Whole logs elect a leader that has every acknowledged write, in whatever order they start.
  const needsOrder = ({name, input}: Machine): boolean =>
    later.flat().includes(name) && input !== undefined && (!isIntact(input.log, log) || old.has(input));
  const early = stopsAll(steps) ? machines.find(needsOrder) : undefined;
  return early && `a StatefulSet cannot start ${early.name} after the others`;
}

/** Undefined: the manager can follow these steps. */
export function misfitOf(outage: Outage, steps: readonly RecoveryStep[]): string | undefined {
  const {vendor, site} = outage;
  if (vendor === undefined)
    return site.manager.kind === 'stateful-set' ? misfitOfStatefulSet(outage, steps) : undefined;
  const repairs = steps.some(({kind}) => kind === 'repair') || forcedIn(steps)?.repair !== undefined;
  if (repairs) return `${vendor} has no procedure that replays a WAL on another database`;
  const lacksChecksum = steps.map(sourceIn).some((source) => source?.kind === 'file' && source.skipsHashCheck);
  return lacksChecksum ? `${vendor} restores only a snapshot, and no copy of a member's database` : undefined;
}
