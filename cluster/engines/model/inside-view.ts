// cluster/engines/model/inside-view.ts: what is known about the members of the model by looking into them: every step of raft,
// every applied entry, and their stores. Looking changes no event of the run.

import {must} from '../../../base/assert.ts';
import {type Promised, resolved} from '../../../base/env/sync.ts';
import type {MemberId} from '../../../base/ids.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import {isOf0} from '../../../server-core/release/release.ts';
import type {ServerObserver} from '../../../server-core/server/observer.ts';
import type {EtcdServer} from '../../../server-core/server/server.ts';
import type {ProgramPlace} from '../../control/members/member-program.ts';
import type {MembersView} from '../../control/members/observed-cluster.ts';
import {AwaitedStates} from '../../evidence/awaited-states.ts';
import {ClusterRecording} from '../../evidence/cluster-recording.ts';
import {restoredDatabase} from '../../evidence/copied-database.ts';
import {type FinalState, finalStatesOf} from '../../evidence/final-state.ts';
import {type PendingWatches, pendingWatches, writesOf} from '../../evidence/late-watches.ts';
import {LogLineages} from '../../evidence/log-lineages.ts';
import {judgeRebuilt} from '../../evidence/rebuilt-state.ts';
import {recordEnd} from '../../evidence/record-end.ts';
import type {EndOfRun, MemberInsides, RestoreSpec, StartSpec} from '../../port.ts';
import type {ModelMember} from './model-member.ts';
import type {SimulatedOptions} from './simulated-options.ts';

export class InsideView implements MembersView, MemberInsides {
  private readonly isObserved: boolean;
  readonly lineages: LogLineages;
  readonly recording: ClusterRecording;
  readonly states = new AwaitedStates();
  /** The initial state is known from the moment in which a member serves. */
  readonly hasInitialState = true;
  private readonly cluster: ProgramPlace;
  private readonly members: ReadonlyMap<string, ModelMember>;
  private readonly steps: SimulatedOptions['steps'];
  /** What reading the final states has shown. */
  private unreadable: readonly Finding[] = [];

  constructor(cluster: ProgramPlace, members: ReadonlyMap<string, ModelMember>, options: SimulatedOptions) {
    const {sim, nowUs, place} = cluster;
    this.cluster = cluster;
    this.members = members;
    this.isObserved = options.isObserved !== false;
    this.steps = options.steps;
    this.steps?.changes.listen(sim.trace, nowUs);
    this.lineages = new LogLineages(place);
    this.recording = new ClusterRecording(nowUs, sim.network.hostAt);
  }

  recorded(event: TimelineEvent): void {
    this.recording.timeline(event);
  }

  starting(name: string, {release, forceNewCluster}: StartSpec): void {
    const member = must(this.members.get(name), 'a member that starts was named');
    const isConverted = isOf0(member.etcd.release ?? release) && !isOf0(release);
    if ([...this.members.values()].every(({lineage}) => lineage === undefined)) this.recording.emptied();
    if (forceNewCluster || isConverted || member.lineage === undefined) member.lineage = this.lineages.current;
    if (isConverted) member.lineage.invariants.continueOther();
  }

  /** The observer of the process that the member is about to start. */
  observer(member: ModelMember, spec: StartSpec): ServerObserver | undefined {
    const {recorder, nowUs, sim} = this.cluster;
    const {recording, states, steps} = this;
    return this.isObserved
      ? member.observer(spec, {recorder, nowUs, recording, states, steps, trace: sim.trace})
      : undefined;
  }

  idOf(member: string): MemberId | undefined {
    return this.recording.ids.get(member);
  }

  /** Compares the database that a restore has written with its snapshot. */
  restored({name, etcd}: ModelMember, snapshot: Uint8Array, spec: RestoreSpec): void {
    if (!this.isObserved || etcd.machine.disk.hasLied) return;
    const {files, recorder} = this.cluster;
    const database = must(files.read(name, 'member/snap/db'), 'a restore writes a database');
    const judge = {
      member: name,
      agreement: this.lineages.current.agreement,
      leftOut: recorder.leftOut,
      hasExemptions: recorder.hasExemptions,
    };
    judgeRebuilt(judge, 'restore', [restoredDatabase(snapshot, database, spec)]);
  }

  server(name: string): EtcdServer | undefined {
    return this.members.get(name)?.etcd.server;
  }

  isCurrent(name: string): boolean {
    return this.members.get(name)?.lineage === this.lineages.current;
  }

  excuseData(name: string): void {
    must(this.members.get(name), 'a member with data was named').store.isDamaged = true;
  }

  startLineage(isSame = false): void {
    const {current} = this.lineages;
    if (isSame) for (const member of this.members.values()) if (member.lineage === current) member.renew();
    this.lineages.start(isSame);
    this.recording.recovered();
  }

  get observed(): readonly Finding[] {
    const {findings} = this.lineages;
    return this.unreadable.length === 0 ? findings : [...findings, ...this.unreadable];
  }

  get forgetful(): ReadonlySet<string> {
    return this.lineages.current.invariants.forgetful;
  }

  /** Running servers, with the names of their members. */
  get running(): readonly {readonly name: string; readonly server: EtcdServer}[] {
    return [...this.members.values()].flatMap(({name, etcd: {server}}) =>
      server === undefined ? [] : [{name, server}],
    );
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    const {cluster, running} = this;
    // Without a history nothing needs the keys, and they can be gigabytes.
    const readable = this.isObserved ? running : [];
    // The run does not wait for a member whose disk has made it exit: it may run again, and still lack entries.
    const all = readable.filter(({name}) => this.isCurrent(name) && (!isIdle || this.isCaughtUp([name])));
    const {finalStates, unreadable} = finalStatesOf({all});
    const atUs = cluster.nowUs();
    this.unreadable = unreadable.slice(0, 1).map((one) => finding('store-unreadable', {...one, atUs}));
    return resolved(this.seen(finalStates, isIdle));
  }

  appliedSoFar(): EndOfRun {
    return this.seen([], false);
  }

  private seen(finalStates: readonly FinalState[], isIdle: boolean): EndOfRun {
    const {cluster, lineages, recording, running} = this;
    for (const {name, server} of running) {
      if (cluster.historyOf(name).recorder === cluster.recorder) recording.seeRoom(name, server);
    }
    const {operations} = cluster.recorder;
    const {generations} = lineages;
    return recordEnd({operations, generations, finalStates, isIdle, databaseRooms: recording.databaseRooms});
  }

  pendingWatches(): PendingWatches | undefined {
    const generation = must(this.lineages.generations.at(-1), 'there is always one');
    return pendingWatches(this.cluster.watches, generation.sinceUs, writesOf(generation));
  }

  leader(): string | undefined {
    let found: string | undefined;
    let highestTerm = -1;
    for (const {name, etcd} of this.members.values()) {
      const progress = this.isCurrent(name) ? etcd.progress : undefined;
      if (progress?.isLeader !== true || progress.term <= highestTerm) continue;
      found = name;
      highestTerm = progress.term;
    }
    return found;
  }

  databaseBytesMax(member: string): number {
    return this.recording.databaseBytesMax(member);
  }

  isCaughtUp(names: readonly string[]): boolean {
    const progressOf = (name: string) => this.members.get(name)?.etcd.progress;
    const leader = this.leader();
    const committed = leader === undefined ? undefined : progressOf(leader)?.committed;
    return names.every((name) => !this.isCurrent(name) || (progressOf(name)?.applied ?? -1) === committed);
  }
}
