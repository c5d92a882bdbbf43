// checkers/cluster/snapshot-agreement.ts: members that have applied the same entries have the same state.
// - hash-equality: equal HashKV at equal revision and compact revision. etcd: corruption checks, tests/robustness HashKV.
// - membership-agreement, cluster-version-agreement, downgrade-agreement: after the same entries, the same list, version and job.

import type {MemberSnapshot} from '../../history/cluster-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {differenceOf} from './member-lists.ts';

/** One finding for each pair of members that differ. */
export function checkHashes(snapshots: readonly MemberSnapshot[]): Finding[] {
  const at = ({epoch = 0, hash}: MemberSnapshot) => hash && `${epoch}/${hash.revision}/${hash.compactRevision}`;
  return compareBy(snapshots, at, (a, b) => {
    if (a.hash === undefined || b.hash === undefined || a.hash.hash === b.hash.hash) return undefined;
    const {revision, compactRevision, hash} = a.hash;
    return finding('hashes-differ', {...pairOf(a, b), revision, compactRevision, own: b.hash.hash, other: hash});
  });
}

/** Members that have applied the same entries agree on everything that entries decide about the cluster. */
export function checkClusterAgreement(snapshots: readonly MemberSnapshot[]): Finding[] {
  const at = ({epoch = 0, appliedIndex, isCaughtUp}: MemberSnapshot) =>
    isCaughtUp ? `${epoch}/${appliedIndex}` : undefined;
  const listed = listedIds(snapshots);
  return [
    ...compareBy(snapshots, at, (a, b) => {
      const [one, other] = [a.members, b.members];
      if (one === undefined || other === undefined) return undefined;
      const difference = differenceOf(one, other, listed.get(a.epoch ?? 0));
      return difference && finding('member-lists-differ', {...pairOf(a, b), own: other, other: one, difference});
    }),
    ...compareBy(snapshots, at, (a, b) => {
      if (a.clusterVersion === undefined || b.clusterVersion === undefined || a.clusterVersion === b.clusterVersion)
        return undefined;
      return finding('cluster-versions-differ', {...pairOf(a, b), own: b.clusterVersion, other: a.clusterVersion});
    }),
    ...compareBy(snapshots, at, (a, b) => {
      // Up to 3.4 there are no downgrade jobs, and their entries are not understood.
      if (a.downgrade === undefined || b.downgrade === undefined) return undefined;
      const [own, other] = [b.downgrade, a.downgrade].map(({enabled, target}) => (enabled ? target : undefined));
      return own === other ? undefined : finding('downgrade-jobs-differ', {...pairOf(a, b), own, other});
    }),
  ];
}

/** By epoch: the ids that were in a member list. */
function listedIds(snapshots: readonly MemberSnapshot[]): ReadonlyMap<number, ReadonlySet<string>> {
  const listed = new Map<number, Set<string>>();
  for (const {epoch = 0, members} of snapshots) {
    const ids = listed.getOrInsertComputed(epoch, () => new Set<string>());
    for (const {id} of members?.members ?? []) ids.add(id);
  }
  return listed;
}

const pairOf = (first: MemberSnapshot, {member, release, appliedIndex, atUs}: MemberSnapshot) => ({
  member,
  release,
  index: appliedIndex,
  first,
  atUs,
});

/**
 * Compares every snapshot with the first one of the same place (undefined: it has none); once for each pair of members, since what
 * differs once differs ever after.
 */
function compareBy(
  snapshots: readonly MemberSnapshot[],
  placeOf: (snapshot: MemberSnapshot) => string | undefined,
  differenceBetween: (a: MemberSnapshot, b: MemberSnapshot) => Finding | undefined,
): Finding[] {
  const findings: Finding[] = [];
  const firsts = new Map<string, MemberSnapshot>();
  const reported = new Set<string>();
  for (const snapshot of snapshots) {
    const place = placeOf(snapshot);
    if (place === undefined) continue;
    const first = firsts.get(place);
    if (first === undefined) {
      firsts.set(place, snapshot);
      continue;
    }
    const pair = [first.member, snapshot.member].sort().join('/');
    if (reported.has(pair)) continue;
    const found = differenceBetween(first, snapshot);
    if (found === undefined) continue;
    reported.add(pair);
    findings.push(found);
  }
  return findings;
}
