// checkers/cluster/version-progress.ts: in a calm cluster whose listed members are all up, versions and downgrade jobs come to their ends.
// - version-progress: the cluster version is the lowest server minor two intervals after the last change;
// - storage-progress: the stores of 3.6 and later follow it, two intervals later still;
// - downgrade-progress: a job whose target all members run is over two checks later.
// etcd: monitorVersions, monitorStorageVersion, monitorDowngrade. Nothing is demanded of a run that does not stay calm for that long.
import type {ClusterEvent, ClusterLog, MemberSnapshot} from '../../history/cluster-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {ClusterLife} from './cluster-life.ts';
import {isMinorVersion, MINOR_2_1, MINOR_3_5, MINOR_3_6, type Minor, minorOf} from './versions.ts';

export interface VersionIntervals {
  /** etcd: monitorVersionInterval. */
  readonly versionIntervalUs: number;
  /** --downgrade-check-time; 0: jobs do not end by themselves. */
  readonly downgradeCheckUs: number;
}

export const VERSION_INTERVALS: VersionIntervals = {versionIntervalUs: 4_000_000, downgradeCheckUs: 5_000_000};

/** Judges the end of a run. */
export function checkVersionProgress(log: ClusterLog, intervals: VersionIntervals = VERSION_INTERVALS): Finding[] {
  const {events, calmFromUs, endUs, snapshots} = log;
  if (calmFromUs === undefined) return [];
  const life = new ClusterLife();
  let calmUs = calmFromUs;
  let versionUs = 0;
  for (const event of events) {
    life.apply(event);
    if (isDisturbance(event)) calmUs = Math.max(calmUs, event.atUs);
    if (event.kind === 'cluster-version') versionUs = event.atUs;
  }
  const listed = life.listed();
  const leader = life.leader === undefined ? undefined : life.members.get(life.leader);
  if (listed.length === 0 || leader?.release === undefined || listed.some(({isUp}) => !isUp)) return [];
  const findings: Finding[] = [];
  const calm = {calmUs: endUs - calmUs, atUs: endUs};
  if (endUs - calmUs >= 2 * intervals.versionIntervalUs) {
    const wanted = wantedVersion(life, minorOf(leader.release));
    if (wanted !== life.version && wanted !== undefined) {
      findings.push(finding('version-stuck', {...calm, version: life.version, wanted}));
    }
  }
  const {job, version} = life;
  const isJobDone =
    job?.enabled === true &&
    version === job.target &&
    listed.every(({release}) => minorOf(release ?? '0.0') === job.target);
  if (isJobDone && intervals.downgradeCheckUs > 0 && endUs - calmUs >= 2 * intervals.downgradeCheckUs) {
    findings.push(finding('downgrade-stuck', {...calm, target: job.target}));
  }
  const storedUs = Math.max(calmUs, versionUs) + 2 * intervals.versionIntervalUs;
  const reported = new Set<string>();
  for (const snapshot of snapshots) {
    if (snapshot.atUs < storedUs || version === undefined || reported.has(snapshot.member)) continue;
    const storageVersion = wrongStorageVersion(snapshot, version);
    if (storageVersion === undefined) continue;
    const {member, release, atUs} = snapshot;
    reported.add(member);
    findings.push(finding('storage-version-stuck', {...calm, member, release, storageVersion, version, atUs}));
  }
  return findings;
}

const isDisturbance = ({kind}: ClusterEvent): boolean => kind !== 'cluster-version';

/** Where the leader's rule leads; undefined: nowhere that could be demanded. */
function wantedVersion(life: ClusterLife, leader: Minor): Minor | undefined {
  const lowest = life.lowest();
  const {version, job} = life;
  // The cluster version came with 2.1: an older leader decides none.
  if (leader < MINOR_2_1) return undefined;
  if (lowest === undefined || version === undefined) return lowest;
  if (leader >= MINOR_3_6 && job?.enabled === true) {
    const isAllowed = job.target === version - 1 && job.target === lowest - 1;
    return isAllowed ? job.target : undefined;
  }
  if (lowest > version) return lowest;
  return leader === MINOR_3_5 && lowest === version - 1 ? lowest : undefined;
}

function wrongStorageVersion({release, storage}: MemberSnapshot, version: Minor): string | undefined {
  // Below 3.5 there are no steps; a store without a term has no version that could be moved.
  if (storage === undefined || version < MINOR_3_5 || minorOf(release) < MINOR_3_6 || storage.term === 0)
    return undefined;
  const {storageVersion = '3.5.0'} = storage;
  if (isMinorVersion(storageVersion) && minorOf(storageVersion) === version) return undefined;
  return storageVersion;
}
