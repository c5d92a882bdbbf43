// upgrade/operator.ts: what an operator does to a cluster before and during an upgrade, and how every member is examined after each step.
import type {Flags} from '../library/api/member.ts';
import type {Cluster} from '../library/case/cluster.ts';
import type {Member} from '../library/case/member.ts';
import {hopOf} from '../scenarios/operations/paths.ts';
import type {MemberMessage} from '../server-core/etcdserverpb/cluster-messages.ts';
import {isOf0, isSince, minorOf, releaseOf} from '../server-core/release/release.ts';
import {Clients} from './clients.ts';
import type {Setting, WAYS} from './setting.ts';

/** How members get the next release: a new binary on the old data, or new machines. */
export type Way = keyof typeof WAYS;

/** MoveLeader exists from 3.3 on. */
export const canMoveLeader = (from: string, to: string): boolean => isSince(from, '3.3.0') && isSince(to, '3.3.0');

/** How many keys are written after each step. */
const WRITES = {many: 30, few: 2};
/** A member started like this takes a snapshot within a few writes. */
const SNAPSHOT_SOON = {'snapshot-count': 10};
const SNAPSHOT_WRITES = 15;
/** A new member publishes its name within this time. */
const LISTED_WITHIN = '15s';
/** The release that can start on files of 3.5, and its flag for that (#17330). */
const BACK_TO_34: Flags = {'3.4:next-cluster-version-compatible': true};

interface Move {
  readonly by: Way;
  /** The cluster went this way before, without problems. */
  readonly isPast: boolean;
  /** Called after each member. */
  readonly onDone: () => void;
}

export class Operator {
  private readonly cluster: Cluster;
  private readonly setting: Setting;
  private readonly clients: Clients;
  private nameCount: number;
  /** Flags that the current release needs on this way. */
  private flags: Flags = {};

  constructor(cluster: Cluster, setting: Setting) {
    this.cluster = cluster;
    this.setting = setting;
    this.clients = new Clients(cluster, setting.use);
    this.nameCount = cluster.members.length;
  }

  private newName(): string {
    return `m${++this.nameCount}`;
  }

  /** What the cluster has been through before, all on its first release. */
  async makePast(): Promise<void> {
    const {cluster} = this;
    const [first, ...others] = cluster.members;
    const {past} = this.setting;
    if (past === 'replaced-member') await this.replace(first, first.release);
    // As with kubeadm and k3s: one member is first, and all others join as learners.
    if (past === 'promoted-learner') await this.joinAsLearners(first, others);
    if (past === 'restored') {
      await this.clients.write(WRITES.few);
      const names = cluster.members.map(() => this.newName());
      await cluster.restore(await first.snapshot(), {members: names, release: first.release});
    }
    if (past === 'forced-new') await this.forceNewCluster(first, others);
    if (past === 'moved-member') await this.moveToNewMachine(others.at(-1) ?? first);
    await this.clients.start();
    await this.clients.write(WRITES[this.setting.writes]);
    await this.awaitSnapshots();
  }

  /** The first of them is replaced again, so a promoted member was removed, too. */
  private async joinAsLearners(first: Member, others: readonly Member[]): Promise<void> {
    const joined: Member[] = [];
    for (const member of others.length === 0 ? [first] : others) {
      joined.push(await this.replace(member, first.release, true));
    }
    const [promoted = first] = joined;
    await this.replace(promoted, first.release, true);
  }

  private async forceNewCluster(first: Member, others: readonly Member[]): Promise<void> {
    await this.clients.write(WRITES.few);
    // The election after it writes the commit index to the disks. Without it, --force-new-cluster can cut off the last write (#14009).
    await first.restart();
    await this.cluster.sleep('1s');
    for (const member of [first, ...others]) await member.kill();
    await first.start({forceNewCluster: true});
    for (const member of others) {
      await member.wipe();
      await this.cluster.addMember(member.name, {release: first.release});
    }
  }

  /** The member keeps its data and its name, and gets another address. */
  private async moveToNewMachine(member: Member): Promise<void> {
    const {cluster} = this;
    const id = await member.id();
    const moved = cluster.member(this.newName());
    await cluster.client().memberUpdate({id, peerUrls: [moved.peerUrl]});
    await member.stop();
    await moved.putData(await member.copyData());
    cluster.setMembers([...cluster.members.map(({name}) => name).filter((name) => name !== member.name), moved.name]);
    await moved.start({release: member.release});
  }

