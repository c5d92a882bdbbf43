// cluster/evidence/raft-watch.ts: lets the checkers look at every raft step of every member, from inside.
// Translates what a server shows (server-core's types) into the plain numbers that checkers/ takes; the two share no types.

import {must} from '../../base/assert.ts';
import type {ClusterId} from '../../base/ids.ts';
import type {StateAgreement} from '../../checkers/kv/state-agreement.ts';
import type {RaftInvariants} from '../../checkers/raft/raft-invariants.ts';
import type {ElectionSettings} from '../../checkers/raft/timer-rules.ts';
import {noteOf} from '../../history/notes.ts';
import type {MemberRole} from '../../history/timeline.ts';
import type {RawNode} from '../../server-core/raft/raw-node.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {ERA_CHANGES} from '../../server-core/release/ledger/era.ts';
import {VERSION_CHANGES} from '../../server-core/release/ledger/version.ts';
import type {ServerObserver} from '../../server-core/server/observer.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import type {AppliedLog} from './applied-log.ts';
import type {DurableLog} from './durable-log.ts';
import {MemberRules} from './member-rules.ts';
import {type EarlierState, RebuiltState} from './rebuilt-state.ts';
import type {Recorder} from './recorder.ts';
import {ReplicatedParts} from './replicated-parts.ts';

export interface RaftWatchOptions {
  readonly member: string;
  /** Raft's invariants follow a member by this name: an emptied disk makes its machine another member. Default: `member`. */
  readonly identity?: string;
  /** A member of another cluster is not compared with this one: a new member that bootstraps a cluster of its own (#13462). */
  readonly cluster?: {id?: ClusterId};
  readonly invariants: RaftInvariants;
  readonly agreement: StateAgreement;
  readonly log: AppliedLog;
  readonly recorder: Recorder;
  readonly nowUs: () => number;
  readonly release: string;
  readonly store: StoreHistory;
  /** The member's disk has lost or changed data. Default: it has not. */
  readonly hasLyingDisk?: () => boolean;
  /** What a power failure would leave of the member's log, which begins with the state of this raft. Default: unknown. */
  readonly durableLog?: (raft: RawNode) => DurableLog;
  /** The server, once it has read its files. */
  readonly server: () => EtcdServer | undefined;
  /** Called after every entry that the member has applied. */
  readonly applied?: (index: number) => void;
}

/** The store of one data directory, over all processes that used it. */
export interface StoreHistory extends EarlierState {
  /**
   * The last process that read it stores its index with every change. Up to 3.4, the store may be ahead of its index by entries that changed no
   * key (compactions, leases). Files from elsewhere can be of any release.
   */
  isExact: boolean;
  /** Entries up to this index are not compared when they are applied again. */
  replayedTo: number;
  /** Something has changed it, and etcd cannot notice that. It is not compared. */
  isDamaged?: boolean;
}

const roleOf = (raft: RawNode): MemberRole => (raft.isLearner ? 'learner' : raft.role);

/** Records a role and its term if one of them has changed. */
function roleRecorder(member: string, recorder: Recorder, nowUs: () => number) {
  let lastRole: MemberRole | undefined;
  let lastTerm = 0;
  return (role: MemberRole, term: number): void => {
    if (role === lastRole && term === lastTerm) return;
    lastRole = role;
    lastTerm = term;
    recorder.event({kind: 'role', atUs: nowUs(), member, role, term});
  };
}

