// checkers/revision-reuse.ts: a revision that clients have seen, and that means something else in the next generation of the cluster.
// It is a finding if the data with which that one began had to contain the revision, or if an operator restored a snapshot after later writes
// without a --bump-revision that covers them (#16028, Kubernetes #107457). Other revisions are lost by design: a member may lag when it
// gives a snapshot, and --force-new-cluster keeps only the entries that its member has stored as committed (etcd: bootstrapWALFromSnapshot).

import {type Finding, finding} from '../history/findings/finding.ts';
import {notesAbout} from '../history/notes.ts';
import {type Operation, revisionOf} from '../history/operation.ts';
import {familyOf, type TimelineEvent} from '../history/timeline.ts';
import {beginningOf} from './generations.ts';
import {isEffective} from './models/etcd-kv.ts';
import type {RunEvidence} from './run-evidence.ts';

/** `generations`: the evidence of each, in order. At most one finding for each generation. */
export function checkRevisionReuse(generations: readonly RunEvidence[], run: RunEvidence): Finding[] {
  const findings: Finding[] = [];
  /** Operations whose revisions still have their meaning. */
  let seen: readonly Operation[] = [];
  for (const [i, {operations, initial}] of generations.entries()) {
    const keptTo = i === 0 ? 0 : keptRevision(run, i);
    const newest = seen.reduce<Operation | undefined>((a, b) => (revisionOf(b) > revisionOf(a) ? b : a), undefined);
    const [first] = operations
      .filter((write) => i > 0 && isWrite(write) && revisionOf(write) > (initial?.revision ?? 1))
      .sort((a, b) => revisionOf(a) - revisionOf(b));
    if (first !== undefined && newest !== undefined && revisionOf(first) <= Math.min(revisionOf(newest), keptTo)) {
      const revision = revisionOf(first);
      const before = seen.find((one) => revisionOf(one) === revision) ?? newest;
      const evidence = {atUs: first.returnUs, operations: [first.id, before.id]};
      findings.push(finding('revision-reused', {revision, operation: first, other: before, ...evidence}));
    }
    seen = [...seen.filter((one) => revisionOf(one) <= keptTo), ...operations];
  }
  return findings;
}

const isWrite = ({outcome}: Operation): boolean => outcome.kind === 'ok' && isEffective(outcome.response);

/** The revision up to which that generation must not use one again. Infinite: all that clients have seen. */
function keptRevision(run: RunEvidence, generation: number): number {
  const {operations, timeline = []} = run;
  const begin = beginningOf(run, generation);
  if (begin === undefined) return 0;
  const {kind} = begin.about.step;
  if (kind === 'force-new-cluster') return keptOnDisk(run, begin.member, begin.atUs);
  // Backups of the v2 API, migrations and cases that destroy data promise nothing about revisions.
  if (kind !== 'snapshot-restore' && kind !== 'restore') return 0;
  const saves = notesAbout(timeline, 'step').filter(
    ({about, atUs}) => about.step.kind === 'snapshot-save' && atUs <= begin.atUs,
  );
  // A plan restores its last snapshot, and a case any of them.
  const save = kind === 'snapshot-restore' ? saves.at(-1) : saves[0];
  if (save === undefined) return Number.POSITIVE_INFINITY;
  const isOld = operations.some((one) => one.callUs >= save.atUs && one.callUs <= begin.atUs && isWrite(one));
  return isOld ? Number.POSITIVE_INFINITY : shownRevision(run, lastLife(timeline, save.member, save.atUs));
}

/** A member from a start to its end, or to the time of interest. */
interface Life {
  readonly member: string;
  readonly fromUs: number;
  readonly untilUs: number;
  /** It has shut down, which commits its database. */
  readonly isClosed: boolean;
}

function lastLife(timeline: readonly TimelineEvent[], member: string, untilUs: number): Life {
  const own = timeline.filter((event) => 'member' in event && event.member === member && event.atUs <= untilUs);
  const fromUs = own.findLast(({kind}) => kind === 'start')?.atUs ?? 0;
  const isClosed = own.some((event) => event.kind === 'stop' && event.how === 'stop' && event.atUs > fromUs);
  return {member, fromUs, untilUs, isClosed};
}

/** What the files of a member that is down certainly hold as committed. */
function keptOnDisk(run: RunEvidence, member: string, untilUs: number): number {
  const {timeline = []} = run;
  if (timeline.some((event) => event.atUs <= untilUs && damagesDiskOf(member, event))) return 0;
  const life = lastLife(timeline, member, untilUs);
  if (life.isClosed) return shownRevision(run, life);
  // A commit index reaches the disk with the next entry, and a member can answer for an entry while it still stores it (etcd: raftNode.start).
  // So a crash can take the last two of the writes that it answered one after the other.
  const writes = answeredIn(run, life).filter(isWrite);
  const before = (later: Operation | undefined) =>
    later && writes.findLast(({returnUs = untilUs}) => returnUs < later.callUs);
  return revisionOf(before(before(writes.at(-1))));
}

function damagesDiskOf(member: string, event: TimelineEvent): boolean {
  if (event.kind !== 'fault' || !event.members.includes(member)) return false;
  return familyOf(event.fault) === 'disk' && event.fault !== 'slow-disk' && event.fault !== 'stall-disk';
}

const answeredIn = ({operations}: RunEvidence, {member, fromUs, untilUs}: Life): Operation[] =>
  operations.filter(({outcome, callUs, returnUs = untilUs}) => {
    return outcome.kind === 'ok' && outcome.response.member === member && callUs >= fromUs && returnUs <= untilUs;
  });

/** The highest revision that the member has shown, to clients or to the run. */
function shownRevision(run: RunEvidence, life: Life): number {
  const looks = (run.cluster?.snapshots ?? []).filter(
    ({member, atUs}) => member === life.member && atUs >= life.fromUs && atUs <= life.untilUs,
  );
  const revisions = [...answeredIn(run, life).map(revisionOf), ...looks.map(({hash}) => hash?.revision ?? 0)];
  return revisions.reduce((a, b) => Math.max(a, b), 0);
}
