// checkers/linearizable/revision.ts: linearizability of a history of etcd, by the order that its revisions show.
// Operations with a response have places (revision-index.ts). One pass replays them on a model of the store and recomputes every response.
// A revision without such an operation was made by a write without a response. If only one write can have made it, it did; if several can,
// the most promising is tried, then others (choices.ts). If none fits, the search decides over the shortest uncertain stretch, which starts
// at the last place where the store was certain.
// Guarantee: ok means that an order explains every response; violation, that none exists; unknown, that the budget was spent. checkCalls
// with etcdModel gives the same verdict whenever it finishes, but needs much longer.

import {assert} from '../../base/assert.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {KeyValue, KvResponse, KvStep, Operation} from '../../history/operation.ts';
import {equalResponses, evaluate, type KvChange} from '../models/etcd-kv.ts';
import {etcdModel} from '../models/etcd-search.ts';
import {hasEnd} from '../models/range-answer.ts';
import {ReplayStore} from '../models/replay-store.ts';
import type {Call} from '../porcupine/model.ts';
import {searchPartition} from '../porcupine/search.ts';
import {Choices} from './choices.ts';
import {Evidence, forEachPut} from './evidence.ts';
import {areTwins, findCandidates, mayClaim, rankCandidates} from './holes.ts';
import {LogOrder} from './log-order.ts';
import {type Answered, buildIndex, type RevisionIndex, type Violation} from './revision-index.ts';
import {Taint} from './taint.ts';
import {wrongComparisons} from './wrong-comparison.ts';

export interface SweepOptions {
  /** Steps of the search over all uncertain stretches together. One that scans many keys counts as several. */
  readonly stepsMax: number;
  /** Include serializable reads: they have no lower bound in time. */
  readonly withSerializable?: boolean | undefined;
  /** The store before the first operation; default: fresh, at revision 1. */
  readonly initial?: {readonly revision: number; readonly kvs: readonly KeyValue[]} | undefined;
  /** The write requests of the committed log, if it is not known which of them took effect. */
  readonly committed?: readonly KvStep[] | undefined;
}

export type SweepResult =
  | {
      readonly kind: 'ok';
      readonly steps: number;
      /** Every revision up to the highest one in a response. */
      readonly store: ReplayStore;
      /** Writes without a response that made a revision in this order, with its offset from the base revision. */
      readonly filled: ReadonlyMap<Operation, number>;
      /** Keys whose changes differ between the orders that explain the history. All others changed exactly as in `store`. */
      readonly uncertainKeys: ReadonlySet<ByteString>;
      /** Other writes without a response may have made later revisions. */
      readonly mayContinue: boolean;
    }
  | {readonly kind: 'violation'; readonly steps: number; readonly violation: Violation}
  | {readonly kind: 'unknown'; readonly steps: number; readonly reason: Violation['reason']};

/** Operation ids of a linearization that a violation shows at most: the last ones before it. */
const ORDER_SIZE_MAX = 200;
const PARTIALS_MAX = 8;

/** Judges the history by revisions. Operations in order of ids. */
export function checkByRevision(operations: readonly Operation[], options: SweepOptions): SweepResult {
  const {initial, withSerializable = false} = options;
  const built = buildIndex(operations, {baseRevision: initial?.revision ?? 1, withSerializable});
  if ('violation' in built) return {kind: 'violation', steps: 0, violation: built.violation};
  const keys = new Set<ByteString>();
  for (const {request} of operations) forEachPut(request, ({key}) => keys.add(key));
  return new Sweep(built.index, new ReplayStore(keys, initial?.revision, initial?.kvs), options).run();
}

/** Other choices are tried with this part of the steps at most; the search, which can also prove a violation, has the rest. */
const RETRY_SHARE = 4;
/** The first pass tries each write without a response for each revision without a write. With thousands of both, that would take minutes. */
const CANDIDATES_FREE = 100_000;
const CANDIDATES_PER_STEP = 10;

/** Scanning so many keys takes as long as a step with a single key. */
const KEYS_PER_STEP = 32;

