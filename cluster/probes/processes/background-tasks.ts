// cluster/probes/processes/background-tasks.ts: what a member must do by itself within a time. No response is wrong if such a task
// never runs, so each gets some work in the healthy cluster, and is then awaited.
import {type Fiber, sleepUs, until} from '../../../base/env/fiber.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {decodeEntryRequest} from '../../../server-core/etcdserverpb/v2-request.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {MAINTENANCE_CHANGES} from '../../../server-core/release/ledger/maintenance.ts';
import {ERR_COMPACTED} from '../../../server-core/rpctypes/errors.ts';
import type {ServerConfigInput} from '../../../server-core/server/config.ts';
import {PAGES_PORT} from '../../../server-core/server/listeners.ts';
import {listIn} from '../../clients/requests/known-values.ts';
import type {LogRecord} from '../../evidence/wal-tail.ts';
import {type Fields, fieldsOf, textOf} from '../../protocol/generator/bindings.ts';
import {snapshotsIn, wholeWal} from './member-wal.ts';
import type {ProcessSite} from './site.ts';
import {Use, unfinishedAmong} from './use.ts';

/** Heartbeats make waiting expensive, so a task with a longer period is left out. */
export const PERIOD_US_MAX = 2 * SECOND_US;
const LOOKS_PER_PERIOD = 4;
/** The leader revokes expired leases at a limited rate, which a run can lower. etcd: leaseRevokeRate. */
const LEASES_MAX = 12;
const LONG_TTL = 600;
/** It has no flag. */
const CHECKPOINT_INTERVAL = 'lease.defaultLeaseCheckpointInterval';
const NANOSECONDS_PER_US = 1_000;

/** The work was done after `tookUs` at the latest. */
interface Early {
  readonly tookUs: number;
  readonly dueUs: number;
}

/** Ends when the work is done, or cannot be given. */
type Task = (use: Use, settings: Partial<ServerConfigInput>) => Fiber<Early | undefined>;

const numberIn = (fields: Fields | undefined, name: string): number => Number(textOf(fields?.[name] ?? 0));
const inHeader = (response: Fields | undefined, name: string): number => numberIn(fieldsOf(response?.['header']), name);

/** `sinceUs`: before the call that has given the work. No clock drifts after the faults, so no margin is needed. */
function* awaitWork(use: Use, sinceUs: number, dueUs: number, isDone: () => Fiber<boolean>): Fiber<Early | undefined> {
  const {env, port} = use.site;
  do yield* sleepUs(env.clock, Math.ceil(dueUs / LOOKS_PER_PERIOD));
  while (!(yield* isDone()));
  const tookUs = port.nowUs() - sinceUs;
  return tookUs < dueUs ? {tookUs, dueUs} : undefined;
}

function* leaseExpires(use: Use): Fiber<Early | undefined> {
  const others = yield* use.ask('Lease/LeaseLeases');
  if (others === undefined || listIn(others, 'leases').length > LEASES_MAX) return undefined;
  const sinceUs = use.site.port.nowUs();
  const granted = yield* use.ask('Lease/LeaseGrant', {TTL: 1});
  const dueUs = numberIn(granted, 'TTL') * SECOND_US;
  if (granted === undefined || dueUs > PERIOD_US_MAX) return undefined;
  if ((yield* use.ask('KV/Put', {key: use.key, lease: textOf(granted['ID'])})) === undefined) return undefined;
  return yield* awaitWork(use, sinceUs, dueUs, function* () {
    const read = yield* use.ask('KV/Range', {key: use.key});
    return read !== undefined && numberIn(read, 'count') === 0;
  });
}

const historyIsCompacted: Task = function* (use, {autoCompaction}) {
  if (autoCompaction?.mode !== 'periodic' || autoCompaction.retention > PERIOD_US_MAX) return undefined;
  // A compaction keeps its own revision, so the first put is lost only with a revision that is as new as the second.
  const sinceUs = use.site.port.nowUs();
  const first = yield* use.ask('KV/Put', {key: use.key});
  if (first === undefined || (yield* use.ask('KV/Put', {key: use.key})) === undefined) return undefined;
  return yield* awaitWork(use, sinceUs, autoCompaction.retention, function* () {
    yield* use.ask('KV/Range', {key: use.key, revision: inHeader(first, 'revision')});
    return use.error === ERR_COMPACTED.message;
  });
};

const progressIsNotified: Task = function* ({site, member, key}, {watchProgressNotifyUs = 0}) {
  if (watchProgressNotifyUs === 0 || watchProgressNotifyUs > PERIOD_US_MAX) return undefined;
  const request = {create_request: {key, progress_notify: true}};
  const stream = yield* site.requester.post({op: 'send', rpc: 'Watch/Watch', stream: 1, request}, member);
  if (stream === undefined) return undefined;
  const created = yield* until(stream.receive);
  const isRejected = created.kind !== 'message' || ('canceled' in created.message && created.message.canceled === true);
  if (!isRejected) yield* until(stream.receive);
  return undefined;
};

