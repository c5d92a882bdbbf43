// cluster/evidence/applied-log.ts: the entries that members applied, each as the first member did, and the compactions among them.
// Other checks find out whether all members applied the same entries (log matching, state agreement).
// A log belongs to one generation of the cluster. One that begins with data of another cluster first applies what that one has left to it.
import {must} from '../../base/assert.ts';
import type {AuthEntry} from '../../history/auth-log.ts';
import type {KvStep} from '../../history/operation.ts';
import type {Compaction, StoreState} from '../../history/run-record.ts';
import type {AlarmChange} from '../../history/space-log.ts';
import type {RaftRequestBody} from '../../server-core/etcdserverpb/raft-request.ts';
import {decodeEntryRequest} from '../../server-core/etcdserverpb/v2-request.ts';
import {knownBody, knownFieldsOf} from '../../server-core/mvcc/known-fields.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import type {ObservedStore} from '../../server-core/server/observer.ts';
import {authCallOf} from './auth-calls.ts';
import {stateOf} from './final-state.ts';
import {stepOf} from './translate.ts';

const NOTHING = new Uint8Array(0);

/** The revision that a compaction in the log requests. Undefined: the entry is none, so the store was compacted before. */
function requestedRevision(data: Uint8Array | undefined): number | undefined {
  if (data === undefined || data.length === 0) return undefined;
  const entry = decodeEntryRequest(data, {takesV2: true});
  if (entry.kind === 'v2' || entry.request.body.kind !== 'compaction') return undefined;
  return entry.request.body.request.revision;
}

/** Undefined: the request does not change the alarm NOSPACE. */
function alarmChangeOf(body: RaftRequestBody): Omit<AlarmChange, 'atUs'> | undefined {
  if (body.kind !== 'alarm' || body.request.alarm !== 'nospace' || body.request.action === 'get') return undefined;
  const {memberId, action} = body.request;
  return {memberId, isRaised: action === 'activate'};
}

interface ChangeWithoutRevision {
  readonly call: ReturnType<typeof authCallOf>;
  readonly alarm: ReturnType<typeof alarmChangeOf>;
}

export class AppliedLog {
  private readonly byIndex: (Uint8Array | undefined)[] = [];
  /** The store's revision after each entry. */
  private readonly revisions: (number | undefined)[] = [];
  /** The release whose rules each entry was applied by; undefined: the newest. */
  private readonly releases: (string | undefined)[] = [];
  /** When the first and the last member that ran applied each entry. */
  private readonly firstUs: number[] = [];
  private readonly lastUs: number[] = [];
  private readonly compacted: Compaction[] = [];
  /** A compaction at revision 0 removes nothing, and is not recorded. */
  private compactRevision = 0;
  /** The highest term in the files of the first member. */
  private inheritedTerm: number | undefined;
  private begin: {readonly index: number; readonly state: StoreState} | undefined;
  /** The index at which the generation began, if `begin` has moved since. */
  private firstIndex: number | undefined;

  /** A member has read its files. */
  restored(term: number): void {
    this.inheritedTerm ??= term;
  }

  /** `store`: that of the member since the entry took effect. `release`: the oldest one that runs. */
  add({index, term, type, data}: Entry, store: ObservedStore, atUs: number, release: string | undefined): void {
    const {currentRevision, compactRevision} = store;
    if (compactRevision > this.compactRevision) {
      this.compactRevision = compactRevision;
      // The store may have been compacted before an entry of the cluster before; that entry can be a rejected compaction.
      const isOwn = type === 'EntryNormal' && this.begin !== undefined;
      this.compacted.push({revision: (isOwn ? requestedRevision(data) : undefined) ?? compactRevision, atUs});
    }
    // The first entry of a leader is empty. No client can have written anything before it.
    if (this.begin === undefined && term > (this.inheritedTerm ?? 0)) this.begin = {index, state: stateOf(store)};
    this.applied(index, atUs);
    if (this.byIndex[index] !== undefined) return;
    this.byIndex[index] = type === 'EntryNormal' ? (data ?? NOTHING) : NOTHING;
    this.revisions[index] = currentRevision;
    this.releases[index] = release;
  }

