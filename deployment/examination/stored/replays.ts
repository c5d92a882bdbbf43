// deployment/examination/stored/replays.ts: brings each database of one history to later entries of its log, with the model.
// Members that are only behind then have the same data as the others.
import {InvariantError, must} from '../../../base/assert.ts';
import {type ModelState, withModel} from '../../../cluster/evidence/specification/model-state.ts';
import {BackendError} from '../../../server-core/backend/backend-error.ts';
import type {Entry} from '../../../server-core/raftpb/types.ts';
import {UnsimulatedData} from '../../files/unsimulated-data.ts';
import {DATABASE, databaseOf, type Input} from '../inputs/inputs.ts';
import {type ClusterLog, hasEffect} from './cluster-log.ts';
import {type Buckets, type Contents, contentsIn, NO_BUCKETS, readBuckets} from './contents.ts';
import type {HistoryState} from './history-state.ts';

/** A database from which the log can be replayed. */
export interface Base {
  /** Absent: the empty database with which the cluster began. */
  readonly input?: Input;
  readonly index: number;
}

const basesOf = ({history, log}: HistoryState): Base[] => [
  ...history.flatMap((input) => (input.survey.db ? [{input, index: input.survey.db.content.consistentIndex}] : [])),
  ...(log.beginsEmpty ? [{index: 0}] : []),
];

/** Throws UnsimulatedData. */
function execute(state: ModelState, entry: Entry): void {
  try {
    if (hasEffect(entry)) state.apply(entry);
  } catch (error) {
    throw error instanceof InvariantError ? new UnsimulatedData(error) : error;
  }
  state.events.length = 0;
}

export class Replays {
  /** The bases whose records etcd can read. */
  readonly bases: readonly Base[];
  /** The last entry to which any database can be brought. */
  readonly lastIndex: number;
  private readonly log: ClusterLog;
  private readonly release: string;
  private readonly known = new Map<Base, Map<number, Contents | undefined>>();

  constructor(state: HistoryState, release: string) {
    this.log = state.log;
    this.release = release;
    this.bases = basesOf(state).filter((base) => this.contentsAt(base, base.index) !== undefined);
    const reachOf = (base: Base): number => this.log.reachFrom(base.index);
    const farthest = this.bases
      .toSorted((a, b) => reachOf(b) - reachOf(a) || b.index - a.index)
      .find((base) => this.contentsAt(base, reachOf(base)) !== undefined);
    this.lastIndex = Math.max(farthest === undefined ? 0 : reachOf(farthest), ...this.bases.map(({index}) => index));
  }

  contentsAt(base: Base, to: number): Contents | undefined {
    const index = this.log.lastChange(base.index, to);
    const known = this.known.getOrInsertComputed(base, () => new Map<number, Contents | undefined>());
    if (!known.has(index)) known.set(index, this.readAt(base, index, contentsIn));
    return known.get(index);
  }

  /**
   * `later`: entries of another log, which follow those up to `to`.
   * Undefined: the database has records that etcd cannot read, or the model cannot execute an entry on it.
   */
  readAt<T>(
    {input, index: from}: Base,
    to: number,
    read: (buckets: Buckets) => T,
    later?: Iterable<Entry>,
  ): T | undefined {
    const file = input && must(databaseOf(input), 'a base has a database');
    try {
      if (later === undefined && this.log.lastChange(from, to) === from)
        return file === undefined ? read(NO_BUCKETS) : readBuckets(DATABASE, file, read);
      return withModel({release: this.release}, file, (state) => {
        for (const entry of this.log.between(from, to)) execute(state, entry);
        for (const entry of later ?? []) execute(state, entry);
        return read(state.applier.backend.batch);
      });
    } catch (error) {
      if (error instanceof BackendError) return undefined;
      throw error;
    }
  }
}
