// cluster/probes/processes/shutdown.ts: whatever a member has been through, it exits when it is told to.

import {after, condition, type Fiber, select} from '../../../base/env/fiber.ts';
import {shutdownHangs} from '../../../checkers/processes/hangs.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {ProcessSite} from './site.ts';

export function* tryShutdown({env, port, members, waits}: ProcessSite, name: string): Fiber<Finding[]> {
  // etcd gives the transfer of its leadership a request timeout, and then each of its servers.
  const patienceUs = 2 * waits.patienceUs;
  const member = members.named(name);
  member.hold();
  members.stop(member);
  yield* select(env, {ended: condition(members.ended, () => !member.isUp), late: after(env.clock, patienceUs)});
  if (!member.isUp) return [];
  const goroutines = port.machines?.machine(name).inspector.process?.goroutines();
  return [shutdownHangs(name, patienceUs, goroutines)];
}