  /** Another machine takes the place of the member. */
  private async replace(member: Member, release: string, learner = false): Promise<Member> {
    const {cluster} = this;
    const joined = await cluster.addMember(this.newName(), {release, learner, flags: this.flags});
    if (learner) await joined.promote();
    // A careful operator moves the leadership before the leader is removed.
    if (canMoveLeader(member.release, release) && (await cluster.leader()) === member)
      await this.clients.of(member).moveLeader({targetId: await joined.id()});
    await member.remove();
    return joined;
  }

  /** Moves all members to that release, one after the other. */
  async moveTo(release: string, {by, isPast, onDone}: Move): Promise<void> {
    const {cluster, setting} = this;
    const from = cluster.members[0].release;
    if (hopOf(from, release) === 'down' && releaseOf(from).minor >= 6) await this.beginDowngrade(release);
    this.flags = hopOf(from, release) === 'down' ? BACK_TO_34 : {};
    const {flags} = this;
    if (isOf0(from)) return this.moveFrom0(release, {by, isPast, onDone});
    for (const [index, member] of (await this.inOrder()).entries()) {
      const moved = by === 'replacing' ? await this.replace(member, release) : member;
      if (moved === member) await member.restart({release, flags});
      if (isPast) await this.clients.usePast();
      else if (index === 0) await this.causeTrouble(moved, from);
      else if (setting.trouble === 'kill' || setting.trouble === 'power-off') await this.crash(moved);
      if (!isPast) await this.clients.use(moved);
      await this.clients.write(WRITES[setting.writes]);
      for (const one of cluster.members) await this.clients.check(one);
      // The next member can be added only if all members of the list have started.
      if (by === 'replacing') await this.examineLists();
      onDone();
    }
    await this.examineLists();
    await cluster.healthy();
  }

  /** 0.4 and newer members cannot talk to each other, so all of them are stopped. */
  private async moveFrom0(release: string, {isPast, onDone}: Move): Promise<void> {
    const {cluster, clients, setting} = this;
    for (const member of cluster.members) await member.stop();
    for (const member of cluster.members) member.launch({release});
    for (const member of cluster.members) {
      await member.served('30s');
      onDone();
    }
    if (!isPast) await this.causeTrouble(cluster.members[0], release);
    await clients.write(WRITES[setting.writes]);
    for (const member of cluster.members) await clients.check(member);
    await this.examineLists();
    await cluster.healthy();
  }

  /** 0.4 looks every three seconds whether a snapshot is due. */
  private async awaitSnapshots(): Promise<void> {
    if (isOf0(this.cluster.members[0].release)) await this.cluster.sleep('4s');
  }

  private async inOrder(): Promise<readonly Member[]> {
    const {cluster} = this;
    const leader = await cluster.leader();
    const followers = cluster.members.filter((member) => member !== leader);
    return this.setting.first === 'leader' ? [leader, ...followers] : [...followers, leader];
  }

  private async beginDowngrade(release: string): Promise<void> {
    const {cluster} = this;
    const target = minorOf(release);
    await this.clients.of().downgrade({action: 'enable', version: target});
    await cluster.eventually(async () => {
      for (const member of cluster.members)
        if (!(await this.clients.of(member).status()).storageVersion.startsWith(`${target}.`)) return false;
      return true;
    });
    // Status names the new version before it is on disk.
    await cluster.sleep('2s');
  }

  private async causeTrouble(member: Member, old: string): Promise<void> {
    const {release} = member;
    const {trouble} = this.setting;
    if (trouble === 'kill' || trouble === 'power-off') await this.crash(member);
    if (trouble === 'join') await this.join(member);
    if (trouble !== 'back') return;
    await member.restart({release: old});
    await this.clients.write(WRITES[this.setting.writes]);
    await member.restart({release});
  }

  /** A learner is added through the upgraded member and removed again; then a voting member joins, and leaves, too. */
  private async join(member: Member): Promise<void> {
    const {cluster} = this;
    const {release} = member;
    if (isSince(release, '3.4.0')) {
      const client = this.clients.of(member);
      const {peerUrl} = cluster.member(this.newName());
      const {member: added} = await cluster.eventually(() => client.memberAdd({peerUrls: [peerUrl], isLearner: true}));
      await cluster.eventually(() => client.memberRemove({id: added.id}));
    }
    await (await cluster.addMember(this.newName(), {release, flags: this.flags})).remove();
  }

