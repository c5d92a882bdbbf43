// deployment/steps/start-order.ts: the first start of members on copies of the user's data directories.
import {SECOND_US} from '../../base/time-units.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import type {Member} from '../../library/run/member.ts';
import {StepFailed} from '../../library/run/step-failed.ts';

const START_US_MAX = 60 * SECOND_US;

/**
 * Copies that were made one after the other are no state that a cluster can have: the older ones lack entries that their members have
 * acknowledged. If these elected a leader, it would overwrite committed entries. So the first quorum needs the vote of the newest copy.
 */
export async function startNewestFirst(
  cluster: Cluster,
  data: readonly MemberData[],
  launch: (member: Member) => void,
): Promise<void> {
  const {members} = cluster;
  const lastIndexOf = (member: Member): number => data[members.indexOf(member)]?.lastIndex ?? 0;
  const newestFirst = members.toSorted((a, b) => lastIndexOf(b) - lastIndexOf(a));
  const quorum = Math.floor(members.length / 2) + 1;
  for (const group of [newestFirst.slice(0, quorum), newestFirst.slice(quorum)]) {
    for (const member of group) launch(member);
    await untilServed(cluster, group);
  }
}

/** A member that exits explains why the others have no quorum. */
export async function untilServed({time}: Cluster, members: readonly Member[]): Promise<void> {
  const exited = (): Member[] => members.filter(({state}) => state.kind === 'exited');
  await time.until(() => exited().length > 0 || members.every(({isServing}) => isServing), START_US_MAX);
  for (const member of exited()) await member.served('1s');
  const late = members.find(({isServing}) => !isServing);
  if (late !== undefined)
    throw new StepFailed({kind: 'member-did-not-serve', member: late.name, within: `${START_US_MAX / SECOND_US}s`});
}
