// deployment/examination/states/of-releases.ts: whether the releases of the members, the cluster version and the storage versions fit together.
import {minorsBetween} from '../../../server-core/release/released.ts';
import type {ClusterFacts} from '../../data/cluster-facts.ts';
import {decidedMinor, distinctReleases, type MemberRelease, minorIn, releasesText} from '../member-releases.ts';
import {type ClusterState, stateOf} from './state.ts';

const distance = (from: string, to: string): number => minorsBetween(`${minorIn(from)}.0`, `${minorIn(to)}.0`);

function halfWayState(from: string, to: string, hasJob: boolean, all: readonly MemberRelease[]): ClusterState {
  const members = all.map(({name, release}) => ({name, release}));
  const change = hasJob ? `A downgrade job to ${minorIn(to)}` : `A change from ${from} to ${to}`;
  return stateOf(
    'unusual',
    {kind: 'half-way', from, to, hasDowngradeJob: hasJob, members},
    `${change} is under way: ${releasesText(all)}`,
    `Finish it with \`etcdsim upgrade --to ${to} --steps\`, or undo it with \`etcdsim upgrade --to ${from} --steps\`, each with the inputs of this cluster`,
  );
}

/** A member runs with the cluster version of its own minor, or of the one before. */
const wrongReleaseStates = (members: readonly MemberRelease[], minor: string): ClusterState[] =>
  members.flatMap(({name: member, release}) => {
    if (release === undefined || [0, 1].includes(distance(minor, release))) return [];
    const what = `${member} has ${release}, which does not fit the cluster version ${minor}`;
    const advice = `Switch it back to a release of ${minor}. Then \`etcdsim upgrade\` can show the steps to ${release}`;
    return stateOf('unfit', {kind: 'wrong-release', member, release}, what, advice);
  });

export function releaseStates(facts: ClusterFacts, members: readonly MemberRelease[]): ClusterState[] {
  const releases = distinctReleases(members);
  const releaseOf = (minor: string): string => releases.findLast((one) => minorIn(one) === minor) ?? minor;
  if (facts.downgradeTarget !== undefined) {
    const target = minorIn(facts.downgradeTarget);
    const origin = target.replace(/\d+$/, (number) => `${Number(number) + 1}`);
    return [halfWayState(releaseOf(origin), releaseOf(target), true, members)];
  }
  const [oldest, newest] = [releases[0], releases.at(-1)];
  if (oldest === undefined || newest === undefined) return [];
  if (oldest === newest && !members.some(({hasRun}) => hasRun)) return [];
  const minor = decidedMinor(facts.clusterVersion) ?? minorIn(oldest);
  const wrong = wrongReleaseStates(members, minor);
  if (wrong.length > 0) return wrong;
  if (minor === minorIn(oldest)) return oldest === newest ? [] : [halfWayState(oldest, newest, false, members)];
  if (facts.members === undefined || !members.every(({hasRun}) => hasRun))
    return [halfWayState(minor, newest, false, members)];
  const what = `The cluster version is still ${minor}, although ${releasesText(members)}`;
  const advice = 'The leader raises it within seconds if it reaches every member. Wait for that, and ask again';
  return [stateOf('unfit', {kind: 'version-not-raised'}, what, advice)];
}

/** Without a downgrade job. A member of 3.6 or newer migrates its database to the cluster version; one of 3.5 has no storage version. */
export function storageStates(member: string, stored: string | undefined, clusterVersion = ''): ClusterState[] {
  const [minor, storage] = [decidedMinor(clusterVersion), minorIn(stored ?? '3.5')];
  if (minor === undefined || minor === storage) return [];
  const facts = {kind: 'storage-version', member} as const;
  const what = `${member} has the storage version ${storage}, but the cluster version is ${minor}`;
  if (distance('3.6', minor) >= 0)
    return [stateOf('unusual', facts, what, `Let it run on ${minor} until it has migrated its database`)];
  return stored === undefined ? [] : [stateOf('note', facts, what, 'A restore of a newer backup leaves that behind')];
}
