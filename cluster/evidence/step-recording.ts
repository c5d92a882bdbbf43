// cluster/evidence/step-recording.ts: what members sent to each other, and what each of them held, step by step: for the picture of a failure.
// A run is the same with and without it. It costs time for each step, so only short runs are recorded.

import type {MemberId} from '../../base/ids.ts';
import type {KeyValue} from '../../history/operation.ts';
import type {MemberRole} from '../../history/timeline.ts';
import type {RawNode} from '../../server-core/raft/raw-node.ts';
import type {Message, MessageType} from '../../server-core/raftpb/types.ts';
import type {ObservedStore, ServerObserver} from '../../server-core/server/observer.ts';
import {Activities} from './activities.ts';
import {ChangeRecording, type Followed} from './change-recording.ts';
import {ClientExchanges} from './client-exchanges.ts';
import {memberListsOf} from './cluster-recording.ts';
import {firstKeysIn} from './final-state.ts';
import {type HeldParts, HeldThings} from './held-things.ts';
import {OutsideSteps} from './outside-steps.ts';

/** A message between members. Times are microseconds of virtual time. */
export interface SentMessage {
  readonly from: string;
  readonly to: string;
  readonly type: MessageType;
  readonly term: number;
  /** As in raft's message: of the entry before the first one, or of the last one that is acknowledged. */
  readonly index: number;
  readonly entryCount: number;
  readonly commit: number;
  readonly isRejection: boolean;
  readonly sentUs: number;
  /** Undefined: it did not arrive. */
  receivedUs: number | undefined;
}

/** What a member held from that time on. */
export interface HeldState {
  readonly atUs: number;
  readonly member: string;
  readonly role: MemberRole;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** The oldest entry in `terms`; at most TERMS_MAX entries are listed. */
  readonly firstIndex: number;
  readonly terms: readonly number[];
  /** Entries up to here are on disk. */
  readonly syncedIndex: number;
  readonly revision: number;
  /** At most KEYS_MAX. */
  readonly kvs: readonly KeyValue[];
  readonly hasMoreKeys: boolean;
  /** Its members, and stored copies that differ; undefined: it has not started yet. */
  readonly lists?: ReturnType<typeof memberListsOf> | undefined;
}

/** Entries of a log that are recorded, newest last. */
const TERMS_MAX = 40;
const KEYS_MAX = 20;
/** More than a small run needs; a larger one keeps its end. */
const RECORDS_MAX = 200_000;

interface Store {
  readonly revision: number;
  readonly kvs: readonly KeyValue[];
  readonly hasMoreKeys: boolean;
}

const EMPTY: Store = {revision: 1, kvs: [], hasMoreKeys: false};

function storeOf(observed: ObservedStore): Store {
  const {kvs, more} = firstKeysIn(observed, KEYS_MAX);
  return {revision: observed.currentRevision, kvs, hasMoreKeys: more};
}

interface FollowedProcess extends Followed {
  /** The time of its machine. */
  readonly monotonicUs: () => number;
}

export class StepRecording {
  readonly messages: SentMessage[] = [];
  readonly states: HeldState[] = [];
  readonly parts: HeldParts[] = [];
  readonly calls = new ClientExchanges();
  readonly changes = new ChangeRecording();
  readonly outside = new OutsideSteps();
  readonly activities = new Activities();
  private now: () => number = () => 0;
  private readonly names = new Map<MemberId, string>();
  /** The network carries the object itself, so a lost message is not taken for an equal one that was sent later. */
  private readonly inFlight = new WeakMap<Message, SentMessage>();

