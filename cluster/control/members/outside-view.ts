// cluster/control/members/outside-view.ts: what can be known about members without looking into them: their status, the data
// with which a cluster began, and their final states. It consists of fibers, so it runs on both clocks.

import {must} from '../../../base/assert.ts';
import {sleepUs} from '../../../base/env/fiber.ts';
import {Promised, resolved} from '../../../base/env/sync.ts';
import type {MemberId} from '../../../base/ids.ts';
import {writesInHistory} from '../../../checkers/check-run.ts';
import {isOpenWrite} from '../../../checkers/kv/persisted-order.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {isNoteAbout} from '../../../history/notes.ts';
import type {KvStep} from '../../../history/operation.ts';
import type {StoreState} from '../../../history/run-record.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import {isV2Only} from '../../../server-core/release/released.ts';
import type {FinalState} from '../../evidence/final-state.ts';
import {type PendingWatches, pendingWatches} from '../../evidence/late-watches.ts';
import {recordEnd} from '../../evidence/record-end.ts';
import type {ClusterPort, EndOfRun, Host, StartSpec} from '../../port.ts';
import {clientAddress} from '../../protocol/etcdctl/commands.ts';
import {readFinalStates} from './final-states.ts';
import type {MembersView} from './observed-cluster.ts';
import {StatusWatch} from './status-watch.ts';

/** How often the view looks whether a member of a restored cluster has begun to serve. */
const LOOK_EVERY_US = 1_000;

export type SeenCluster = Pick<
  ClusterPort,
  'nowUs' | 'host' | 'recorder' | 'watches' | 'serving' | 'urls' | 'otherPeerUrl' | 'removalOf'
>;

export interface OutsideViewOptions {
  /** False: members get no requests for their status, so leader() and isCaughtUp() have no answer. */
  readonly asksForStatus: boolean;
  /** Stops every host outside the cluster, but leaves its connections open. */
  readonly stopHosts: () => void;
}

interface RunningProcess {
  readonly release: string;
}

export class OutsideView implements MembersView {
  readonly states: MembersView['states'] = undefined;
  private readonly cluster: SeenCluster;
  private readonly options: OutsideViewOptions;
  private readonly status: StatusWatch;
  private readonly running = new Map<string, RunningProcess>();
  private ownHost: Host | undefined;
  /** A restore begins a new one. */
  private readonly generations: {readonly sinceUs: number; initial: StoreState | undefined}[] = [
    {sinceUs: 0, initial: undefined},
  ];

  constructor(cluster: SeenCluster, options: OutsideViewOptions) {
    this.cluster = cluster;
    this.options = options;
    this.status = new StatusWatch(cluster, () => this.writtenIndex());
  }

  get observed(): readonly Finding[] {
    return [];
  }

  get forgetful(): ReadonlySet<string> {
    return new Set();
  }

  excuseData(_member: string): void {
    // No check of this view compares the data of members directly.
  }

  /** The writes that led the present cluster to these states, in the order of its log; undefined: not known. */
  protected writesBefore(_finalStates: readonly FinalState[]): readonly KvStep[] | undefined {
    return undefined;
  }

  /** The write requests in the committed log of this generation, whatever their effect; undefined: not known. */
  protected committedIn(_generation: number): readonly KvStep[] | undefined {
    return undefined;
  }

  /** The highest index that any member of the present cluster has written; undefined: not known. */
  protected writtenIndex(): number | undefined {
    return undefined;
  }

  private get host(): Host {
    this.ownHost ??= this.cluster.host('status');
    return this.ownHost;
  }

  starting(member: string, {release}: StartSpec): void {
    const process: RunningProcess = {release};
    this.running.set(member, process);
    const isRunning = (): boolean => this.running.get(member) === process;
    if (this.options.asksForStatus)
      this.host.spawn(`status of ${member}`, (env) =>
        this.status.follow(env, member, clientAddress(member), isRunning),
      );
    if (!this.hasInitialState) this.readInitialState(member, release, isRunning);
  }

  ended(member: string): void {
    this.running.delete(member);
    this.status.forget(member);
  }

  idOf(member: string): MemberId | undefined {
    return this.status.idOf(member);
  }

  recorded(event: TimelineEvent): void {
    if (isNoteAbout(event, 'snapshot-installed')) this.status.installed(event.member, event.about.index);
  }

  startLineage(): void {
    this.generations.push({sinceUs: this.cluster.nowUs(), initial: undefined});
  }

  get hasInitialState(): boolean {
    return this.generations.length === 1 || this.generations.at(-1)?.initial !== undefined;
  }

  /** The first member that serves shows with which data the cluster began. */
  private readInitialState(member: string, release: string, isRunning: () => boolean): void {
    const {cluster} = this;
    const generation = must(this.generations.at(-1), 'there is always one');
    this.host.spawn(`initial state of ${member}`, function* (env) {
      while (isRunning() && generation.initial === undefined) {
        if (cluster.serving.includes(member)) {
          const [state] = isV2Only(release)
            ? [{revision: 1, kvs: []}]
            : yield* readFinalStates(env, [member], cluster.recorder.root);
          if (state !== undefined) generation.initial ??= {revision: state.revision, kvs: state.kvs};
        }
        yield* sleepUs(env.clock, LOOK_EVERY_US);
      }
    });
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    // The checks take the final states for the last thing that happened, and reading them takes time.
    this.options.stopHosts();
    const {serving, recorder} = this.cluster;
    const unseen = {writes: undefined, compactions: undefined, authEntries: [], alarmChanges: []};
    const seen = this.generations.map((one) => ({...one, ...unseen}));
    const endWith = (finalStates: readonly FinalState[]): EndOfRun => {
      const generations = seen.map((one, at) => {
        const writes = one === seen.at(-1) ? this.writesBefore(finalStates) : undefined;
        const needsOrder = writes === undefined && recorder.operations.some(isOpenWrite);
        return {...one, writes, committed: needsOrder ? this.committedIn(at) : undefined};
      });
      return recordEnd({operations: recorder.operations, generations, finalStates, isIdle});
    };
    if (!isIdle) return resolved(endWith([]));
    const done = new Promised<EndOfRun>();
    this.cluster.host('end').spawn('final states', function* (env) {
      done.resolve(endWith(yield* readFinalStates(env, serving, recorder.root)));
    });
    return done;
  }

  /** Everything that was written follows from the responses of the clients. */
  pendingWatches(): PendingWatches | undefined {
    const {recorder, watches} = this.cluster;
    const {sinceUs, initial} = must(this.generations.at(-1), 'there is always one');
    const operations = recorder.operations.filter(({callUs}) => callUs >= sinceUs);
    const {leases, timeline} = recorder;
    return pendingWatches(watches, sinceUs, writesInHistory({operations, leases, timeline, initial}));
  }

  leader(): string | undefined {
    return this.status.leader();
  }

  databaseBytesMax(member: string): number {
    return this.status.databaseBytesMax(member);
  }

  /** A status says nothing about a write whose response came later. */
  isCaughtUp(members: readonly string[]): boolean {
    return this.status.isCaughtUp(members, this.cluster.recorder.lastReturnUs);
  }

  spareStatus(isSparing: boolean): void {
    this.status.isSparing = isSparing;
  }
}
