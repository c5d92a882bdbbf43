// scenarios/audit/background-tasks.ts: what a member must do by itself within a time. No response is wrong if such a task
// never runs, so each gets some work in the healthy cluster, and is then awaited.

import {type Fiber, until} from '../../base/env/fiber.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {LogRecord} from '../../cluster/evidence/wal-tail.ts';
import {NAMES} from '../../history/etcd-symbols.ts';
import {finding} from '../../history/findings/finding.ts';
import type {LeaseGrantResponse, LeaseLeasesResponse} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {PutResponse, RangeResponse} from '../../server-core/etcdserverpb/types.ts';
import {decodeEntryRequest} from '../../server-core/etcdserverpb/v2-request.ts';
import {type WatchResponse, watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MAINTENANCE_CHANGES} from '../../server-core/release/ledger/maintenance.ts';
import {ERR_COMPACTED} from '../../server-core/rpctypes/errors.ts';
import {unfinishedAmong} from './at-once.ts';
import type {Auditor} from './auditor.ts';
import {AuditorAfterRun} from './auditor-after-run.ts';
import {OK} from './expect.ts';
import {snapshotsIn, wholeWal} from './member-wal.ts';
import type {Opened} from './streamed-call.ts';

/** Heartbeats make waiting expensive, so a task with a longer period is left out. */
export const PERIOD_US_MAX = 2 * SECOND_US;
const LOOKS_PER_PERIOD = 4;
/** The leader revokes expired leases at a limited rate, which a run can lower. etcd: leaseRevokeRate. */
const LEASES_MAX = 12;
const LONG_TTL = 600;
const NANOSECONDS_PER_US = 1_000;

/** The work was done after `tookUs` at the latest. */
interface Early {
  readonly tookUs: number;
  readonly dueUs: number;
}

/** Ends when the work is done, or cannot be given. */
type Task = (auditor: Auditor, member: string) => Fiber<Early | undefined>;

/** `sinceUs`: before the call that has given the work. No clock drifts after the faults, so no margin is needed. */
function* awaitWork(
  auditor: Auditor,
  sinceUs: number,
  dueUs: number,
  isDone: () => Fiber<boolean>,
): Fiber<Early | undefined> {
  do yield* auditor.sleep(dueUs / LOOKS_PER_PERIOD);
  while (!(yield* isDone()));
  const tookUs = auditor.nowUs - sinceUs;
  return tookUs < dueUs ? {tookUs, dueUs} : undefined;
}

const leaseExpires: Task = function* (auditor, member) {
  const key = 'etcdsim/expiry';
  const {leases} = yield* auditor.ask<LeaseLeasesResponse>('Lease/LeaseLeases', {}, {member});
  if (leases.length > LEASES_MAX) return undefined;
  const sinceUs = auditor.nowUs;
  const {id, ttl} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: 1}, {member});
  if (ttl * SECOND_US > PERIOD_US_MAX) {
    yield* auditor.ask('Lease/LeaseRevoke', {id}, {member});
    return undefined;
  }
  yield* auditor.ask('KV/Put', {key, lease: id}, {member});
  return yield* awaitWork(auditor, sinceUs, ttl * SECOND_US, function* () {
    return (yield* auditor.ask<RangeResponse>('KV/Range', {key}, {member})).count === 0;
  });
};

const historyIsCompacted: Task = function* (auditor, member) {
  const key = 'etcdsim/compaction';
  const {autoCompaction} = auditor.flagsOf(member);
  if (autoCompaction?.mode !== 'periodic' || autoCompaction.retention > PERIOD_US_MAX) return undefined;
  // A compaction keeps its own revision, so the first put is lost only with a revision that is as new as the second.
  const sinceUs = auditor.nowUs;
  const {header} = yield* auditor.ask<PutResponse>('KV/Put', {key}, {member});
  yield* auditor.ask('KV/Put', {key}, {member});
  return yield* awaitWork(auditor, sinceUs, autoCompaction.retention, function* () {
    const read = {key, revision: header?.revision ?? 0};
    return (yield* auditor.call('KV/Range', read, [OK, ERR_COMPACTED.message], {member})) === undefined;
  });
};

const progressIsNotified: Task = function* (auditor, member) {
  const {watchProgressNotifyUs = 0} = auditor.flagsOf(member);
  if (watchProgressNotifyUs === 0 || watchProgressNotifyUs > PERIOD_US_MAX) return undefined;
  const create = watchCreateRequest.make({key: 'etcdsim/progress', progressNotify: true});
  const {first, stream} = yield* auditor.ask<Opened<WatchResponse>>('Watch/Watch', {create}, {member});
  if (!first.canceled) yield* until(stream.receive);
  stream.cancel();
  return undefined;
};

