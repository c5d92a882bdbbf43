// tools/upgrade-truth/failing/changes.ts: an upgrade and a rollback whose commands fail, and the steps that must be refused.
import {readdirSync, renameSync} from 'node:fs';
import {join} from 'node:path';
import {groupsOf, type Part, stepsIn} from '../../../deployment/plan/parts.ts';
import {UpgradeDesk} from '../any-order/upgrade-desk.ts';
import {buildPast, memberAt} from '../build-past.ts';
import {allServe, base64, clusterVersionIs} from '../clients.ts';
import type {RealMachine, RealMachines} from '../machines.ts';
import {Kubelet} from '../outages/kubelet.ts';
import type {Score} from '../outages/score.ts';
import {Client} from '../outages/serving.ts';
import {Writer} from '../outages/writer.ts';
import {type Sweep, withFaults} from './faults.ts';
import {Broken, LOCK_KEY, UnluckyOperator} from './unlucky-operator.ts';

export type ChangeKind = 'upgrade' | 'rollback' | 'refusals';

/** The order costs only an election, and with it, the leader's step would be refused for another reason. */
const ANY_ORDER = ['order=any'];

class Trial {
  private readonly cluster: RealMachines;
  private readonly desk: UpgradeDesk;
  private readonly operator: UnluckyOperator;
  private readonly writer = new Writer();

  constructor(cluster: RealMachines, sweep: Sweep, score: Score) {
    this.cluster = cluster;
    this.desk = new UpgradeDesk(cluster, {past: cluster.past, restartsFirst: false}, (script) =>
      withFaults(script, sweep),
    );
    this.operator = new UnluckyOperator(this.desk, sweep, score);
    this.operator.runningMin = cluster.members.length - 1;
  }

  async run(kind: ChangeKind): Promise<void> {
    const {cluster, operator, writer} = this;
    const kubelet = new Kubelet(cluster);
    const client = new Client(cluster, cluster.members, writer);
    try {
      const release = await this[kind]().finally(() => client.close());
      await allServe(cluster);
      for (const machine of cluster.members) {
        operator.judge('next', machine.running?.release !== release && `${machine.name} does not run ${release}`);
        const {lostCount} = await cluster.until('a read', () => writer.keptBy(cluster, machine));
        operator.judge('writes', lostCount > 0 && `${lostCount} are lost on ${machine.name}`);
      }
      await operator.judgeLeftovers();
    } catch (error) {
      if (!(error instanceof Broken)) throw error;
    } finally {
      this.desk.close();
      kubelet.close();
    }
  }

  /** These three return the release that the members must run in the end. */
  private async upgrade(): Promise<string> {
    this.operator.phase = 'upgrade';
    await this.operator.followNext(memberAt(this.cluster, 0));
    return this.target;
  }

  private async rollback(): Promise<string> {
    const {cluster, operator} = this;
    const moved = cluster.members.slice(1);
    await this.prepare();
    for (const machine of moved) await this.take(this.turn, machine);
    operator.phase = 'rollback';
    for (const {where, steps} of groupsOf(this.optionalPart(0)))
      for (const machine of where.startsWith('For each member') ? moved : moved.slice(0, 1))
        for (const {number} of steps) await operator.complete(machine, number);
    return cluster.past.created;
  }

  private async refusals(): Promise<string> {
    const {cluster, operator} = this;
    const [holder, second, third] = [memberAt(cluster, 0), memberAt(cluster, 1), memberAt(cluster, 2)];
    const [stop = '', back = ''] = [this.turn[0], stepsIn([this.optionalPart(0)])[0]?.number];
    await this.prepare();

    await this.whileLocked(() => operator.isRefused('another machine holds the lock', second, stop, ANY_ORDER));
    await this.take(this.turn, second);
    await this.whileLocked(() => operator.isRefused('another machine holds the lock in a rollback', second, back));

    await operator.complete(third, stop, ANY_ORDER);
    await operator.isRefused('another member is down', holder, stop, ANY_ORDER);
    await operator.isRefused('another member is down in a rollback', second, back);
    await this.take(this.turn, third);

    const backup = join(holder.home, readdirSync(holder.home).find((name) => /^backup-\w+\.db$/.test(name)) ?? '');
    renameSync(backup, `${backup}.away`);
    await operator.isRefused('the backup is gone', holder, stop, ANY_ORDER).finally(() => {
      renameSync(`${backup}.away`, backup);
    });
    await this.take(this.turn, holder);
    await clusterVersionIs(cluster, this.target);
    await operator.isRefused('it is too late for a rollback', second, back);

    const [check = '', stopAll = ''] = stepsIn([this.optionalPart(1)]).map(({number}) => number);
    await operator.complete(holder, check, ['discard_writes=yes', 'by_hand=done']);
    await operator.isRefused('a restore would lose writes', holder, stopAll);
    return this.target;
  }

  private get target(): string {
    return this.cluster.past.route.at(-1) ?? '';
  }

  private get turn(): string[] {
    const groups = this.desk.runbook.parts.flatMap(groupsOf).filter(({due}) => due?.scope === 'turn');
    return groups.flatMap(({steps}) => steps.map(({number}) => number));
  }

  /** The rollback, and then the restore. */
  private optionalPart(at: number): Part {
    return this.desk.runbook.parts.filter(({isOptional}) => isOptional)[at] as Part;
  }

  private async take(steps: readonly string[], machine: RealMachine): Promise<void> {
    for (const step of steps) await this.operator.complete(machine, step, ANY_ORDER);
  }

  /** All steps before the first turn. The first machine saves the backup. */
  private async prepare(): Promise<void> {
    const {members} = this.cluster;
    for (const {due, steps} of this.desk.runbook.parts.flatMap(groupsOf)) {
      if (due?.scope === 'turn') return;
      const numbers = steps.map(({number}) => number);
      for (const machine of due?.scope === 'one' ? members.slice(0, 1) : members) await this.take(numbers, machine);
    }
  }

  /** The other machine has not reported its turn yet, so the lock is all that shows it. */
  private async whileLocked(work: () => Promise<void>): Promise<void> {
    const {operator} = this;
    await operator.ask('kv/put', {key: LOCK_KEY, value: base64('another machine')});
    await work();
    const {kvs} = await operator.ask<{kvs?: unknown}>('kv/range', {key: LOCK_KEY});
    operator.judge('refusal', kvs === undefined && 'the lock of another machine was removed');
    await operator.ask('kv/deleterange', {key: LOCK_KEY});
  }
}

export async function failInChange(cluster: RealMachines, kind: ChangeKind, sweep: Sweep, score: Score): Promise<void> {
  await buildPast(cluster);
  cluster.expectsExits = true;
  await new Trial(cluster, sweep, score).run(kind);
}