const snapshotIsTaken: Task = function* (use, {snapshotCount = 0}) {
  const wal = snapshotCount === 0 ? undefined : yield* wholeWal(use);
  if (wal === undefined || wal.index <= snapshotCount) return undefined;
  const isRecent = (index: number): boolean => index >= wal.index - snapshotCount;
  for (let {records} = wal; !snapshotsIn(records).some(isRecent); records = wal.tail.readAll())
    yield* sleepUs(use.site.env.clock, SECOND_US);
  return undefined;
};

function hasCheckpoint(record: LogRecord): boolean {
  const data = record.kind === 'entry' && record.entry.type === 'EntryNormal' ? record.entry.data : undefined;
  const logged = data === undefined || data.length === 0 ? undefined : decodeEntryRequest(data, {takesV2: true});
  return logged?.kind === 'v3' && logged.request.body.kind === 'lease-checkpoint';
}

/** Without checkpoints, each new leader would begin the time of a long lease again. */
const leaseIsCheckpointed: Task = function* (use, {leaseCheckpoint}) {
  const {env, goVariables} = use.site;
  const intervalUs = (goVariables?.[CHECKPOINT_INTERVAL] ?? Number.POSITIVE_INFINITY) / NANOSECONDS_PER_US;
  if (leaseCheckpoint !== true || intervalUs > PERIOD_US_MAX) return undefined;
  const wal = yield* wholeWal(use);
  if (wal === undefined) return undefined;
  const granted = yield* use.ask('Lease/LeaseGrant', {TTL: LONG_TTL});
  if (granted === undefined) return undefined;
  do yield* sleepUs(env.clock, intervalUs / LOOKS_PER_PERIOD);
  while (!wal.tail.readAll().some(hasCheckpoint));
  yield* use.ask('Lease/LeaseRevoke', {ID: textOf(granted['ID'])});
  return undefined;
};

/** The leader looks at the versions of the members every four seconds. etcd documentation, "Upgrading" and "Downgrading". */
function* versionsAreSet({site, member}: Use): Fiber<undefined> {
  const {reportsStorage} = switchesOf(MAINTENANCE_CHANGES, site.members.specOf(member).release);
  for (; ; yield* sleepUs(site.env.clock, SECOND_US)) {
    const page = yield* site.requester.get('/version', `${member}:${PAGES_PORT}`);
    const text = page?.kind === 'http' ? page.body : '';
    const minorAt = (field: string): string | undefined => text.match(`"${field}":"(\\d+\\.\\d+)\\.`)?.[1];
    const ofCluster = minorAt('etcdcluster');
    // The storage has no version while the cluster has that of 3.5.
    const hasStorage = reportsStorage && ofCluster === minorAt('etcdserver');
    if (ofCluster !== undefined && (!hasStorage || minorAt('storage') === ofCluster)) return undefined;
  }
}

const TASKS: Readonly<Record<string, Task>> = {
  'the expiry of a lease': leaseExpires,
  'the checkpoint of a lease': leaseIsCheckpointed,
  'the periodic compaction': historyIsCompacted,
  'a progress notification': progressIsNotified,
  'the snapshot after --snapshot-count entries': snapshotIsTaken,
  'the versions of the cluster and of its storage': versionsAreSet,
};

/** The cluster must have no alarm. All tasks are awaited at once. */
export function* missedTasks(
  site: ProcessSite,
  member: string,
  settings: Partial<ServerConfigInput>,
): Fiber<Finding[]> {
  const {env} = site;
  const findings: Finding[] = [];
  const asker = new Use(site, member, 'term');
  function* term(): Fiber<number> {
    return inHeader(yield* asker.ask('KV/Range', {key: asker.key}), 'raft_term');
  }
  function* watch(task: string, run: Task): Fiber<void> {
    const early = yield* run(new Use(site, member, task), settings);
    if (early !== undefined) findings.push(finding('task-too-early', {member, task, ...early}));
  }
  const termBefore = yield* term();
  const started = Object.entries(TASKS).map(([task, run]) => ({task, fiber: env.spawn(task, watch(task, run))}));
  const missed = yield* unfinishedAmong(site, started);
  for (const {fiber} of missed) fiber.cancel();
  // A new leader begins the time of each lease again.
  if (missed.length === 0 || (yield* term()) !== termBefore) return findings;
  return [
    ...findings,
    ...missed.map(({task}) => finding('task-not-done', {member, task, waitedUs: site.waits.patienceUs})),
  ];
}