/** Only the WAL shows it, which an audit among the steps of a plan cannot read. */
const snapshotIsTaken: Task = function* (auditor, member) {
  const {snapshotCount = 0} = auditor.flagsOf(member);
  if (!(auditor instanceof AuditorAfterRun) || snapshotCount === 0) return undefined;
  const wal = yield* wholeWal(auditor, member);
  if (wal === undefined || wal.index <= snapshotCount) return undefined;
  const isRecent = (index: number): boolean => index >= wal.index - snapshotCount;
  for (let {records} = wal; !snapshotsIn(records).some(isRecent); records = wal.tail.readAll())
    yield* auditor.sleep(SECOND_US);
  return undefined;
};

function hasCheckpoint(record: LogRecord): boolean {
  const data = record.kind === 'entry' && record.entry.type === 'EntryNormal' ? record.entry.data : undefined;
  const logged = data === undefined || data.length === 0 ? undefined : decodeEntryRequest(data, {takesV2: true});
  return logged?.kind === 'v3' && logged.request.body.kind === 'lease-checkpoint';
}

/** Without checkpoints, each new leader would begin the time of a long lease again. This one needs the WAL, too. */
const leaseIsCheckpointed: Task = function* (auditor, member) {
  if (!(auditor instanceof AuditorAfterRun) || auditor.flagsOf(member).leaseCheckpoint !== true) return undefined;
  const intervalUs =
    (auditor.site.goVariables?.[NAMES.checkpointInterval] ?? Number.POSITIVE_INFINITY) / NANOSECONDS_PER_US;
  const wal = intervalUs > PERIOD_US_MAX ? undefined : yield* wholeWal(auditor, member);
  if (wal === undefined) return undefined;
  const {id} = yield* auditor.ask<LeaseGrantResponse>('Lease/LeaseGrant', {ttl: LONG_TTL}, {member});
  do yield* auditor.sleep(intervalUs / LOOKS_PER_PERIOD);
  while (!wal.tail.readAll().some(hasCheckpoint));
  yield* auditor.ask('Lease/LeaseRevoke', {id}, {member});
  return undefined;
};

/** The leader looks at the versions of the members every four seconds. etcd documentation, "Upgrading" and "Downgrading". */
const versionsAreSet: Task = function* (auditor, member) {
  const {reportsStorage} = switchesOf(MAINTENANCE_CHANGES, auditor.cluster.specOf(member).release);
  for (; ; yield* auditor.sleep(SECOND_US)) {
    const {body: text} = yield* auditor.awaitPage(member, '/version');
    const minorAt = (field: string): string | undefined => text.match(`"${field}":"(\\d+\\.\\d+)\\.`)?.[1];
    const ofCluster = minorAt('etcdcluster');
    // The storage has no version while the cluster has that of 3.5.
    const hasStorage = reportsStorage && ofCluster === minorAt('etcdserver');
    if (ofCluster !== undefined && (!hasStorage || minorAt('storage') === ofCluster)) return undefined;
  }
};

const TASKS: Readonly<Record<string, Task>> = {
  'the expiry of a lease': leaseExpires,
  'the checkpoint of a lease': leaseIsCheckpointed,
  'the periodic compaction': historyIsCompacted,
  'a progress notification': progressIsNotified,
  'the snapshot after --snapshot-count entries': snapshotIsTaken,
  'the versions of the cluster and of its storage': versionsAreSet,
};

/** The cluster must have no alarm. All tasks are awaited at once. */
export function* auditTasks(auditor: Auditor): Fiber<void> {
  const member = auditor.memberFor('member');
  function* term(): Fiber<number | undefined> {
    return (yield* auditor.ask<RangeResponse>('KV/Range', {key: 'etcdsim/term'}, {member})).header?.raftTerm;
  }
  const termBefore = yield* term();
  const missed = yield* unfinishedAmong(auditor, Object.entries(TASKS), function* ([task, run]) {
    const early = yield* run(auditor, member);
    if (early !== undefined) auditor.report(finding('task-too-early', {member, task, ...early}));
  });
  // A new leader begins the time of each lease again.
  if (missed.length === 0 || (yield* term()) !== termBefore) return;
  const waitedUs = auditor.cluster.waits.patienceUs;
  for (const [task] of missed) auditor.report(finding('task-not-done', {member, task, waitedUs}));
}
