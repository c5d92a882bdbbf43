// cluster/control/members/members.ts: the members of a cluster while a plan runs. A supervisor (systemd, kubelet) restarts a member if nothing keeps it
// down. An exit that no fault and no step explains is a finding. An operator (cluster/operator) replaces binaries and stops members; each
// member has its own release over time.

import {assert, must} from '../../../base/assert.ts';
import {Signal} from '../../../base/env/fiber.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import {isOf0} from '../../../server-core/release/release.ts';
import type {EtcdServer} from '../../../server-core/server/server.ts';
import type {ClusterPort, MemberEnd, StartSpec} from '../../port.ts';
import type {FaultedMembers, Release} from '../faults/faulted-members.ts';
import {isFailedJoin, isStopBeforeReady} from './process-failure.ts';

/** How long the supervisor waits before it restarts a crashed member. */
const RESTART_US = 500_000;

/**
 * A member's relation to its cluster, according to the operator's steps: outside before it is added and after it is
 * removed.
 */
export type Membership = 'voter' | 'learner' | 'outside';

/** Something that is done to a member as long as there is a cause for it: several faults may want the same at a time. */
class Hold {
  private count = 0;

  get isActive(): boolean {
    return this.count > 0;
  }

  /** Adds a cause. The result ends it; `onLastEnd` runs when no other cause is left. */
  add(onLastEnd: () => void): Release {
    let hasEnded = false;
    this.count++;
    return () => {
      assert(!hasEnded, 'a hold ends once');
      hasEnded = true;
      this.count--;
      if (this.count === 0) onLastEnd();
    };
  }
}

/** One member over all its incarnations. */
export class Member {
  readonly name: string;
  private readonly port: ClusterPort;
  /** The binary of the next start. */
  release: string;
  /** The binary of the previous start. */
  ranBefore: string | undefined;
  membership: Membership;
  /** It is an initial member, or has a data directory from the beginning; otherwise it joins a running cluster. */
  isInitial: boolean;
  /** From this time on, starts have --force-new-cluster, until the member has led. */
  forcedAtUs: number | undefined;
  /** Clients do not use it, because its data may be wrong. */
  isDistrusted = false;
  /** The one in the member list. */
  peerUrl: string;
  /** Faults during which the supervisor does not start it. */
  readonly down = new Hold();
  readonly paused = new Hold();
  private isHeldDown = false;
  /** The expected message if its process exits on its own; undefined: it must not exit. */
  expectedEnd: string | undefined;
  /** The last line of a process that exited on its own as expected. */
  endedWith: string | undefined;
  startCount = 0;
  /** Its last message, if its process exited last because of its disk. */
  private diskError: string | undefined;

  constructor(port: ClusterPort, name: string, release: string, membership: Membership) {
    this.port = port;
    this.name = name;
    this.release = release;
    this.membership = membership;
    this.isInitial = membership !== 'outside';
    this.peerUrl = port.urls(name).peerUrl;
  }

  get isUp(): boolean {
    const {kind} = this.port.stateOf(this.name);
    return kind === 'starting' || kind === 'serving';
  }

  /** A member that was added has no name in the member list until it starts. etcd: EtcdServer.publish. */
  get listedName(): string {
    return this.isInitial || this.startCount > 0 ? this.name : '';
  }

  /** What its binary reports in /version. */
  get version(): string {
    return this.port.versionOf(this.release);
  }

  /** What `update-peer-url` replaces the present URL by. */
  get nextPeerUrl(): string {
    const {peerUrl} = this.port.urls(this.name);
    return this.peerUrl === peerUrl ? this.port.otherPeerUrl(this.name) : peerUrl;
  }

  /** The simulated server from inside; undefined while it is down or still reads its files, and if it is seen from outside. */
  get server(): EtcdServer | undefined {
    return this.port.inside?.server(this.name);
  }

  /** Why it does not serve, if its disk is the reason: it exits at each start. */
  get brokenBy(): string | undefined {
    return this.port.stateOf(this.name).kind === 'serving' ? undefined : this.diskError;
  }