  /** A member has the effect of all entries from `after` to `index`, which it received in a snapshot. */
  installed(after: number, index: number, atUs: number): void {
    for (let at = after + 1; at <= index; at++) this.applied(at, atUs);
  }

  private applied(index: number, atUs: number): void {
    this.firstUs[index] ??= atUs;
    this.lastUs[index] = atUs;
  }

  /** Forgets the requests for keys up to this state, which is `initial` from now on. */
  beginWith(state: StoreState): void {
    let {index} = must(this.begin, 'a cluster with a history has had a leader');
    this.firstIndex ??= index;
    for (; index < this.length && (this.revisionAt(index) ?? 0) <= state.revision; index++) {
      if (this.changeAt(index) === undefined) this.byIndex[index] = NOTHING;
    }
    this.begin = {index, state};
  }

  /** The data of an entry; undefined if no member applied one at this index. */
  at(index: number): Uint8Array | undefined {
    return this.byIndex[index];
  }

  /** The store's revision after the entry at this index. */
  revisionAt(index: number): number | undefined {
    return this.revisions[index];
  }

  get length(): number {
    return this.byIndex.length;
  }

  /** The store with which this generation of the cluster began; undefined: it had no leader yet. */
  get initial(): StoreState | undefined {
    return this.begin?.state;
  }

  /** Compactions that took effect, each with the time at which the first member applied it. */
  get compactions(): readonly Compaction[] {
    return this.compacted;
  }

  /** The requests that can change users, roles and permissions, and those that change the alarm NOSPACE. */
  changesWithoutRevision(): {
    readonly authEntries: readonly AuthEntry[];
    readonly alarmChanges: readonly AlarmChange[];
  } {
    const authEntries: AuthEntry[] = [];
    const alarmChanges: AlarmChange[] = [];
    for (let index = this.firstIndex ?? this.begin?.index ?? this.length; index < this.length; index++) {
      const change = this.changeAt(index);
      if (change === undefined) continue;
      const [atUs = 0, everywhereUs = 0, revision = 0] = [
        this.firstUs[index],
        this.lastUs[index],
        this.revisions[index],
      ];
      if (change.call !== undefined) authEntries.push({...change.call, revision, atUs, everywhereUs});
      if (change.alarm !== undefined) alarmChanges.push({...change.alarm, atUs});
    }
    return {authEntries, alarmChanges};
  }

  /** Undefined: the entry is none of these requests. */
  private changeAt(index: number): ChangeWithoutRevision | undefined {
    const data = this.at(index);
    // Such a request leaves the revision as it is.
    if (data === undefined || data.length === 0 || (this.revisionAt(index) ?? 0) !== this.revisionAt(index - 1))
      return undefined;
    const entry = decodeEntryRequest(data, {takesV2: true, index});
    if (entry.kind === 'v2') return undefined;
    const [call, alarm] = [authCallOf(entry.request, this.releases[index]), alarmChangeOf(entry.request.body)];
    return call === undefined && alarm === undefined ? undefined : {call, alarm};
  }

  /**
   * The write requests that changed the store since its initial state, in order. A request that was rejected when it was applied, for example
   * because of a full quota, is not one of them. Undefined if something else changed the store.
   */
  writes(): KvStep[] | undefined {
    const steps: KvStep[] = [];
    if (this.begin === undefined) return steps;
    let {revision} = this.begin.state;
    for (let index = this.begin.index; index < this.length; index++) {
      const data = this.at(index);
      if (data === undefined) continue;
      const before = revision;
      revision = this.revisionAt(index) ?? before;
      if (revision === before) continue;
      // Up to 3.5, members publish themselves by requests of the v2 API, which are in the same log.
      const entry = decodeEntryRequest(data, {takesV2: true, index});
      // Releases before 3.3 ignore the newer fields of a request.
      const known = knownFieldsOf(this.releases[index]);
      const step = entry.kind === 'v2' ? undefined : stepOf(knownBody(known, entry.request.body));
      if (step === undefined) return undefined;
      steps.push(step);
    }
    return steps;
  }
}
