// deployment/steps/trial.ts: what the simulation adds to the steps of an upgrade: clients and accidents between two members, and an examination at the end.
import {addMember, removeMember} from '../../cluster/operator/procedures.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import {carryOut} from '../../library/run/hands.ts';
import type {Member} from '../../library/run/member.ts';
import {isOf0, isSince} from '../../server-core/release/release.ts';
import type {Clients} from './clients.ts';
import {WRITE_COUNTS} from './clients.ts';
import type {Executor} from './execute.ts';
import {newMachine} from './execute.ts';
import {checkMemberLists} from './member-lists.ts';
import type {DataSetting} from './on-data.ts';
import type {Move} from './steps.ts';

/**
 * Every five seconds, the leader ends a downgrade job if all members run the older release. Until then no member can
 * join, and a member that was added but has not started keeps the job open. etcd: monitorDowngrade.
 */
const DOWNGRADE_ENDS_WITHIN = '10s';

export class Trial {
  private readonly executor: Executor;
  private readonly cluster: Cluster;
  private readonly clients: Clients;
  private readonly setting: DataSetting;
  /** Nothing happens between the steps of the plan. */
  private readonly isQuiet: boolean;

  constructor(executor: Executor, clients: Clients, setting: DataSetting, isQuiet: boolean) {
    this.isQuiet = isQuiet;
    this.executor = executor;
    this.cluster = executor.cluster;
    this.clients = clients;
    this.setting = setting;
  }

  /** Executes the move. `isPast`: the cluster went this way before, without accidents. `onDone` is called after each member. */
  async move({from, release, steps}: Move, isPast: boolean, onDone: () => void): Promise<void> {
    const {cluster, clients, setting} = this;
    await this.executor.execute(steps, {
      isLeaderFirst: setting.first === 'leader',
      afterMember: async (member, index) => {
        if (this.isQuiet) return onDone();
        if (isPast) await clients.usePast();
        else {
          await (index === 0 ? this.causeAccident(member, from) : this.crash(member));
          await clients.use(member);
        }
        await this.writeAndRead();
        onDone();
      },
    });
    if (!isOf0(from)) return;
    // All members have moved at once.
    for (const _ of cluster.members) onDone();
    if (!isPast) await this.causeAccident(cluster.members[0], release);
    await this.writeAndRead();
  }

  /** A restart reads what the upgrade has left on the disks. After it, the cluster can still replace a member. */
  async examine(): Promise<void> {
    const {cluster} = this;
    if (this.isQuiet) await this.writeAndRead();
    for (const member of cluster.members) await member.restart();
    await checkMemberLists(cluster, this.clients, true);
    await cluster.healthy();
    if (this.setting.skipsNewMember === true) return;
    if (this.executor.hasDowngraded) await cluster.sleep(DOWNGRADE_ENDS_WITHIN);
    const joining = newMachine(cluster);
    const [{release}] = cluster.members;
    const others = await cluster.announce(joining, {learner: false});
    // A simulated process starts at once. It would exit if it got the list of a member that has not applied the change yet.
    await cluster.sleep('1s');
    const flags = this.executor.addedFlags;
    await joining.start({release, flags, initialCluster: [...others, joining], initialClusterState: 'existing'});
    // Only a start checks the database that the member has got from the user's data.
    if (this.isQuiet) await joining.restart();
    await joining.remove();
  }

  private async writeAndRead(): Promise<void> {
    await this.clients.write(WRITE_COUNTS[this.setting.writes]);
    for (const member of this.cluster.members) await this.clients.check(member);
  }

  private async causeAccident(member: Member, old: string): Promise<void> {
    const {release} = member;
    const {trouble, writes} = this.setting;
    await this.crash(member);
    if (trouble === 'join' || trouble === 'learner') {
      const hasLearners = (one: string): boolean => isSince(one, '3.4.0');
      if (hasLearners(release) && hasLearners(old) === (trouble === 'join')) await this.addLearner(member);
      if (trouble === 'join') await this.joinAndLeave(release);
    }
    if (trouble !== 'back') return;
    await member.restart({release: old});
    await this.clients.write(WRITE_COUNTS[writes]);
    await member.restart({release});
  }

  /** A learner is added through the upgraded member, and removed again. */
  private async addLearner({name: through}: Member): Promise<void> {
    const {cluster} = this;
    const learner = newMachine(cluster);
    await carryOut(addMember(cluster.hands, learner, {learner: true, through}));
    await carryOut(removeMember(cluster.hands, learner, {through}));
  }

  private async joinAndLeave(release: string): Promise<void> {
    const {cluster, executor} = this;
    await (await cluster.addMember(newMachine(cluster).name, {release, flags: executor.addedFlags})).remove();
  }

  /** Only in the settings with crashes. */
  private async crash(member: Member): Promise<void> {
    const {cluster, clients} = this;
    const {trouble, use} = this.setting;
    if (trouble !== 'kill' && trouble !== 'power-off') return;
    await clients.write(WRITE_COUNTS.few);
    // With users, writes fail as long as a client reaches one member of 3.4 and one of 3.5: a problem of its own, which the use 'tokens' shows.
    // The writes that lead to the crash need a quorum without the member.
    const canChoose =
      cluster.port.engine.program === 'model' && cluster.members.length > 2 && use !== 'users' && !clients.isEarly;
    if (trouble === 'kill' && canChoose) return this.killAfterCommit(member);
    await (trouble === 'kill' ? member.kill() : member.powerOff());
    await member.start();
  }

  /** SIGKILL right after a batch has reached the disk, where it harms most (#13766). Each snapshot begins with such a commit. */
  private async killAfterCommit(member: Member): Promise<void> {
    const {cluster} = this;
    const slow = await cluster.fault({kind: 'slow-disk', on: member, factor: 20});
    const crash = await cluster.fault({kind: 'failpoint', name: 'afterCommit', afterHits: 3, on: member});
    while (member.isServing) {
      member.snapshot().catch(() => {});
      await this.clients.write(WRITE_COUNTS.few);
    }
    slow.stop();
    crash.stop(); // starts it again
    await member.served('30s');
  }
}
