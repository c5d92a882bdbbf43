// deployment/steps/execute.ts: executes the steps of an upgrade (steps.ts) on the cluster of a case, so also on real servers. It adds none of its own.
import {must, unreachable} from '../../base/assert.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {updatePeerUrl} from '../../cluster/operator/procedures.ts';
import type {ListedMember} from '../../cluster/port.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import {carryOut} from '../../library/run/hands.ts';
import type {Member} from '../../library/run/member.ts';
import {minorOf} from '../../server-core/release/release.ts';
import type {Clients} from './clients.ts';
import type {UserFlags} from './flags.ts';
import {flagsOnRoute} from './flags.ts';
import {checkMemberLists} from './member-lists.ts';
import type {Probes} from './probes.ts';
import {untilServed} from './start-order.ts';
import type {AddedFlag, ClusterStep, EachMember, MemberStep, Restore, UpgradeStep} from './steps.ts';

const WITHIN_US = 60 * SECOND_US;
const VERSION_LOOKS = 40;

/** What the simulation may do differently, or in between, while members of both releases run. */
export interface Meanwhile {
  /** The operator does not keep to the order of the plan. */
  readonly isLeaderFirst: boolean;
  /** `member` has the new release, as the one with this index. */
  afterMember(member: Member, index: number): Promise<void>;
}

/** Starts all members of a stopped cluster with `launch`, and waits until they serve clients. */
export type StartAll = (launch: (member: Member) => void) => Promise<void>;

/** Steps that change only the next start of a member. */
const CONFIGURING: readonly string[] = ['replace-binary', 'change-flags', 'add-flag', 'remove-flag'];

/** One member's turn. */
interface Turn {
  readonly old: Member;
  /** The same, or the new machine that takes its place. */
  member: Member;
  /** The binary of the next start. */
  release: string;
  /** The release that the user's flags on this machine are written for. */
  flagsFor: string;
  others?: readonly ListedMember[];
}

const turnOf = (old: Member): Turn => ({old, member: old, release: old.release, flagsFor: old.release});
const keyOf = ({minor, name}: AddedFlag): string => `${minor}:${name}`;

export class Executor {
  /** Flags that steps have added and not removed. Later members need them, too. */
  readonly addedFlags: Record<string, string> = {};
  readonly cluster: Cluster;
  private readonly clients: Clients;
  private readonly flags: UserFlags;
  /** Set while no member has been started yet. Their first start is then the first one that the steps contain. */
  firstStart: StartAll | undefined;
  probes: Probes | undefined;
  /** See DataSetting. */
  firstMember: number | undefined;
  /** A step has enabled a downgrade job. */
  hasDowngraded = false;
  /** Flags of the user that a step has removed. */
  private readonly removedFlags = new Set<string>();
  private roundCount = 0;

  constructor(cluster: Cluster, clients: Clients, flags: UserFlags) {
    this.cluster = cluster;
    this.clients = clients;
    this.flags = flags;
  }

  async execute(steps: readonly UpgradeStep[], meanwhile?: Meanwhile): Promise<void> {
    for (const step of steps) {
      if (this.firstStart !== undefined) await this.onStopped(step, this.firstStart, meanwhile);
      else await (step.kind === 'each-member' ? this.forEach(step, meanwhile) : this.onCluster(step));
    }
  }

  /** `snapshot`: the number that the driver has for the backup. */
  async restore({release, bumpRevision, skipsHashCheck, configure, steps}: Restore, snapshot: number): Promise<void> {
    const {cluster} = this;
    const turns = cluster.members.map(turnOf);
    const initialCluster = cluster.members.map(({name, peerUrl}) => ({name, peerUrl}));
    const spec = {release, initialCluster, bumpRevision, markCompacted: bumpRevision > 0, skipsHashCheck};
    for (const {member} of turns) if (member.isRunning) await member.stop();
    for (const turn of turns) {
      await turn.member.wipe();
      await cluster.driver.perform({do: 'restore', member: turn.member.name, snapshot, spec});
      for (const step of configure) await this.onMember(step, turn);
    }
    await cluster.expectLoss();
    for (const turn of turns) this.start(turn);
    await untilServed(cluster, cluster.members);
    await this.execute(steps);
  }

