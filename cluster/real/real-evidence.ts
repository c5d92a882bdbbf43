// cluster/real/real-evidence.ts: what the checks get from real members besides the responses: the data with which a cluster began, and its final states.
import {must} from '../../base/assert.ts';
import {writesInHistory} from '../../checkers/check-run.ts';
import {Promised} from '../../env/sync.ts';
import type {StoreState} from '../../history/run-record.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {type PendingWatches, pendingWatches} from '../evidence/late-watches.ts';
import {recordEnd} from '../evidence/record-end.ts';
import type {ClusterPort, EndOfRun} from '../port.ts';
import {readFinalStates} from './final-states.ts';

type ReadCluster = Pick<ClusterPort, 'nowUs' | 'host' | 'recorder' | 'watches' | 'serving'>;

export class RealEvidence {
  private readonly cluster: ReadCluster;
  /** A restore begins a new one. */
  private readonly generations: {readonly sinceUs: number; initial: StoreState | undefined}[] = [
    {sinceUs: 0, initial: undefined},
  ];

  constructor(cluster: ReadCluster) {
    this.cluster = cluster;
  }

  startLineage(): void {
    this.generations.push({sinceUs: this.cluster.nowUs(), initial: undefined});
  }

  get hasInitialState(): boolean {
    return this.generations.length === 1 || this.generations.at(-1)?.initial !== undefined;
  }

  /** The first member that serves shows with which data the cluster began. */
  readInitialState(member: string, release: string): void {
    const generation = this.generations.at(-1);
    if (generation === undefined || this.hasInitialState) return;
    if (isV2Only(release)) {
      generation.initial = {revision: 1, kvs: []};
      return;
    }
    const {recorder} = this.cluster;
    this.cluster.host(`initial state ${this.generations.length}`).spawn('initial state', function* (env) {
      const [state] = yield* readFinalStates(env, [member], recorder.root);
      if (state !== undefined) generation.initial ??= {revision: state.revision, kvs: state.kvs};
    });
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    const {operations, root} = this.cluster.recorder;
    const done = new Promised<EndOfRun>();
    const {serving} = this.cluster;
    // What real members apply cannot be seen.
    const generations = this.generations.map((one) => ({
      ...one,
      writes: undefined,
      compactions: undefined,
      authEntries: [],
      alarmChanges: [],
    }));
    this.cluster.host('end').spawn('final states', function* (env) {
      const finalStates = isIdle ? yield* readFinalStates(env, serving, root) : [];
      done.resolve(recordEnd({operations, generations, finalStates, isIdle}));
    });
    return done;
  }

  /** Everything that was written follows from the responses of the clients. */
  pendingWatches(): PendingWatches | undefined {
    const {sinceUs, initial} = must(this.generations.at(-1), 'there is always one');
    const operations = this.cluster.recorder.operations.filter(({callUs}) => callUs >= sinceUs);
    return pendingWatches(
      this.cluster.watches,
      sinceUs,
      writesInHistory({...this.cluster.recorder, operations, initial}),
    );
  }
}