function scansKeys(request: KvStep): boolean {
  if (request.kind === 'txn') return [...request.success, ...request.failure].some(scansKeys);
  return (request.kind === 'range' || request.kind === 'delete-range') && hasEnd(request.end);
}

/** Most steps try a write without a response. If those scan a large store, the whole budget would take many minutes. */
function costOfStep(open: readonly Operation[], keyCount: number): number {
  const scanCount = open.filter(({request}) => scansKeys(request)).length;
  return 1 + Math.floor((scanCount * keyCount) / (KEYS_PER_STEP * Math.max(1, open.length)));
}

type UnansweredOrNot = Call<Operation, KvResponse>;

/** An operation that does not fit the store as replayed. */
interface Misfit {
  /** Does it fit no order that explains the operations before it? */
  readonly isCertain: boolean;
  /** Its request; undefined if no write fills a hole. */
  readonly request: KvStep | undefined;
  readonly violation: Violation;
}

class Sweep {
  private readonly index: RevisionIndex;
  private readonly store: ReplayStore;
  private readonly stepsMax: number;
  private readonly taint = new Taint();
  private readonly choices: Choices;
  private readonly log: LogOrder | undefined;
  private knownEvidence: Evidence | undefined;
  /** Offsets of unanswered writes that fill a hole in every order. */
  private readonly certain = new Map<Operation, number>();
  /** Offsets of unanswered writes as the replay stands, certain or chosen. */
  private readonly used = new Map<Operation, number>();
  private readonly filledBy: (Operation | undefined)[] = [];
  /** No response tells twins apart, but the events of a watch have their values. */
  private readonly keysOfTwins = new Set<ByteString>();
  private steps = 0;
  /** The offset of the first choice; 0 while none was made. */
  private firstChoice = 0;
  /** The last offset after which the store was certain. */
  private cleanOffset = 0;

  constructor(index: RevisionIndex, store: ReplayStore, {stepsMax, committed}: SweepOptions) {
    this.index = index;
    this.store = store;
    this.stepsMax = Math.ceil(stepsMax / costOfStep(index.unknowns, store.keys.length));
    this.choices = new Choices(store.keys);
    this.log = committed && new LogOrder(committed);
  }

  run(): SweepResult {
    const {span} = this.index;
    let visited = -1;
    let triedCount = 0;
    for (let offset = 0; offset <= span; offset++) {
      const candidateCount = this.index.writeAt[offset] === -1 ? this.index.unknowns.length : 0;
      if (offset <= visited) this.steps += 1 + candidateCount;
      else {
        visited = offset;
        triedCount += candidateCount;
      }
      if (triedCount > CANDIDATES_FREE + this.stepsMax * CANDIDATES_PER_STEP) {
        const reason = {
          rule: 'too-many-open-writes',
          steps: this.stepsMax,
          writeCount: this.index.unknowns.length,
        } as const;
        return {kind: 'unknown', steps: this.steps, reason};
      }
      let misfit = this.visitWrite(offset) ?? this.visitReads(offset);
      while (misfit !== undefined) {
        if (misfit.isCertain) return {kind: 'violation', steps: this.steps, violation: misfit.violation};
        const mayRetry = this.steps < this.stepsMax / RETRY_SHARE;
        const retried = mayRetry ? this.choices.retry(misfit.request, this.cleanOffset) : undefined;
        if (retried !== undefined) {
          this.steps++;
          this.rewind(retried.offset - 1);
          this.taint.restore(retried.taint);
          this.apply(retried.candidate.operation, retried.candidate.changes, retried.offset);
          offset = retried.offset;
          misfit = this.visitReads(offset);
          continue;
        }
        // The stretch ends with an answer: a hole at its end would not have to be filled.
        offset = Math.max(offset, visited);
        while (this.isEmptyHole(offset)) offset++;
        visited = offset;
        const ended = this.searchAgain(offset, misfit);
        if (ended !== undefined) return ended;
        misfit = undefined;
      }
      if (this.taint.isClean()) this.cleanOffset = offset;
    }
    const {steps, store, used: filled, taint, index} = this;
    assert(store.revision === index.baseRevision + span, 'the replay has not reached the last revision');
    assert(filled.size === index.holeCount[span], 'not every revision has exactly one write');
    return {
      kind: 'ok',
      steps,
      store,
      filled,
      uncertainKeys: new Set([...taint.ever, ...this.keysOfTwins]),
      mayContinue: filled.size < index.unknowns.length,
    };
  }

