// server-core/server-v2/apply-loop.ts: applies committed entries and received snapshots to the v2 store, which is all that etcd 2.x has.
// etcd 2.3: server.go applyAll, applySnapshot, applyEntries, apply, applyConfChange.
import {assert} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Wait} from '../../base/env/fiber.ts';
import {Signal, sleepUs, until} from '../../base/env/fiber.ts';
import {panicUnless} from '../../base/env/program-panic.ts';
import type {MemberId} from '../../base/ids.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import type {EntryRequest} from '../etcdserverpb/v2-request.ts';
import {decodeEntryRequest} from '../etcdserverpb/v2-request.ts';
import type {Cluster} from '../membership/cluster.ts';
import {applyClusterRequest, applyV2Request, clusterRequestOfV2} from '../membership/cluster-requests.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {confChangeOfEntry, isConfChangeV2} from '../raftpb/conf-change.ts';
import type {Entry, Snapshot} from '../raftpb/types.ts';
import type {ConfChangeOutcome, ToApply} from '../server/apply-queue.ts';
import type {ServerConfig} from '../server/config.ts';
import {changeMembership, connectToOthers} from '../server/membership-changes.ts';
import type {RaftCore} from '../server/raft-core.ts';
import {parseSnapshot, v2StoreOf} from '../server/raft-start.ts';
import type {Snapshots} from '../server/snapshots.ts';
import {NO_KEYS} from './no-keys.ts';

/** One batch in N lets other fibers run between two of its entries, as the Go scheduler may. */
const YIELD_ONE_IN = 16;

export interface V2ApplyLoopParts {
  readonly env: Env;
  readonly config: ServerConfig;
  readonly id: MemberId;
  readonly core: RaftCore;
  readonly cluster: Cluster;
  readonly snapshots: Snapshots;
}

export class V2ApplyLoop {
  private readonly parts: V2ApplyLoopParts;
  private readonly stopAsked = new Signal();
  private isStopping = false;

  constructor(parts: V2ApplyLoopParts) {
    this.parts = parts;
  }

  /** The loop ends when its queue is empty. */
  stop(): void {
    this.isStopping = true;
    this.stopAsked.notify();
  }

  /** The loop. */
  *run(): Fiber<void> {
    const {core, snapshots} = this.parts;
    const {queue, progress, appliedWait} = core;
    const either: Wait = {
      park: (task) => {
        queue.receive.park(task);
        this.stopAsked.park(task);
      },
    };
    for (;;) {
      while (!this.isStopping && !queue.receive.ready()) yield either;
      if (!queue.receive.ready()) return yield* snapshots.untilSaved();
      const toApply = queue.receive.take();
      if (toApply === undefined) continue;
      if (toApply.snapshot !== undefined) yield* this.applySnapshot(toApply.snapshot, toApply);
      yield* this.applyEntries(toApply.entries, toApply);
      appliedWait.set(progress.appliedIndex);
      toApply.mark('applied');
      // Raft's storage must hold what a snapshot is about to be made of.
      yield* until(toApply.happened('entriesSaved'));
      yield* snapshots.makeIfDue(progress);
      toApply.mark('snapshotMade');
    }
  }

  private *applyEntries(entries: readonly Entry[], toApply: ToApply): Fiber<void> {
    const {env, config, core} = this.parts;
    const {progress, raft} = core;
    for (const entry of entries) {
      if (entry.index <= progress.appliedIndex) continue;
      panicUnless(entry.index === progress.appliedIndex + 1, 'unexpected committed entry index', {
        index: entry.index,
        applied: progress.appliedIndex,
      });
      if (entry.type === 'EntryNormal') this.applyRequest(entry);
      else this.applyConfChange(entry, toApply);
      progress.appliedIndex = entry.index;
      progress.appliedTerm = entry.term;
      raft.applied(entry.index);
      config.observer?.applied(entry, NO_KEYS.digest, NO_KEYS);
      if (entries.length > 1 && env.choose(YIELD_ONE_IN) === 0) yield* sleepUs(env.clock, 1);
    }
  }

  private applyRequest({data}: Entry): void {
    const {cluster, core} = this.parts;
    const {firstCommitEpoch, waiters} = core;
    if (data === undefined || data.length === 0) {
      firstCommitEpoch.set(firstCommitEpoch.value + 1);
      return;
    }
    const entry: EntryRequest = decodeEntryRequest(data, {takesV2: true});
    // A newer member does not propose these before the whole cluster is 3.0.
    if (entry.kind !== 'v2') throw new ServerEnded('proto: wrong wireType');
    const {request} = entry;
    const asked = clusterRequestOfV2(request);
    let result: ReturnType<typeof applyV2Request>;
    if (asked === undefined) result = applyV2Request(cluster.v2Store, cluster.behaviours, request);
    else applyClusterRequest(cluster, asked, true);
    waiters.trigger(request.id, {kind: 'ok', response: {result}});
  }

  private applyConfChange(entry: Entry, toApply: ToApply): void {
    const {env, id, cluster, core} = this.parts;
    const {raft, waiters, progress, transport, removed} = core;
    const change = confChangeOfEntry(entry);
    assert(change !== undefined && !isConfChangeV2(change), 'etcd proposes single membership changes only', {
      index: entry.index,
    });
    const error = cluster.confChangeError(change, true);
    // Raft is also notified of a change without effect, or it would wait for it.
    if (error !== undefined) raft.node.applyConfChange({...change, nodeId: NO_MEMBER});
    else {
      progress.confState = raft.node.applyConfChange(change);
      raft.stepped();
      changeMembership({env, id, cluster, transport, removedSelf: () => removed.set(true)}, change, true);
    }
    raft.node.forgetPendingConfChange();
    const outcome: ConfChangeOutcome = {members: cluster.members(), error, toApply};
    waiters.trigger(change.id, outcome);
  }

  /** Takes the place of everything this member had. */
  private *applySnapshot(snapshot: Snapshot, toApply: ToApply): Fiber<void> {
    const {env, config, id, cluster, core} = this.parts;
    const {progress, transport, raft} = core;
    const {index, term, confState} = snapshot.metadata;
    panicUnless(index > progress.appliedIndex, 'unexpected leader snapshot from outdated index', {index});
    yield* until(toApply.happened('snapshotSaved'));
    yield* parseSnapshot(env, snapshot);
    cluster.recover(undefined, v2StoreOf(env, config, snapshot), 'after-snapshot');
    transport.removeAllPeers();
    connectToOthers(transport, cluster, id);
    Object.assign(progress, {
      appliedTerm: term,
      appliedIndex: index,
      diskSnapshotIndex: index,
      memorySnapshotIndex: index,
      confState,
    });
    raft.applied(index);
    env.trace.mark('snapshot: installed');
    config.observer?.installed(index, NO_KEYS.digest, NO_KEYS.currentRevision);
    config.observer?.finishedSnapshot(index);
  }
}
