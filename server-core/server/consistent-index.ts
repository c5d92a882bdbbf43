// server-core/server/consistent-index.ts: the last entry that the backend completely contains, in memory and as stored
// with the data. etcd: cindex, backend hooks; mvcc saveIndex up to 3.4.
import type {Fiber} from '../../base/env/fiber.ts';
import type {Backend} from '../backend/backend.ts';
import type {BatchTx} from '../backend/types.ts';
import type {ConfState} from '../raftpb/types.ts';
import type {VersionSwitches} from '../release/ledger/version.ts';
import {readConsistentIndex, readTerm, writeConfState, writeConsistentIndex, writeTerm} from '../schema/meta.ts';

export class ConsistentIndex {
  index = 0;
  term = 0;
  /** Set once a membership change was applied since the last start. */
  confState: ConfState | undefined;
  /** `index` is that of an entry whose data are not in the batch yet. */
  isAhead = false;
  private readonly behaviours: VersionSwitches;

  private constructor(behaviours: VersionSwitches) {
    this.behaviours = behaviours;
  }

  /** Reads what the backend holds. */
  static load(batch: BatchTx, behaviours: VersionSwitches): ConsistentIndex {
    const loaded = new ConsistentIndex(behaviours);
    loaded.reload(batch);
    return loaded;
  }

  reload(batch: BatchTx): void {
    this.index = readConsistentIndex(batch);
    if (this.behaviours.storesIndexBeforeCommits) this.term = readTerm(batch);
  }

  /**
   * An entry is about to be applied, and the lock is not held yet. True if the release already updates the hook, so
   * that any other commit stores it. etcd 3.5.0 to 3.5.2: applyEntryNormal (issue 13766).
   */
  announce(index: number, term: number): boolean {
    if (!this.behaviours.storesIndexBeforeData) return false;
    this.advance(index, term);
    this.isAhead = true;
    return true;
  }

  /** An entry was applied. */
  advance(index: number, term: number): void {
    this.index = index;
    this.term = term;
    this.isAhead = false;
  }

  /** The pre-commit hook, where the release has one. backend hooks: OnPreCommitUnsafe. */
  beforeCommit(batch: BatchTx): void {
    if (this.behaviours.storesIndexBeforeCommits) this.save(batch);
  }

  /** A transaction that changed keys or users ends. Up to 3.4 the index is stored then. mvcc: saveIndex. */
  afterWrite(batch: BatchTx): void {
    if (!this.behaviours.storesIndexBeforeCommits) this.save(batch);
  }

  /** Stores the index and commits. etcd: KV().Commit(). */
  *commit(backend: Backend): Fiber<void> {
    if (!this.behaviours.storesIndexBeforeCommits) {
      const batch = yield* backend.takeLock();
      this.save(batch);
      yield* backend.unlock();
    }
    yield* backend.commit();
  }

  /** Does only the term keep a newer index from being stored? */
  isHeldBack(batch: BatchTx): boolean {
    return this.isStale(batch) && this.index > readConsistentIndex(batch);
  }

  /** Is the stored pair of term and index not lower, on a release that then keeps it? */
  private isStale(batch: BatchTx): boolean {
    if (!this.behaviours.indexOnlyGrows) return false;
    const storedTerm = readTerm(batch);
    return this.term < storedTerm || (this.term === storedTerm && this.index <= readConsistentIndex(batch));
  }

  private save(batch: BatchTx): void {
    if (this.index === 0 || this.isStale(batch)) return;
    writeConsistentIndex(batch, this.index);
    if (!this.behaviours.storesIndexBeforeCommits) return;
    if (this.term > 0) writeTerm(batch, this.term);
    if (this.confState !== undefined) writeConfState(batch, this.confState);
  }
}