  exited({cause}: MemberEnd): void {
    const state = this.port.stateOf(this.name);
    this.diskError = cause === 'disk' && state.kind === 'exited' ? state.message : undefined;
  }

  /** The operator wants it down: the supervisor does not start it. */
  get isHeld(): boolean {
    return this.isHeldDown;
  }

  hold(): void {
    this.isHeldDown = true;
  }

  free(): void {
    this.isHeldDown = false;
  }

  /** A voter whose data is trusted: clients and etcdctl may use it. */
  get isForClients(): boolean {
    return this.membership === 'voter' && !this.isDistrusted;
  }

  /** Part of the cluster, and not stopped on purpose. */
  get isWanted(): boolean {
    return this.membership !== 'outside' && !this.isHeld;
  }
}

export interface MembersOptions {
  readonly port: ClusterPort;
  /** The initial members. */
  readonly names: readonly string[];
  /** Members that may be added later; their machines exist. */
  readonly joining: readonly string[];
  readonly release: string;
  /** How the next process of a member is started. */
  readonly specOf: (member: Member) => StartSpec;
  /** The faults that are not in the timeline yet. */
  readonly unfinishedFaults: () => readonly TimelineEvent[];
  /** A process has ended; `isExplained`: because of a fault or the plan. */
  readonly ended: (member: Member, end: MemberEnd, isExplained: boolean) => void;
}

export class Members implements FaultedMembers {
  /** Initial members first; includes those that are not yet or no longer part of the cluster. */
  readonly everyone: readonly Member[];
  /** Unexplained exits. */
  readonly findings: Finding[] = [];
  /** Notified when a process ends. */
  readonly ended = new Signal();
  private readonly options: MembersOptions;
  private hasConverted = false;

  constructor(options: MembersOptions) {
    this.options = options;
    const {port, names, joining, release} = options;
    const make = (name: string, membership: Membership): Member => {
      port.urls(name);
      return new Member(port, name, release, membership);
    };
    const initial = names.map((name) => make(name, 'voter'));
    const others = joining.map((name) => make(name, 'outside'));
    for (const member of others) member.hold();
    this.everyone = [...initial, ...others];
    port.onMemberEnd((name, end) => this.onEnd(this.named(name), end));
  }

  /** The current members of the cluster, according to the operator's steps. */
  get all(): readonly Member[] {
    return this.everyone.filter(({membership}) => membership !== 'outside');
  }

  named(name: string): Member {
    return must(
      this.everyone.find((member) => member.name === name),
      'no member of that name',
      {name},
    );
  }

  specOf(name: string): StartSpec {
    return this.options.specOf(this.named(name));
  }

  /** Starts all initial members. */
  startAll(): void {
    for (const member of this.all) this.start(member);
  }

  start(member: Member): void {
    if (member.isUp) return;
    const {port, specOf} = this.options;
    if (!this.hasConverted && isOf0(member.ranBefore ?? member.release) && !isOf0(member.release)) {
      // Indexes of the v2 API begin again with the converted data.
      this.hasConverted = true;
      port.startLineage();
    }
    member.startCount++;
    port.start(member.name, specOf(member));
    member.ranBefore = member.release;
    if (member.paused.isActive) port.signal(member.name, 'SIGSTOP');
  }

  /** The names of the current members, for faults. */
  get names(): readonly string[] {
    return this.all.map(({name}) => name);
  }

  takeDown(name: string, how: 'kill' | 'power-off'): Release {
    const {port} = this.options;
    const release = this.keepDown(name);
    if (how === 'kill') port.signal(name, 'SIGKILL');
    else port.machines?.machine(name).powerOff();
    return release;
  }

  pause(name: string): Release {
    const {port} = this.options;
    port.signal(name, 'SIGSTOP');
    return this.named(name).paused.add(() => port.signal(name, 'SIGCONT'));
  }

