// checkers/cluster/cluster-version.ts: the cluster version changes, and downgrade jobs begin and end, only as etcd's rules allow.
// etcd: server/etcdserver/version/monitor.go, downgrade.go, cluster_util.go decideClusterVersion. Under faults, any time
// can pass between the leader's decision and the application of the entry. So every release counts that a member has run since the last change of
// the version. Guarantee: no finding in a correct cluster, at the price of missing some wrong changes during rollbacks.
import type {ClusterEvent, ClusterLog, MemberSnapshot} from '../../history/cluster-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {ClusterLife, type MemberLife} from './cluster-life.ts';
import {MINOR_2_3, MINOR_3_0, MINOR_3_5, type Minor, minorOf} from './versions.ts';

/** The leader perhaps decided without a member that was added or removed this recently: two rounds of the version monitor. */
const LIST_LAG_US = 8_000_000;

/**
 * A leader without a version proposes 3.0. If it is paused then, the proposal arrives after the next leader has raised the version, and lowers it
 * for some seconds. etcdserver/server.go: monitorVersions.
 */
const FIRST_PROPOSAL_US = 60_000_000;

/** Every move of the version and of the job, and whether running members may be in the cluster they are in. */
export function checkClusterVersion({events, snapshots}: ClusterLog): Finding[] {
  const findings: Finding[] = [];
  const life = new ClusterLife();
  const targets = new Set<Minor>();
  let firstUs: number | undefined;
  for (const event of events) {
    const {atUs} = event;
    if (event.kind === 'cluster-version') {
      firstUs ??= atUs;
      const isLateFirst = minorOf(event.version) === MINOR_3_0 && atUs - firstUs < FIRST_PROPOSAL_US;
      const fault = isLateFirst ? undefined : moveFault(life, minorOf(event.version), atUs, targets);
      if (fault !== undefined) findings.push({...fault, atUs});
    }
    if (event.kind === 'downgrade') {
      const fault = jobFault(life, event);
      if (fault !== undefined) findings.push({...fault, atUs});
    }
    life.apply(event);
    if (event.kind === 'cluster-version') {
      targets.clear();
      if (life.job?.enabled === true) targets.add(life.job.target);
    }
    if (event.kind === 'downgrade' && event.enabled) targets.add(minorOf(event.target));
  }
  const reported = new Set<string>();
  for (const snapshot of snapshots) {
    const fault = ownFault(snapshot);
    if (fault === undefined || reported.has(snapshot.member)) continue;
    reported.add(snapshot.member);
    findings.push({...fault, atUs: snapshot.atUs});
  }
  return findings;
}

function moveFault(life: ClusterLife, to: Minor, atUs: number, targets: ReadonlySet<Minor>): Finding | undefined {
  const from = life.version;
  if (from === to || life.isReplayed) return undefined;
  if (from === undefined) {
    // MinClusterVersion, until all members have answered. Up to 3.0 that is the minor before that of the leader.
    const isMinimum = [...life.members.values()].some(
      ({minorMin = Infinity}) => minorMin <= MINOR_3_0 && to === before(minorMin),
    );
    if (to === MINOR_3_0 || isMinimum) return undefined;
    return riseFault(life, from, to, atUs);
  }
  if (to > from) {
    if (from !== MINOR_2_3 && Math.floor(to / 100) !== Math.floor(from / 100))
      return finding('version-of-other-major', {from, to});
    return riseFault(life, from, to, atUs);
  }
  if (to !== from - 1) return finding('version-fell-too-far', {from, to});
  if (targets.has(to)) return undefined;
  // 3.5, and 3.4 where it accepts the next version, follow an older member one minor down without any job (#11689).
  const members = [...life.members.values()];
  const isFollowed = members.some(({minorMin = Infinity, minorMax = 0, acceptsNext}) => {
    return acceptsNext || (minorMin <= MINOR_3_5 && minorMax >= MINOR_3_5);
  });
  const isOlder = members.some(({minorMin}) => minorMin === to);
  if (isFollowed && isOlder) return undefined;
  return finding('version-fell-without-downgrade', {from, to, isRun: isOlder});
}

const before = (minor: Minor): Minor => (minor === MINOR_3_0 ? MINOR_2_3 : minor - 1);

/** It rises to the lowest server minor of all that are listed, and so never above it, and never while one of them is unknown. */
function riseFault(life: ClusterLife, from: Minor | undefined, to: Minor, atUs: number): Finding | undefined {
  // The list of the first leader has all initial members when it decides.
  const isChange = (us: number) => from !== undefined || us > life.firstLeaderUs;
  const isRecent = (us: number) => us >= 0 && isChange(us) && atUs - us < LIST_LAG_US;
  let lowest: Minor | undefined;
  let isUnknown = false;
  for (const member of life.members.values()) {
    const {isListed, listedUs, removedUs, minorMin, minorMax} = member;
    if (!isListed && !isRecent(removedUs)) continue;
    if (minorMin === undefined) isUnknown = true;
    else if (lowest === undefined || minorMin < lowest) lowest = minorMin;
    if (!isListed || isRecent(listedUs)) continue;
    if (minorMax === undefined) return finding('version-rose-before-start', {from, to, member: member.name});
    if (minorMax < to) return finding('version-above-member', {from, to, ...serverOf(member)});
  }
  if (isUnknown || lowest === undefined || to >= lowest) return undefined;
  return finding('version-below-members', {from, to, lowest});
}

const serverOf = ({name, release}: MemberLife) => ({member: name, release});

function jobFault(life: ClusterLife, event: Extract<ClusterEvent, {kind: 'downgrade'}>): Finding | undefined {
  const {version, job} = life;
  if (event.enabled) {
    const target = minorOf(event.target);
    if (version === undefined) return finding('downgrade-before-version', {target});
    if (job?.enabled === true && job.target !== target)
      return finding('downgrade-during-another', {target, other: job.target});
    return target === version - 1 ? undefined : finding('downgrade-to-wrong-target', {target, version});
  }
  if (event.by !== 'leader' || job?.enabled !== true) return undefined;
  // 3.6: all servers run the target. 3.5: all members' cluster version is the target (etcd-io/etcd#14270).
  const listed = life.listed();
  if (listed.every(({minorMin = Infinity, minorMax = 0}) => minorMin <= job.target && minorMax >= job.target))
    return undefined;
  const isEndedBy35 = listed.some(
    ({minorMin = Infinity, minorMax = 0}) => minorMin <= MINOR_3_5 && minorMax >= MINOR_3_5,
  );
  if (isEndedBy35 && version === job.target) return undefined;
  const newer = listed.filter(({minorMin = Infinity}) => minorMin > job.target).map(serverOf);
  return finding('downgrade-ended-early', {target: job.target, newer});
}

/** A member does not run in a cluster above its own minor (mustDetectDowngrade). */
function ownFault({member, release, clusterVersion, downgrade}: MemberSnapshot): Finding | undefined {
  if (clusterVersion === undefined || clusterVersion === null) return undefined;
  const [own, cluster] = [minorOf(release), minorOf(clusterVersion)];
  if (cluster <= own) return undefined;
  // 3.5 accepts a job that leads to it; 3.4 the next version where its flag says so.
  if (downgrade?.enabled === true && minorOf(downgrade.target) === own) return undefined;
  if (own === MINOR_3_5 - 1 && cluster === MINOR_3_5) return undefined;
  return finding('member-below-version', {member, release, version: clusterVersion});
}
