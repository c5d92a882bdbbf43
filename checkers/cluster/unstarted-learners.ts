// checkers/cluster/unstarted-learners.ts: a learner becomes a voter only by a promotion, for which it must have caught up with the leader.
// So no response lists one that has never run as a voter. etcd documentation: "Learner"; etcd: isLearnerReady.
import {z} from 'zod';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {RunEvidence} from '../run-evidence.ts';

const listed = z.object({id: z.string(), name: z.string(), isLearner: z.boolean()});
const response = z.object({member: listed.optional(), members: z.array(listed)});

/** At most one finding. */
export function checkUnstartedLearners({
  calls = [],
  timeline = [],
}: Pick<RunEvidence, 'calls' | 'timeline'>): Finding[] {
  /** By the id of each learner. */
  const addedUs = new Map<string, number>();
  for (const {method, outcome, callUs, returnUs} of calls) {
    const isRelevant = addedUs.size === 0 ? method === 'Cluster/MemberAdd' : method.startsWith('Cluster/');
    if (!isRelevant || outcome.kind !== 'ok' || returnUs === undefined) continue;
    const {member: added, members = []} = response.safeParse(outcome.response).data ?? {};
    if (added?.isLearner === true) addedUs.set(added.id, callUs);
    for (const {id, name, isLearner} of members) {
      const sinceUs = addedUs.get(id);
      if (sinceUs === undefined || isLearner || name !== '') continue;
      // A learner can catch up before it has published its name.
      const running = runningIn(timeline, sinceUs, returnUs);
      if (running.length > 0 && running.every((one) => members.some((member) => member.name === one)))
        return [finding('unstarted-learner-is-voter', {method, id, member: outcome.member, atUs: returnUs})];
    }
  }
  return [];
}

/** The members that ran at some moment of this time. */
function runningIn(timeline: readonly TimelineEvent[], fromUs: number, untilUs: number): string[] {
  const running = new Set<string>();
  for (const event of timeline) {
    if (event.kind === 'start' && event.atUs <= untilUs) running.add(event.member);
    if (event.kind === 'stop' && event.atUs < fromUs) running.delete(event.member);
  }
  return [...running];
}
