// history/availability.ts: how much clients and members noticed of faults. No rule of etcd limits these numbers, so they are no findings.
import {type LoggedCall, operationCounts} from './call-log.ts';
import type {Operation} from './operation.ts';
import type {TimelineEvent} from './timeline.ts';

export interface Availability {
  /** Elections won after the first one, also by the same member. etcd counts them in etcd_server_leader_changes_seen_total. */
  readonly leaderChangeCount: number;
  /**
   * Time in which no running member was leader, after the first election; the whole run if there was none. An isolated leader is one until it
   * steps down, so a partition can last longer for clients.
   */
  readonly leaderlessUs: number;
  /** Requests for keys, of both APIs, that returned an error and had no effect. */
  readonly rejectedCount: number;
}

interface ObservedRun {
  readonly timeline: readonly TimelineEvent[];
  readonly operations: readonly Operation[];
  readonly calls?: readonly LoggedCall[] | undefined;
  readonly endUs: number;
}

export function availabilityOf({timeline, operations, calls, endUs}: ObservedRun): Availability {
  // After a partition an old leader can still be one when the next one is elected.
  const leaders = new Set<string>();
  let electionCount = 0;
  let leaderlessUs = 0;
  let sinceUs = 0;
  // Up to etcdsim 0.3.0, the role of a real member has the time of the request for its status, and so can be out of order.
  const changes = timeline.filter((event) => event.kind === 'role' || event.kind === 'stop');
  for (const event of changes.sort((a, b) => a.atUs - b.atUs)) {
    // A cluster without faults also waits for its first leader.
    if (leaders.size === 0 && electionCount > 0) leaderlessUs += event.atUs - sinceUs;
    sinceUs = event.atUs;
    if (event.kind === 'role' && event.role === 'leader') {
      electionCount++;
      leaders.add(event.member);
    } else leaders.delete(event.member);
  }
  if (leaders.size === 0) leaderlessUs += electionCount > 0 ? endUs - sinceUs : endUs;
  const {operationCount, operationOkCount, operationUnknownCount} = operationCounts(operations, calls);
  return {
    leaderChangeCount: Math.max(0, electionCount - 1),
    leaderlessUs,
    rejectedCount: operationCount - operationOkCount - operationUnknownCount,
  };
}