  /**
   * A start with the old release can repair a directory, and a member cannot wait for a quorum without one. So all members take the first start of
   * the steps together. Only steps that need the old members (a downgrade job, a new machine) get such a start.
   */
  private async onStopped(step: UpgradeStep, startAll: StartAll, meanwhile: Meanwhile | undefined): Promise<void> {
    if (step.kind.startsWith('check-')) return;
    this.firstStart = undefined;
    const steps = step.kind === 'each-member' ? step.steps : [];
    const at = steps.findIndex(({kind}) => kind === 'start' || kind === 'restart');
    if (at < 0) {
      await startAll((member) => member.launch());
      return this.execute([step], meanwhile);
    }
    const turns = new Map(this.cluster.members.map((member) => [member, turnOf(member)]));
    for (const turn of turns.values())
      for (const one of steps.slice(0, at)) if (CONFIGURING.includes(one.kind)) await this.onMember(one, turn);
    await startAll((member) => this.start(must(turns.get(member), 'each member has a turn')));
    for (const [index, turn] of [...turns.values()].entries()) {
      for (const one of steps.slice(at + 1)) await this.onMember(one, turn);
      await meanwhile?.afterMember(turn.member, index);
    }
  }

  private async forEach({order, steps}: EachMember, meanwhile: Meanwhile | undefined): Promise<void> {
    const isRolling = order === 'leader-last';
    const members =
      this.nextFixedOrder() ??
      (isRolling ? await this.inOrder(meanwhile?.isLeaderFirst === true) : this.cluster.members);
    for (const [index, old] of members.entries()) {
      const turn = turnOf(old);
      for (const step of steps) await this.onMember(step, turn);
      if (isRolling) await meanwhile?.afterMember(turn.member, index);
    }
  }

  private nextFixedOrder(): readonly Member[] | undefined {
    const {firstMember} = this;
    if (firstMember === undefined) return undefined;
    const {members} = this.cluster;
    const order = [...members.slice(firstMember), ...members.slice(0, firstMember)];
    return this.roundCount++ % 2 === 0 ? order : order.toReversed();
  }

  private async inOrder(isLeaderFirst: boolean): Promise<readonly Member[]> {
    const leader = await this.cluster.leader();
    const followers = this.cluster.members.filter((member) => member !== leader);
    return isLeaderFirst ? [leader, ...followers] : [...followers, leader];
  }

  private async onMember(step: MemberStep | ClusterStep, turn: Turn): Promise<void> {
    const {cluster, addedFlags} = this;
    const {old, member} = turn;
    switch (step.kind) {
      case 'stop':
        await this.probes?.call();
        return member.stop();
      case 'start':
        return this.start(turn);
      case 'restart':
        await this.probes?.call();
        await member.stop();
        return this.start(turn);
      case 'replace-binary':
        turn.release = step.release;
        return;
      case 'change-flags':
        turn.flagsFor = step.change.release;
        return;
      case 'add-flag':
        if (step.flag.isRemoval === true) this.removedFlags.add(step.flag.name);
        addedFlags[keyOf(step.flag)] = step.flag.value;
        member.flags = {...member.flags, [keyOf(step.flag)]: step.flag.value};
        return;
      case 'remove-flag':
        delete addedFlags[keyOf(step.flag)];
        member.flags = without(member.flags, (key) => key === keyOf(step.flag));
        return;
      case 'add-member':
        turn.member = newMachine(cluster);
        turn.release = step.release;
        // The operator has prepared the machine, so it refuses the connections of its peers until etcd starts.
        cluster.driver.perform({do: 'add-machine', member: turn.member.name, isOn: true});
        turn.others = await cluster.announce(turn.member, {learner: false});
        return;
      case 'start-new-member':
        return this.start(turn, [...must(turn.others, 'the member was added'), member]);
      case 'move-leader':
        return moveLeaderFrom(cluster, old, member);
      case 'remove-member':
        return old.remove();
      case 'update-peer-url':
        return carryOut(updatePeerUrl(cluster.hands, member, member.peerUrl));
      default:
        return this.onCluster(step);
    }
  }

