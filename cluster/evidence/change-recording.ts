// cluster/evidence/change-recording.ts: what changed the state of each member, and where that state first differed from what the same entries gave
// before: for the story of a failure. A run is the same with and without it, and only runs that are repeated for a story or a page have it.

import type {BugAct} from '../../history/acts.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import {readConsistentIndex} from '../../server-core/schema/meta.ts';
import type {Deed, ServerObserver} from '../../server-core/server/observer.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import type {TraceRecorder} from '../../sim/trace.ts';
import {type Held, type HeldThings, type Unequal, unequalThings} from './held-things.ts';

/** A thing that a member holds in another way than the first member did after the same entry. That can be the member itself, before a restart. */
export interface Difference extends Unequal {
  readonly first: string;
  /** When they were equal again. Some releases replay entries until then, which is no failure. */
  healedUs?: number;
}

/** The state of a member is that after this entry. */
interface Reached {
  readonly index: number;
  /** Only those that it did not have before. */
  readonly differences: readonly Difference[];
}

type What =
  | Exclude<Deed, {kind: 'started' | 'snapshot-saved'}>
  | (Reached & {readonly kind: 'started' | 'snapshot-installed'})
  /** `changed`: `own` is the thing after the entry, and `other` before it. */
  | (Reached & {
      readonly kind: 'applied';
      readonly entry: Entry;
      /** When it took effect. A commit of the database can lie between that and `atUs`. */
      readonly executedUs: number;
      readonly revision: number;
      readonly changed: readonly Unequal[];
    })
  /** `storedIndex`: the consistent index in its database. */
  | {readonly kind: 'snapshot-saved'; readonly index: number; readonly storedIndex: number | undefined}
  | {readonly kind: 'snapshot-sent'; readonly to: string; readonly index: number}
  /** Of a leader. */
  | {readonly kind: 'appended'; readonly entry: Entry}
  /** It has reached a marked place in the code. */
  | {readonly kind: 'mark'; readonly name: string};

export type MemberChange = What & {readonly atUs: number; readonly member: string};

/** One process of a member. */
export interface Followed {
  /** Virtual time in microseconds. */
  readonly now: () => number;
  readonly server: () => EtcdServer | undefined;
  /** Members are compared if this is the same: a restored cluster uses the indexes of the old one again. */
  readonly lineage: object | undefined;
}

/** More than a small run needs; a larger one keeps its end. */
const CHANGES_MAX = 100_000;
const STATES_MAX = 2_048;

/** What a member held after an entry. `term`: that of the entry, if it has applied it itself. */
interface State {
  readonly member: string;
  readonly term: number | undefined;
  readonly held: Held;
}

/** What the members of one raft log have held. */
interface Compared {
  readonly firsts: Map<number, State>;
  /** By member, the differences that have not healed. */
  readonly open: Map<string, Difference[]>;
  newestIndex: number;
}

export class ChangeRecording {
  /** In order of time. */
  readonly all: MemberChange[] = [];
  private readonly lineages = new Map<object | undefined, Compared>();

  private trace: TraceRecorder | undefined;

  /** Takes the marks of a run, and the acts of its known bugs. */
  listen(trace: TraceRecorder, now: () => number): void {
    this.trace = trace;
    trace.onMark = (member, name) => this.add({kind: 'mark', name, member, atUs: now()});
  }

  get acts(): readonly BugAct[] {
    return this.trace?.acts() ?? [];
  }

  /** An observer that records one process of the member. */
  follow(
    member: string,
    observer: ServerObserver,
    {now, server, lineage}: Followed,
    things: HeldThings,
  ): ServerObserver {
    const compared: Compared = this.lineages.getOrInsertComputed(lineage, () => ({
      firsts: new Map(),
      open: new Map(),
      newestIndex: 0,
    }));
    const listedTo = compared.newestIndex;
    let held: Held = {};
    let executed = {index: 0, atUs: 0};
    const add = (what: What) => this.add({...what, member, atUs: now()});
    const reach = (index: number, term?: number): Reached => {
      const running = server();
      held = running === undefined ? {} : things.inWords(running, term === undefined);
      // A member starts with a member list from its peers or its snapshot, which is not that of its last entry.
      const known = index > listedTo ? held : {...held, member: undefined, downgrade: undefined};
      return {index, differences: index === 0 ? [] : compare(compared, index, {member, term, held: known}, now())};
    };
    return {
      ...observer,
      did: (deed) => {
        const running = server();
        if (deed.kind === 'started') add({...deed, ...reach(running?.consistentIndex.index ?? 0)});
        else if (deed.kind !== 'snapshot-saved') add(deed);
        else add({...deed, storedIndex: running && readConsistentIndex(running.applier.backend.batch)});
      },
      stepped: (raft, appliedIndex, changedFrom) => {
        observer.stepped(raft, appliedIndex, changedFrom);
        if (raft.role !== 'leader' || changedFrom === 0) return;
        for (let index = changedFrom; index <= raft.lastIndex; index++) {
          const entry = raft.entryAt(index);
          if (entry?.term === raft.term) add({kind: 'appended', entry});
        }
      },
      executed: (entry, store) => {
        observer.executed(entry, store);
        executed = {index: entry.index, atUs: now()};
      },
      applied: (entry, stateDigest, store) => {
        observer.applied(entry, stateDigest, store);
        const before = held;
        const reached = reach(entry.index, entry.term);
        add({
          kind: 'applied',
          entry,
          executedUs: executed.index === entry.index ? executed.atUs : now(),
          revision: store.currentRevision,
          ...reached,
          changed: unequalThings(held, before),
        });
      },
      sendsSnapshot: (to) => {
        observer.sendsSnapshot(to);
        add({kind: 'snapshot-sent', to, index: server()?.appliedIndex ?? 0});
      },
      finishedSnapshot: (index) => {
        observer.finishedSnapshot(index);
        // The database of a sender that was just restarted can be ahead of its snapshot.
        add({kind: 'snapshot-installed', ...reach(Math.max(index, server()?.consistentIndex.index ?? 0))});
      },
    };
  }

  private add(change: MemberChange): void {
    this.all.push(change);
    if (this.all.length > CHANGES_MAX) this.all.splice(0, CHANGES_MAX / 2);
  }
}

const isSameThing = (a: Unequal, b: Unequal): boolean => a.part === b.part && a.name === b.name;

/** The new differences between a member and the first one that reached this index. */
function compare(compared: Compared, index: number, state: State, atUs: number): Difference[] {
  const {member, term, held} = state;
  const {firsts, open} = compared;
  const first = firsts.get(index);
  // Another entry can have taken the place of a lost one. Then the log is wrong, not what the member made of it.
  if (first === undefined || (term !== undefined && (first.term ?? term) !== term)) {
    firsts.set(index, state);
    firsts.delete(index - STATES_MAX);
    compared.newestIndex = Math.max(compared.newestIndex, index);
    return [];
  }
  const unequal = unequalThings(held, first.held);
  const [own = [], theirs = []] = [open.get(member), open.get(first.member)];
  for (const old of own) {
    const isListed = held[old.part] !== undefined && first.held[old.part] !== undefined;
    if (isListed && !unequal.some((one) => isSameThing(one, old))) old.healedUs = atUs;
  }
  // If the first member is the one that has gone wrong, the others are not blamed for it.
  const added = unequal
    .filter((one) => ![...own, ...theirs].some((old) => isSameThing(one, old)))
    .map((one): Difference => ({...one, first: first.member}));
  open.set(member, [...own.filter(({healedUs}) => healedUs === undefined), ...added]);
  return added;
}