  private visitWrite(offset: number): Misfit | undefined {
    const place = this.index.writeAt[offset] as number;
    if (place < 0) return offset === 0 ? undefined : this.fillHole(offset);
    const write = this.index.answered[place] as Answered;
    this.log?.advance(offset, [write]);
    return this.verify(write);
  }

  private visitReads(offset: number): Misfit | undefined {
    const {index} = this;
    const to = index.readsFrom[offset + 1] as number;
    for (let i = index.readsFrom[offset] as number; i < to; i++) {
      const misfit = this.verify(index.answered[index.reads[i] as number] as Answered);
      if (misfit !== undefined) return misfit;
    }
    return undefined;
  }

  /** Recomputes a response, and applies the operation if it is a write. */
  private verify(entry: Answered): Misfit | undefined {
    const {store, taint} = this;
    const {request} = entry.operation;
    const effect = evaluate(store, request, entry.response);
    const fits =
      effect !== undefined &&
      effect.changes.length > 0 === entry.isWrite &&
      equalResponses(effect.response, entry.response);
    if (fits) {
      if (entry.isWrite) store.append(effect.changes);
      assert(store.revision === entry.response.revision, 'replayed at another revision', {id: entry.operation.id});
      if (!taint.isClean()) taint.clear(request, entry.response);
      return undefined;
    }
    const {operation, isWrite, response} = entry;
    const compared = wrongComparisons(store, request, response, effect?.response);
    const facts = {operation, isWrite, response, expected: effect?.response, compared, revision: store.revision};
    return {
      request,
      isCertain: !taint.touches(request),
      violation: {
        reason: {rule: 'response-does-not-fit', ...facts},
        operations: [entry.operation.id, ...this.lastWritersOf(request)],
        linearizations: [this.orderBefore(entry.offset - (entry.isWrite ? 1 : 0))],
      },
    };
  }

  /** Finds a write without a response for a revision that no other write has. */
  private fillHole(offset: number): Misfit | undefined {
    const {index, store, taint, evidence, certain, used} = this;
    const context = {index, store, taint, evidence, certain, used};
    const {fitting, elsewhere} = findCandidates(context, offset);
    const [first] = fitting;
    if (first === undefined) {
      const revision = index.baseRevision + offset;
      const shows = this.firstBehind(offset);
      return {
        request: undefined,
        isCertain: elsewhere.length === 0,
        violation: {
          reason: {rule: 'revision-without-write', revision, operation: shows.operation},
          operations: [shows.operation.id],
          linearizations: [this.orderBefore(offset - 1)],
        },
      };
    }
    const logged = this.log?.advance(offset, fitting);
    if (elsewhere.length === 0 && (fitting.length === 1 || areTwins(evidence, fitting))) {
      certain.set(first.operation, offset);
      if (fitting.length > 1) for (const {key} of first.changes) this.keysOfTwins.add(key);
      // Who it was is certain; what it changed is not where it depends on what is not.
      if (taint.touches(first.operation.request)) taint.add(first.operation.request, store.keys);
      this.apply(first.operation, first.changes, offset);
      return undefined;
    }
    if (this.firstChoice === 0) this.firstChoice = offset;
    for (const {operation} of fitting) taint.add(operation.request, store.keys);
    for (const operation of elsewhere) taint.add(operation.request, store.keys);
    const ranked = rankCandidates(context, fitting, logged);
    const [chosen = first] = ranked;
    this.choices.push(offset, ranked, taint.save());
    this.apply(chosen.operation, chosen.changes, offset);
    return undefined;
  }

