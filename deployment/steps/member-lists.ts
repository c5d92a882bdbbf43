// deployment/steps/member-lists.ts: `etcdctl member list` on each member: all must list the members as they are.
import type {Finding} from '../../history/findings/finding.ts';
import {finding} from '../../history/findings/finding.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Member} from '../../library/run/member.ts';
import type {MemberMessage} from '../../server-core/etcdserverpb/cluster-messages.ts';
import type {Clients} from './clients.ts';
import {UpgradeFailed} from './failure.ts';

/** A new member publishes its name within this time. */
const LISTED_WITHIN = '15s';

/** `isFinal`: all members have restarted since the last move, so nothing would bring back a missing client URL. */
export async function checkMemberLists(cluster: Cluster, clients: Clients, isFinal = false): Promise<void> {
  for (const member of cluster.members) {
    const check = async (): Promise<void> => {
      const listed = clients.isEarly ? await cluster.listedBy(member) : (await clients.of(member).memberList()).members;
      const wrong = wrongIn(listed, member.name, cluster.members);
      if (wrong !== undefined) throw new UpgradeFailed(wrong);
      if (isFinal && !clients.isEarly && listed.some(({clientUrls}) => clientUrls.length === 0))
        throw new UpgradeFailed(finding('member-listed-without-url', {member: member.name}));
    };
    await cluster.eventually(check, {within: LISTED_WITHIN});
  }
}

function wrongIn(
  listed: readonly Omit<MemberMessage, 'id'>[],
  member: string,
  members: readonly Member[],
): Finding | undefined {
  const unknown = members.find(({peerUrl}) => !listed.some(({peerUrls}) => peerUrls.includes(peerUrl)));
  if (unknown !== undefined) return finding('list-lacks-address', {member, other: unknown.name});
  if (listed.length !== members.length)
    return finding('list-has-other-size', {member, seen: listed.length, wanted: members.length});
  const learner = listed.find((one) => one.isLearner);
  if (learner !== undefined) return finding('voter-listed-as-learner', {member, other: learner.name});
  return listed.some(({name}) => name === '') ? finding('member-listed-without-name', {member}) : undefined;
}
