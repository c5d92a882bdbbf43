// scenarios/audit/shutdown.ts: whatever a member has been through, it exits when it is told to.

import {after, condition, type Fiber, select} from '../../base/env/fiber.ts';
import {shutdownHangs} from '../../checkers/processes/hangs.ts';
import type {AuditorAfterRun} from './auditor-after-run.ts';

/** False: it still runs. */
export function* auditShutdown(auditor: AuditorAfterRun): Fiber<boolean> {
  const {env, port, members, waits} = auditor.site;
  // etcd gives the transfer of its leadership a request timeout, and then each of its servers.
  const patienceUs = 2 * waits.patienceUs;
  const member = members.named(auditor.stopped);
  member.hold();
  members.stop(member);
  yield* select(env, {ended: condition(members.ended, () => !member.isUp), late: after(env.clock, patienceUs)});
  if (!member.isUp) return true;
  const goroutines = port.machines?.machine(member.name).inspector.process?.goroutines();
  auditor.report(shutdownHangs(member.name, patienceUs, goroutines));
  return false;
}
