// scenarios/audit/lone-member.ts: a member whose peers are all down, in the audit of members. It must say that it has no leader, which load balancers
// and clients that require one rely on. And SIGTERM must end it, also while it waits for its cluster after a start. Raft thesis 6.2.

import type {Fiber} from '../../base/env/fiber.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import {requestTimeoutUsOf} from '../../cluster/setup/steps/audit-settings.ts';
import type {StatusResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {Auditor} from './auditor.ts';
import {expectEqual} from './expect.ts';

/** Sends requests to one member after it has noticed that all others are down. A single member has no such state. */
export function* withoutQuorum(
  auditor: Auditor,
  requests: (member: string) => Fiber<void>,
  member = auditor.random.pick(auditor.cluster.running()),
): Fiber<void> {
  const {running, settings} = auditor.cluster;
  const others = running().filter((name) => name !== member);
  if (others.length === 0) return;
  yield* auditor.without(others, function* () {
    // A follower campaigns within two election timeouts, and a leader notices within two that it has no quorum.
    yield* auditor.sleep(3 * settings.electionUs + settings.delayUsMax);
    yield* requests(member);
  });
}

/** Throws WrongResult. */
export function auditLoneMember(auditor: Auditor): Fiber<void> {
  const {settings} = auditor.cluster;
  return withoutQuorum(auditor, function* (member) {
    const {leader} = yield* auditor.ask<StatusResponse>('Maintenance/Status', {}, {member});
    expectEqual('leader-without-quorum', `the leader of ${member}, whose peers are down`, leader, NO_MEMBER);
    auditor.close();
    yield* restart(auditor, member, 'has no leader');
    yield* auditor.sleep(settings.electionUs + settings.delayUsMax);
    yield* restart(auditor, member, 'waits for its cluster');
  });
}

/** A member that stops waits at most for its open calls. etcd: stopServers. */
function restart(auditor: Auditor, member: string, state: string): Fiber<void> {
  const {settings} = auditor.cluster;
  const what = `the exit after SIGTERM of ${member}, which ${state},`;
  const limitUs = requestTimeoutUsOf(settings) + settings.delayUsMax;
  return auditor.executeWithin('stop-without-quorum', what, {kind: 'restart', member}, limitUs);
}
