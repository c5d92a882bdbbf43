// scenarios/audit/shutdown.ts: whatever a member has been through, it exits when it is told to.

import {after, condition, type Fiber, select} from '../../base/env/fiber.ts';
import {shutdownHangs} from '../../checkers/processes/hangs.ts';
import type {AuditorAfterRun} from './auditor-after-run.ts';
import {WrongResult} from './expect.ts';

/** `next` names what follows, for the finding about a member that exits then. Throws WrongResult. */
export function* shutDown(auditor: AuditorAfterRun, next = 'its shutdown'): Fiber<void> {
  const {env, port, members, waits} = auditor.site;
  // etcd gives the transfer of its leadership a request timeout, and then each of its servers.
  const patienceUs = 2 * waits.patienceUs;
  const member = members.named(auditor.stopped);
  auditor.end();
  member.hold();
  members.stop(member);
  yield* select(env, {ended: condition(members.ended, () => !member.isUp), late: after(env.clock, patienceUs)});
  if (!member.isUp) return auditor.begin(next);
  const goroutines = port.machines?.machine(member.name).inspector.process?.goroutines();
  throw new WrongResult('shutdown', () => shutdownHangs(member.name, patienceUs, goroutines));
}