  /** Rolls back everything after an offset. */
  private rewind(offset: number): void {
    this.store.truncate(this.index.baseRevision + offset);
    for (const [operation, at] of this.used) if (at > offset) this.used.delete(operation);
  }

  private apply(operation: Operation, changes: readonly KvChange[], offset: number): void {
    assert(this.index.writeAt[offset] === -1, 'a revision gets a second write');
    assert(!this.used.has(operation), 'a write without a response takes effect twice');
    this.store.append(changes);
    assert(this.store.revision === this.index.baseRevision + offset, 'a hole is filled out of order');
    this.used.set(operation, offset);
    this.filledBy[offset] = operation;
  }

  /**
   * Other choices did not help. The search decides from the place where the store was certain, with everything that may
   * be unused there; where that says too little, from before the first choice.
   */
  private searchAgain(to: number, misfit: Misfit): SweepResult | undefined {
    for (const from of [this.cleanOffset, this.firstChoice - 1]) {
      const isWhole = from === this.firstChoice - 1;
      const {result, calls} = this.searchStretch(from, to);
      if (result.kind === 'unknown') {
        const {steps, index} = this;
        const revisions = {from: index.baseRevision + from, to: index.baseRevision + to};
        return {kind: 'unknown', steps, reason: {rule: 'revisions-not-decided', ...revisions, steps}};
      }
      if (result.kind === 'violation') {
        // The start of a short stretch is certain, but its past need not be.
        if (!isWhole && readsPast(calls)) continue;
        const before = this.orderBefore(from);
        const idOf = (place: number) => (calls[place] as UnansweredOrNot).id;
        const linearizations = result.partials
          .slice(0, PARTIALS_MAX)
          .map((partial) => [...before, ...partial.map(idOf)].slice(-ORDER_SIZE_MAX));
        const stuck = calls[result.stuckAt ?? -1];
        const violation =
          stuck === undefined
            ? misfit.violation
            : {
                reason: {rule: 'operation-fits-no-order', operation: stuck.input} as const,
                operations: [stuck.id],
              };
        return {kind: 'violation', steps: this.steps, violation: {...violation, linearizations}};
      }
      // A short stretch may use again what was chosen before it: then only the whole uncertain stretch gives a verdict.
      const usesTwice = result.linearization.some((place) => this.isUsedBefore(calls[place] as UnansweredOrNot, from));
      if (!usesTwice || isWhole) return this.adopt(calls, result.linearization, from, to);
    }
    return undefined;
  }

  private isUsedBefore({input}: UnansweredOrNot, from: number): boolean {
    return (this.used.get(input) ?? from + 1) <= from;
  }

  private searchStretch(from: number, to: number) {
    const {index, evidence, certain} = this;
    const {baseRevision} = index;
    const calls = this.callsOfStretch(from, to);
    const base = this.store.at(baseRevision + from) ?? this.store;
    const model = etcdModel({
      base,
      mayTakeEffectAt(operation, revision) {
        const offset = revision - baseRevision;
        if (offset > to || index.writeAt[offset] !== -1) return false;
        const known = certain.get(operation);
        if (known !== undefined) return known === offset;
        return operation.callUs <= (index.deadlineUs[offset] as number) && mayClaim(evidence, operation, revision);
      },
      mayChange: (revision, changes) => evidence.shows(changes, revision),
      twinKey: (operation) => (certain.has(operation) ? undefined : evidence.twinKey(operation)),
    });
    const result = searchPartition(model, calls, Math.max(0, this.stepsMax - this.steps));
    this.steps += result.steps;
    return {calls, result};
  }

