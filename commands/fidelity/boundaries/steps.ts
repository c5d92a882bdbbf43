// commands/fidelity/boundaries/steps.ts: steps that several probes share.

import type {Member} from '../../../library/run/member.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import type {ProbeContext} from './probe.ts';

/** For exit messages of 3.4: real members run with `--logger=zap` if a case does not set the flag. */
export const DEFAULT_LOGGER = {'3.4:logger': 'capnslog'};

/** The cluster version that this member reports. */
export async function clusterVersionOf(member: Member): Promise<string> {
  const {body} = await member.http('/version');
  return (JSON.parse(body) as {etcdcluster?: string}).etcdcluster ?? '';
}

/** A member of another cluster that has run these releases, one after the other. The last one is the release of the probe if not given. */
export async function upgraded({cluster}: ProbeContext, ...releases: readonly string[]): Promise<Member> {
  const [first, ...later] = releases;
  const member = cluster.member('other');
  const options = {initialCluster: [member], initialClusterState: 'new'} as const;
  await member.start(first === undefined ? options : {...options, release: first});
  for (const release of later) {
    // Each release must have written what the next one reads.
    await cluster.eventually(async () => (await clusterVersionOf(member)).startsWith(minorOf(member.release)));
    await member.restart({release});
  }
  return member;
}

/** The member list as this member has it. */
export async function listed(member: Member): Promise<string[]> {
  const {members} = await member.client.memberList();
  return members.map(({name, isLearner}) => `${name}${isLearner ? ' learner' : ''}`).sort();
}

/** The release that the probe runs. */
export const releaseOfProbe = ({cluster}: ProbeContext): string => cluster.members[0].release;