  keepDown(name: string): Release {
    const member = this.named(name);
    return member.down.add(() => this.startIfFree(member));
  }

  bringBack(name: string): Release {
    return () => this.startIfFree(this.named(name));
  }

  /** Starts it if it is down and nothing keeps it down. */
  startIfFree(member: Member): void {
    if (!member.down.isActive && !member.isHeld) this.start(member);
  }

  /** The operator wants it up again. */
  letRun(member: Member): void {
    member.free();
    this.startIfFree(member);
  }

  /** SIGTERM: a running server stops in order, one that is still starting exits immediately. */
  stop(member: Member): void {
    this.options.port.signal(member.name, 'SIGTERM');
  }

  kill(member: Member): void {
    this.options.port.signal(member.name, 'SIGKILL');
  }

  /** The leader of the highest term that any member reports. */
  leader(): Member | undefined {
    const name = this.options.port.leader();
    return name === undefined ? undefined : this.named(name);
  }

  private onEnd(member: Member, end: MemberEnd): void {
    const {port, ended} = this.options;
    this.ended.notify();
    member.exited(end);
    const {cause, message = ''} = end;
    const isTooEarly = cause !== undefined && (isJoinTooEarly(member, end) || this.hasJoinLostPeers(member, end));
    // What the model reports as a refusal can be a panic of a binary, which has a stack and so counts as a crash.
    const isPlanned = (cause === 'refusal' || cause === 'crash') && isExpected(member, message);
    const isExcused = cause === 'disk' || (!member.isWanted && isStopBeforeReady(end));
    ended(member, end, isPlanned || isTooEarly || isExcused || cause === 'tester');
    if (isPlanned) {
      port.trace.mark('member exited with the expected error of its release');
      member.endedWith = message;
      member.hold();
      return;
    }
    if (isTooEarly) {
      port.trace.mark('join retried: the contacted member had not applied the addition yet');
      this.restartLater(member);
      return;
    }
    if (end.finding !== undefined && !isExcused) {
      this.findings.push(end.finding);
      return;
    }
    if (cause === 'disk') port.trace.mark('member stopped by a disk fault');
    this.restartLater(member);
  }

  /**
   * A joining member also calls its cluster incompatible if no peer tells its version (isCompatibleWithVers). That is right only if
   * the member, or each of its peers, was disturbed since its start.
   */
  private hasJoinLostPeers(member: Member, {message = ''}: MemberEnd): boolean {
    if (!message.includes('incompatible with current running cluster')) return false;
    const {port, unfinishedFaults} = this.options;
    const events = [...port.recorder.timeline, ...unfinishedFaults()];
    const startUsOf = ({name}: Member): number =>
      events.findLast((event) => event.kind === 'start' && event.member === name)?.atUs ?? 0;
    const sinceUs = startUsOf(member);
    const hadFault = ({name}: Member): boolean =>
      events.some(
        (event) => event.kind === 'fault' && event.members.includes(name) && (event.untilUs ?? sinceUs) >= sinceUs,
      );
    const wasDown = (peer: Member): boolean => port.stateOf(peer.name).kind !== 'serving' || startUsOf(peer) >= sinceUs;
    return hadFault(member) || this.all.every((peer) => peer === member || wasDown(peer) || hadFault(peer));
  }

  /** Starts it after a while unless something keeps it down then. */
  private restartLater(member: Member): void {
    const {port} = this.options;
    port.at(port.nowUs() + RESTART_US, () => this.startIfFree(member));
  }
}

/** etcd exits then, and is started again. In 0.4, initial members join, too: FindCluster. */
function isJoinTooEarly({isInitial}: Member, {message = '', hadStarted}: MemberEnd): boolean {
  if (hadStarted) return false;
  if (message.includes('fail joining the cluster via given peers')) return true;
  return !isInitial && isFailedJoin(message);
}

const isExpected = ({expectedEnd}: Member, message: string): boolean =>
  expectedEnd !== undefined && message.includes(expectedEnd);