  /** `initialCluster`: it joins. The check that follows each start waits for it. */
  private start({member, release, flagsFor}: Turn, initialCluster?: readonly ListedMember[]): void {
    // The cluster has the right flags for each release of the route. This member has them only if a step has changed its own.
    const flags = without(this.flags, (name) => this.removedFlags.has(name) && minorOf(flagsFor) !== minorOf(release));
    member.flags = {
      ...without(member.flags, (key) => key.startsWith(`${release}:`)),
      ...flagsOnRoute([flagsFor, release], flags, true),
    };
    // A flag of a step takes the place of the user's, which would win because it names the patch.
    for (const [key, value] of Object.entries(member.flags))
      if (key in this.addedFlags && key.startsWith(`${minorOf(release)}:`))
        member.flags = {...member.flags, [key.replace(minorOf(release), release)]: value};
    member.launch({
      release,
      ...(initialCluster === undefined ? {} : {initialCluster, initialClusterState: 'existing'}),
    });
  }

  /** The version rises after some seconds. Until then, a look at one member costs far less than the whole check, which then decides. */
  private async awaitVersion(version: string): Promise<void> {
    const {cluster} = this;
    for (let look = 0; look < VERSION_LOOKS; look++) {
      const answer = await cluster.members[0].http('/version').catch(() => undefined);
      if (answer?.body.includes(`"etcdcluster":"${version}"`) !== false) return;
      await cluster.sleep('250ms');
    }
  }

  private async onCluster(step: ClusterStep): Promise<void> {
    const {cluster, clients} = this;
    const {driver} = cluster;
    const members = cluster.members.map(({name}) => name);
    switch (step.kind) {
      case 'check-endpoints':
        // Those that have just started come first: an exit of theirs explains those of others.
        for (const member of [...cluster.members].sort((a, b) => Number(a.isServing) - Number(b.isServing)))
          await member.served('60s');
        await driver.perform({do: 'wait-serving', releases: cluster.releases, withinUs: WITHIN_US});
        return this.probes?.call();
      case 'check-alarms':
        return clients.checkAlarms();
      case 'disarm-alarms':
        return clients.disarmAlarms();
      case 'check-members':
        return checkMemberLists(cluster, clients);
      case 'check-cluster-version':
        await this.awaitVersion(step.version);
        return cluster.healthy();
      case 'downgrade':
        this.hasDowngraded ||= step.action === 'enable';
        return driver.perform({do: 'downgrade', members, request: {action: step.action, to: step.target}});
      case 'check-storage-version':
        return driver.perform({do: 'wait-downgrade-ready', members, target: step.target, withinUs: WITHIN_US});
      case 'wait':
        return cluster.sleep(`${step.seconds}s`);
      case 'write':
        for (let i = 1; i <= step.count; i++) await clients.put(step.key, `${i}`);
        return;
      case 'delete':
        return clients.delete(step.key);
      case 'delete-v2-keys':
        return clients.deleteV2Keys();
      default:
        return unreachable(step);
    }
  }
}

const without = (flags: UserFlags, isGone: (key: string) => boolean): UserFlags =>
  Object.fromEntries(Object.entries(flags).filter(([key]) => !isGone(key)));

/** A machine that the cluster has not used yet. Members on the user's data keep their own names, and etcd finds itself in --initial-cluster by name. */
export function newMachine(cluster: Cluster): Member {
  const machine = cluster.member(`m${cluster.named.length + 1}`);
  return cluster.members.some(({flags}) => flags['name'] === machine.name) ? newMachine(cluster) : machine;
}

/** A careful operator moves the leadership before the leader is removed. */
export async function moveLeaderFrom(cluster: Cluster, old: Member, to: Member): Promise<void> {
  if ((await cluster.leader()) !== old) return;
  await cluster.driver.perform({do: 'move-leader', members: cluster.members.map(({name}) => name), to: to.name});
}
