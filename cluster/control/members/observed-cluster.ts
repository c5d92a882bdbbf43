// cluster/control/members/observed-cluster.ts: the part of a cluster that is the same on both clocks: its history, the ends of
// its processes, and the view that says what is known about its members.

import type {Promised} from '../../../base/env/sync.ts';
import type {MemberId} from '../../../base/ids.ts';
import {rpcNameOf} from '../../../base/rpcs.ts';
import {switchedOff} from '../../../history/exemptions.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import type {PendingWatches} from '../../evidence/late-watches.ts';
import type {WatchRecording} from '../../evidence/record-watch.ts';
import {Recorder} from '../../evidence/recorder.ts';
import type {RemovalState} from '../../evidence/removals.ts';
import type {ClusterHistory, ClusterView, EndOfRun, MemberEnd, MemberUrls, Signal, StartSpec} from '../../port.ts';
import type {PayloadTap} from '../../protocol/wire/wire-network.ts';
import type {MemberState} from '../../setup/states.ts';
import {OtherClusters} from './other-clusters.ts';
import {isPanicOfRemovedMember} from './process-failure.ts';

/** A view, and what it is told by the cluster. */
export interface MembersView extends ClusterView {
  /** Called just before a process of a member of the cluster under test starts. */
  starting(member: string, spec: StartSpec): void;
  /** Called when that process has ended. */
  ended?(member: string): void;
  /** The id that the member had last. */
  idOf(member: string): MemberId | undefined;
  /** Called when the data directory of a member was removed. */
  emptied?(member: string): void;
  /** Receives each event of the timeline. */
  recorded?(event: TimelineEvent): void;
}

export abstract class ObservedCluster implements ClusterHistory, ClusterView {
  abstract readonly nowUs: () => number;
  protected abstract readonly view: MembersView;
  abstract urls(member: string): MemberUrls;
  abstract otherPeerUrl(member: string): string;
  readonly recorder: Recorder = new Recorder(
    () => this.nowUs(),
    (event) => this.view.recorded?.(event),
  );
  readonly watches: WatchRecording[] = [];
  protected readonly others: OtherClusters = new OtherClusters(this, () => this.nowUs());
  readonly historyOf: (member: string | undefined) => ClusterHistory = this.others.historyOf;
  /** What members logged last before they exited on their own. */
  private readonly exitMessages = new Map<string, string>();
  /** Of the last process of each member. */
  private readonly terminated = new Set<string>();
  private readonly left = new Set<string>();
  private readonly memberListeners: ((member: string, end: MemberEnd) => void)[] = [];
  private readonly programListeners: ((host: string, failure: Finding | undefined) => void)[] = [];

  /** Must be called just before the process of a member starts. */
  protected memberStarts(member: string, spec: StartSpec): void {
    for (const ofProcess of [this.exitMessages, this.terminated, this.left]) ofProcess.delete(member);
    this.recorder.removals.doubt(this.namesOf(member));
    this.others.started(member, spec);
    if (!this.others.has(member)) this.view.starting(member, spec);
    this.historyOf(member).recorder.event({kind: 'start', atUs: this.nowUs(), member, release: spec.release});
  }

  /** For a connection that carries the bytes of a binary. `tap` sees its payloads. */
  protected recordingMalformed(member: string, tap?: PayloadTap): PayloadTap {
    return {
      sent: (payload) => tap?.sent(payload),
      received: (payload) => tap?.received(payload),
      malformed: (path, problem) => {
        const {recorder} = this.historyOf(member);
        const method = rpcNameOf(path);
        if (problem !== 'endless') return recorder.unexpected(member, {method, problem});
        recorder.report(finding('stream-without-end', {...this.senderOf(member, method), method, atUs: this.nowUs()}));
      },
    };
  }

  /** Who sends a stream of this method that comes from that host, as far as it can be seen. */
  protected senderOf(host: string, _method: string): Pick<Finding, 'member' | 'program' | 'stack'> {
    return {member: host};
  }

  protected memberSignalled(member: string, signal: Signal): void {
    if (signal === 'SIGTERM') this.terminated.add(member);
  }

  hasLeft(member: string): boolean {
    return this.left.has(member);
  }

  protected memberEnded(member: string, told: MemberEnd): void {
    const end = this.others.has(member) ? told : this.withoutPanicOfRemoval(member, told);
    if (!this.others.has(member)) this.view.ended?.(member);
    const {how, message, lastWords} = end;
    if (lastWords !== undefined) this.exitMessages.set(member, lastWords);
    if (how === 'stop' && !this.terminated.has(member)) this.left.add(member);
    const said = lastWords === undefined ? {} : {lastWords};
    this.historyOf(member).recorder.event({kind: 'stop', atUs: this.nowUs(), member, how, message, ...said});
    for (const listener of this.memberListeners) listener(member, end);
  }

  removalOf(member: string): RemovalState | undefined {
    return this.recorder.removals.stateOf(this.namesOf(member));
  }

  private namesOf(member: string): (string | undefined)[] {
    return [this.view.idOf(member), this.urls(member).peerUrl, this.otherPeerUrl(member)];
  }

  /** The member would have stopped a moment later. */
  private withoutPanicOfRemoval(member: string, end: MemberEnd): MemberEnd {
    const {recorder} = this;
    const release = recorder.releaseOf(member);
    if (release === undefined || !isPanicOfRemovedMember(release, end) || this.removalOf(member) === undefined)
      return end;
    if (switchedOff(recorder.exemptions).includes('panic-after-removal')) return end;
    recorder.leftOut.add('panic-after-removal');
    const text = 'known bug, etcd #21966: the removed member exited with a panic instead of stopping';
    recorder.event({kind: 'note', atUs: this.nowUs(), member, text});
    return {how: 'stop', message: end.message, hadStarted: true};
  }

  protected stateWithoutProcess(member: string): MemberState {
    const message = this.exitMessages.get(member);
    return message === undefined ? {kind: 'down'} : {kind: 'exited', message};
  }

  protected programEnded(host: string, failure: Finding | undefined): void {
    for (const listener of this.programListeners) listener(host, failure);
  }

  onMemberEnd(listener: (member: string, end: MemberEnd) => void): void {
    this.memberListeners.push(listener);
  }

  onProgramEnd(listener: (host: string, failure: Finding | undefined) => void): void {
    this.programListeners.push(listener);
  }

  startLineage(isSame?: boolean): void {
    this.view.startLineage(isSame);
  }

  get hasInitialState(): boolean {
    return this.view.hasInitialState;
  }

  get observed(): readonly Finding[] {
    return this.view.observed;
  }

  get forgetful(): ReadonlySet<string> {
    return this.view.forgetful;
  }

  get states(): ClusterView['states'] {
    return this.view.states;
  }

  excuseData(member: string): void {
    this.view.excuseData(member);
  }

  endOfRun(isIdle: boolean): Promised<EndOfRun> {
    return this.view.endOfRun(isIdle);
  }

  pendingWatches(): PendingWatches | undefined {
    return this.view.pendingWatches();
  }

  leader(): string | undefined {
    return this.view.leader();
  }

  databaseBytesMax(member: string): number {
    return this.view.databaseBytesMax(member);
  }

  isCaughtUp(members: readonly string[]): boolean {
    return this.view.isCaughtUp(members);
  }

  spareStatus(isSparing: boolean): void {
    this.view.spareStatus?.(isSparing);
  }
}