  /** An observer that records one process of the member. `now` returns virtual time in microseconds. */
  follow(member: string, given: ServerObserver, followed: FollowedProcess): ServerObserver {
    const {now, monotonicUs, server} = followed;
    const things = new HeldThings();
    const observer = this.changes.follow(member, given, followed, things);
    this.now = now;
    let node: RawNode | undefined;
    let last = '';
    let syncedIndex = 0;
    let store = EMPTY;
    let lists: HeldState['lists'];
    let lastLists: HeldState['lists'];
    let listChangeCount = -1;
    let lastApplied = 0;
    const hold = (raft: RawNode, appliedIndex: number) => {
      lastApplied = appliedIndex;
      // Renewals of leases and uses of tokens are no entries: the next step of raft shows them.
      const running = server();
      if (running !== undefined && lists === undefined) store = storeOf(running.applier.store);
      // Entries that are replayed after a start change the list, but are not reported as applied.
      if (running !== undefined && running.cluster.changeCount !== listChangeCount) {
        listChangeCount = running.cluster.changeCount;
        lists = memberListsOf(running);
      }
      const parts = running && things.changedParts(running, monotonicUs() - now());
      if (parts !== undefined) keep(this.parts, {atUs: now(), member, ...parts});
      const role: MemberRole = raft.isLearner ? 'learner' : raft.role;
      const {term, committed, firstIndex, lastIndex} = raft;
      const key = [role, term, committed, appliedIndex, firstIndex, lastIndex, syncedIndex, store.revision].join(' ');
      if (key === last && lists === lastLists) return;
      last = key;
      lastLists = lists;
      const from = Math.max(firstIndex, lastIndex - TERMS_MAX + 1);
      const terms = Array.from({length: lastIndex - from + 1}, (_, i) => raft.termAt(from + i) ?? 0);
      const log = {firstIndex: from, terms, syncedIndex};
      keep(this.states, {
        atUs: this.now(),
        member,
        role,
        term,
        commitIndex: committed,
        appliedIndex,
        ...log,
        ...store,
        lists,
      });
    };
    return {
      ...observer,
      did: (deed) => {
        observer.did?.(deed);
        // What a start has read can be the failure, and then no step follows.
        if (deed.kind === 'started' && node !== undefined) hold(node, lastApplied);
      },
      restored: (raft, appliedIndex, cluster) => {
        observer.restored(raft, appliedIndex, cluster);
        this.names.set(raft.id, member);
        node = raft;
        syncedIndex = raft.lastIndex;
        hold(raft, appliedIndex);
      },
      stepped: (raft, appliedIndex, changedFrom) => {
        observer.stepped(raft, appliedIndex, changedFrom);
        syncedIndex = changedFrom > 0 ? Math.min(syncedIndex, changedFrom - 1) : syncedIndex;
        hold(raft, appliedIndex);
      },
      synced: (index) => {
        observer.synced(index);
        syncedIndex = index;
      },
      sent: (messages) => {
        observer.sent(messages);
        for (const message of messages) this.sent(message);
      },
      received: (message) => {
        observer.received(message);
        // Snapshots have a channel of their own, so they are first seen here.
        if (message.type === 'MsgSnap') this.sent(message);
        const sent = this.inFlight.get(message);
        if (sent !== undefined) sent.receivedUs = this.now();
      },
      finishedSnapshot: (index) => {
        observer.finishedSnapshot(index);
        const running = server();
        if (running === undefined || node === undefined) return;
        store = storeOf(running.applier.store);
        lists = memberListsOf(running);
        hold(node, index);
      },
      applied: (entry, stateDigest, observed) => {
        observer.applied(entry, stateDigest, observed);
        store = storeOf(observed);
        const running = server();
        if (running !== undefined && (lists === undefined || entry.type !== 'EntryNormal'))
          lists = memberListsOf(running);
        if (node !== undefined) hold(node, entry.index);
      },
    };
  }

  /** A binary has written a message to its socket. Returns what notes its arrival. */
  sentBy(member: string, message: Message, now: () => number): () => void {
    this.now = now;
    this.names.set(message.from, member);
    const sent = this.sent(message);
    return () => {
      sent.receivedUs = now();
    };
  }

  private sent(message: Message): SentMessage {
    const {type, term, index, entries, commit, reject} = message;
    const sent: SentMessage = {
      from: message.from,
      to: message.to,
      type,
      term,
      index,
      entryCount: entries.length,
      commit,
      isRejection: reject,
      sentUs: this.now(),
      receivedUs: undefined,
    };
    this.messages.push(sent);
    if (this.messages.length > RECORDS_MAX) this.messages.splice(0, RECORDS_MAX / 2);
    this.inFlight.set(message, sent);
    return sent;
  }

  /** The name of the member with this id, or the id if it never ran. */
  nameOf = (id: string): string => this.names.get(id as MemberId) ?? id;
}

/** A full list loses its older half. */
function keep<T>(records: T[], record: T): void {
  records.push(record);
  if (records.length > RECORDS_MAX) records.splice(0, RECORDS_MAX / 2);
}