  private async crash(member: Member): Promise<void> {
    await this.clients.write(WRITES.few);
    // With users, writes fail as long as a client reaches one member of 3.4 and one of 3.5: a problem of its own, which the use 'tokens' shows.
    const canChoose =
      this.cluster.world === 'simulated' &&
      this.cluster.members.length > 1 &&
      this.setting.use !== 'users' &&
      !this.clients.isEarly;
    if (this.setting.trouble === 'kill' && canChoose) return this.killAfterCommit(member);
    if (this.setting.trouble === 'kill') await member.kill();
    else await member.powerOff();
    await member.start();
  }

  /** SIGKILL right after a batch has reached the disk, where it harms most (#13766). Each snapshot begins with such a commit. */
  private async killAfterCommit(member: Member): Promise<void> {
    const {cluster} = this;
    const slow = await cluster.fault({kind: 'slow-disk', on: member, factor: 20});
    const crash = await cluster.fault({kind: 'failpoint', name: 'afterCommit', afterHits: 3, on: member});
    while (member.isServing) {
      member.snapshot().catch(() => {});
      await this.clients.write(WRITES.few);
    }
    slow.stop();
    crash.stop(); // starts it again
    await member.served('30s');
  }

  /** Restarts all members, one after the other. */
  async restartAll(): Promise<void> {
    for (const member of this.cluster.members) await member.restart();
    await this.examineLists();
    await this.cluster.healthy();
  }

  /** Starts every member once so that it takes a snapshot soon, and writes enough for that. */
  async takeSnapshots(): Promise<void> {
    for (const member of this.cluster.members) {
      await member.restart({flags: SNAPSHOT_SOON});
      await this.clients.write(SNAPSHOT_WRITES);
      await this.awaitSnapshots();
    }
  }

  /** Removes all keys of the v2 API, which 3.5 serves only on request. */
  async emptyV2(): Promise<void> {
    const {cluster} = this;
    const [first] = cluster.members;
    for (const member of cluster.members) await member.restart({flags: {'3.5:enable-v2': true}});
    const {body} = await cluster.eventually(() => first.http('/v2/keys/?quorum=true'));
    const {node} = JSON.parse(body) as {readonly node: {readonly nodes?: readonly {readonly key: string}[]}};
    for (const {key} of node.nodes ?? []) {
      const {status} = await first.http(`/v2/keys${key}?recursive=true`, {method: 'DELETE'});
      if (status !== 200) throw new Error(`${first.name} does not remove ${key} from the v2 API`);
    }
    for (const member of cluster.members) await member.restart({flags: {'3.5:enable-v2': false}});
  }

  /** `etcdctl member update` with the address that each member has. */
  async repeatUrls(): Promise<void> {
    for (const member of this.cluster.members) {
      const id = await member.id();
      await this.cluster.eventually(() => this.clients.of().memberUpdate({id, peerUrls: [member.peerUrl]}));
    }
  }

  /** The cluster can still replace a member. */
  async changeMembers(): Promise<void> {
    const [{release}] = this.cluster.members;
    await (await this.cluster.addMember(this.newName(), {release, flags: this.flags})).remove();
  }

  /** Every member lists the members as they are. During an upgrade to 3.6, names can be missing for a while, without harm. */
  private async examineLists(): Promise<void> {
    const {cluster} = this;
    for (const member of cluster.members) {
      let problem = '';
      const isRight = async (): Promise<boolean> => {
        problem = await this.problemOf(member);
        return problem === '';
      };
      await cluster.eventually(isRight, {within: LISTED_WITHIN}).catch(() => {
        throw new Error(problem);
      });
    }
  }

  private async listed(member: Member): Promise<readonly Omit<MemberMessage, 'id'>[]> {
    return this.clients.isEarly ? this.cluster.listedBy(member) : (await this.clients.of(member).memberList()).members;
  }

  private async problemOf(member: Member): Promise<string> {
    const {members} = this.cluster;
    const listed = await this.listed(member);
    const unknown = members.find(({peerUrl}) => !listed.some(({peerUrls}) => peerUrls.includes(peerUrl)));
    if (unknown !== undefined) return `${member.name} does not list ${unknown.name}, or with another address`;
    if (listed.length !== members.length)
      return `${member.name} lists ${listed.length} members instead of ${members.length}`;
    const learner = listed.find((one) => one.isLearner);
    if (learner !== undefined) return `${member.name} lists the voting member ${learner.name} as a learner`;
    if (listed.some((one) => one.name === ''))
      return `${member.name} lists a healthy member without a name, as if it had never started`;
    return '';
  }
}
