// cluster/processes/shutdown.ts: whatever a member has been through, it exits when it is told to.
import {after, condition, type Fiber, select} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Goroutine} from '../../sim/inspection.ts';
import {goroutinesText, stuckGoroutines} from '../evidence/go-stacks.ts';
import type {ProcessSite} from './site.ts';

/** etcd gives the transfer of its leadership and each of its servers a request timeout, which is 7 s by default. */
const PATIENCE_US = 60 * SECOND_US;

/** etcd: HandleInterrupts in pkg/osutil. */
const handlesSignal = ({createdBy}: Goroutine): boolean => createdBy.name.startsWith('osutil.');

export function* tryShutdown({env, port, members}: ProcessSite, name: string): Fiber<Finding[]> {
  const member = members.named(name);
  member.hold();
  members.stop(member);
  yield* select(env, {ended: condition(members.ended, () => !member.isUp), late: after(env.clock, PATIENCE_US)});
  if (!member.isUp) return [];
  const goroutines = port.machines?.machine(name).inspector.process?.goroutines();
  const stack = goroutinesText(stuckGoroutines(goroutines, handlesSignal));
  return [finding('shutdown-hangs', {member: name, seconds: PATIENCE_US / SECOND_US, stack})];
}