/** The observer of one incarnation. */
export function raftWatch({
  member,
  identity = member,
  cluster = {},
  invariants,
  agreement,
  log,
  recorder,
  nowUs,
  release,
  store: history,
  hasLyingDisk = () => false,
  durableLog,
  server,
  applied,
}: RaftWatchOptions): ServerObserver {
  let isForeign = false;
  let appliedIndex = 0;
  const replicated = new ReplicatedParts();
  /** The newest entry that any member had applied when this one started. */
  let listedTo = 0;
  let rules: MemberRules | undefined;
  let settings: ElectionSettings | undefined;
  let judgeServing: ((appliedTerm: number, appliedIndex: number) => void) | undefined;
  const recordRole = roleRecorder(member, recorder, nowUs);
  const compare = (index: number, stateDigest: string, knowsCluster: boolean) => {
    if (history.isDamaged === true) return;
    // Only the keys of a member whose disk lied are compared.
    const running = hasLyingDisk() ? undefined : server();
    agreement.observe(identity, index, stateDigest, running && replicated.read(running, knowsCluster));
  };
  const rebuilt = new RebuiltState({
    member: identity,
    release,
    agreement,
    ...{leftOut: recorder.leftOut, hasExemptions: recorder.hasExemptions},
    earlier: history,
    server,
    isSound: () => !isForeign && history.isDamaged !== true && !hasLyingDisk(),
  });
  const observe = (raft: RawNode, appliedIndex: number, changedFrom: number) => {
    rules?.stepped(roleOf(raft), appliedIndex, changedFrom);
    recordRole(roleOf(raft), raft.term);
  };
  return {
    configured: ({release: build, electionTicks, preVote}) => {
      settings = {electionTicks, preVote, checksQuorum: !switchesOf(ERA_CHANGES, build).leadsWithoutQuorum};
    },
    restored: (raft, restoredIndex, clusterId) => {
      appliedIndex = restoredIndex;
      cluster.id ??= clusterId;
      isForeign = cluster.id !== clusterId;
      if (isForeign) return;
      log.restored(raft.term);
      listedTo = log.length - 1;
      const parts = {identity, raft, invariants, hasLyingDisk, durableLog: durableLog?.(raft)};
      rules = new MemberRules({...parts, settings: must(settings, 'a process has settings')});
      judgeServing = invariants.starts.start(identity, raft.committed);
      // A disk may have lost entries that the store has.
      if (!history.isExact) history.replayedTo = Math.max(raft.lastIndex, hasLyingDisk() ? log.length - 1 : 0);
      history.isExact = switchesOf(VERSION_CHANGES, release).storesIndexBeforeCommits;
      observe(raft, restoredIndex, raft.firstIndex);
    },
    stepped: observe,
    started: (isRestarted) => {
      const running = server();
      if (running === undefined || isForeign) return;
      // No entry is replayed up to the index of this store, so nothing else compares it there.
      const {index} = running.consistentIndex;
      if (index === appliedIndex && index > history.replayedTo)
        compare(index, running.applier.store.stateDigest(), false);
      rebuilt.started(isRestarted);
    },
    serves: () => {
      const running = server();
      if (running !== undefined && !hasLyingDisk()) judgeServing?.(running.appliedTerm, running.appliedIndex);
    },
    openedDatabase: (backend) => rebuilt.openedDatabase(backend),
    savesSnapshot: (metadata) => rebuilt.savesSnapshot(metadata),
    received: (message) => {
      rules?.received(message);
      if (message.snapshot !== undefined) rebuilt.offered(message.snapshot.metadata);
    },
    synced: () => undefined,
    sent: (messages) => {
      for (const message of messages) rules?.sent(message);
    },
    executed: (entry, store) => {
      rebuilt.executed(entry.index);
      if (!isForeign) log.add(entry, store, nowUs(), recorder.oldestRelease);
    },
    applied: (entry, stateDigest, store) => {
      if (isForeign) return;
      log.add(entry, store, nowUs(), recorder.oldestRelease);
      appliedIndex = entry.index;
      invariants.starts.applied(entry.term, entry.index);
      applied?.(entry.index);
      if (entry.index > history.replayedTo) compare(entry.index, stateDigest(), entry.index >= listedTo);
      rebuilt.applied(entry.index);
    },
    replayed: ({index}) => rebuilt.replayed(index),
    installed: (snapshotIndex, stateDigest) => {
      if (isForeign) return;
      log.installed(appliedIndex, snapshotIndex, nowUs());
      appliedIndex = snapshotIndex;
      compare(snapshotIndex, stateDigest(), true);
    },
    finishedSnapshot: (index) => {
      recorder.event(noteOf(nowUs(), member, {kind: 'snapshot-installed', index}));
      rebuilt.installed(index);
    },
    sendsSnapshot: (to) => rules?.snapshotSent(to),
    noted: (text) => recorder.event({kind: 'note', atUs: nowUs(), member, text}),
  };
}