  /** Answered operations at offsets above `from` up to `to`, timed by position; unanswered ones, possible all along. */
  private callsOfStretch(from: number, to: number): UnansweredOrNot[] {
    const {index} = this;
    const calls: UnansweredOrNot[] = [];
    const add = (operation: Operation, time: number, output: KvResponse | undefined) => {
      const returnAt = output === undefined ? undefined : time;
      calls.push({id: operation.id, client: operation.client, input: operation, output, callAt: time, returnAt});
    };
    for (const operation of index.unknowns) {
      if ((this.certain.get(operation) ?? to) > from) add(operation, -1, undefined);
    }
    for (let offset = from + 1; offset <= to; offset++) {
      const place = index.writeAt[offset] as number;
      if (place >= 0) {
        const {operation, response} = index.answered[place] as Answered;
        add(operation, offset * 2, response);
      }
      for (let i = index.readsFrom[offset] as number; i < (index.readsFrom[offset + 1] as number); i++) {
        const {operation, response} = index.answered[index.reads[i] as number] as Answered;
        add(operation, offset * 2 + 1, response);
      }
    }
    return calls;
  }

  /** Replays the order that the search found after the offset `from`. */
  private adopt(calls: readonly UnansweredOrNot[], order: readonly number[], from: number, to: number): undefined {
    const {baseRevision} = this.index;
    this.rewind(from);
    this.choices.drop(from);
    for (const place of order) {
      const {input, output} = calls[place] as UnansweredOrNot;
      const changes = evaluate(this.store, input.request)?.changes ?? [];
      if (changes.length === 0) continue;
      if (output !== undefined) this.store.append(changes);
      else this.apply(input, changes, this.store.revision + 1 - baseRevision);
    }
    assert(this.store.revision === baseRevision + to, 'an adopted order ends at another revision', {to});
    // Another order may have used any of them.
    for (const {input, output} of calls) if (output === undefined) this.taint.add(input.request, this.store.keys);
  }

  private get evidence(): Evidence {
    this.knownEvidence ??= new Evidence(this.index, this.store.keys);
    return this.knownEvidence;
  }

  private isEmptyHole(offset: number): boolean {
    const {writeAt, readsFrom} = this.index;
    return writeAt[offset] === -1 && offset > 0 && readsFrom[offset] === readsFrom[offset + 1];
  }

  /** The first operation with a response at or after an offset. */
  private firstBehind(offset: number): Answered {
    const {index} = this;
    let at = offset;
    while (this.isEmptyHole(at)) at++;
    const write = index.writeAt[at] as number;
    return index.answered[write >= 0 ? write : (index.reads[index.readsFrom[at] as number] as number)] as Answered;
  }

  /** Ids of the last operations in the order as replayed, up to this offset. */
  private orderBefore(offset: number): number[] {
    const {index} = this;
    const ids: number[] = [];
    for (let at = offset; at >= 0 && ids.length < ORDER_SIZE_MAX; at--) {
      for (let i = (index.readsFrom[at + 1] as number) - 1; i >= (index.readsFrom[at] as number); i--) {
        ids.push((index.answered[index.reads[i] as number] as Answered).operation.id);
      }
      const write = index.writeAt[at] as number;
      const writer = write >= 0 ? (index.answered[write] as Answered).operation : this.filledBy[at];
      if (writer !== undefined) ids.push(writer.id);
    }
    return ids.slice(0, ORDER_SIZE_MAX).reverse();
  }

  /** The writer of the current pair of the request's single key, for the report. */
  private lastWritersOf(request: KvStep): number[] {
    if (request.kind === 'txn' || request.kind === 'lease-revoke') return [];
    const kv = this.store.get(request.key);
    if (kv === undefined) return [];
    const offset = kv.modRevision - this.index.baseRevision;
    const write = this.index.writeAt[offset] ?? -1;
    const writer = write >= 0 ? this.index.answered[write]?.operation : this.filledBy[offset];
    return writer === undefined ? [] : [writer.id];
  }
}

function readsPast(calls: readonly Call<Operation, unknown>[]): boolean {
  return calls.some(({input}) => mentionsPast(input.request));
}

function mentionsPast(request: KvStep): boolean {
  if (request.kind === 'range') return (request.revision ?? 0) > 0;
  return request.kind === 'txn' && [...request.success, ...request.failure].some(mentionsPast);
}
