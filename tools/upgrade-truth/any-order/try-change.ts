// tools/upgrade-truth/any-order/try-change.ts: one upgrade, downgrade or rollback by an operator who keeps no order, while clients write.
import {Random} from '../../../base/random.ts';
import {groupsOf, type Part, stepsIn} from '../../../deployment/plan/parts.ts';
import {buildPast, memberAt} from '../build-past.ts';
import {allServe, base64, call} from '../clients.ts';
import type {RealMachine, RealMachines} from '../machines.ts';
import {Kubelet} from '../outages/kubelet.ts';
import {quorumOf} from '../outages/outage.ts';
import type {Score} from '../outages/score.ts';
import {Client} from '../outages/serving.ts';
import {scoreOnMachines} from '../outages/try-outage.ts';
import {Writer} from '../outages/writer.ts';
import {stopIn} from '../shell.ts';
import type {TrialOptions} from '../trial.ts';
import {RealFailure} from '../waiting.ts';
import type {Change} from './draw-change.ts';
import {UpgradeDesk} from './upgrade-desk.ts';
import {Wanderer} from './wanderer.ts';

const ACTION_COUNT = 24;
const COUNT_MS = 20;
/** Of the lock, with an election. */
const LEASE_SECONDS = 260;
/** The STOPs with which `next` leaves a rollback to the operator. */
const GONE_BACK = /which goes back|After a rollback|also after a rollback/;

/** No state is checked, which the trial must notice. */
const withoutStates = (script: string): string => script.replace(/^main "\$@"$/m, 'holds() { true; }\n$&');

class Trial {
  private readonly cluster: RealMachines;
  private readonly change: Change;
  private readonly score: Score;
  private readonly desk: UpgradeDesk;
  private readonly writer = new Writer();
  private readonly client: Client;
  private readonly wanderer: Wanderer;

  constructor(cluster: RealMachines, change: Change, score: Score, withoutRule: boolean) {
    this.cluster = cluster;
    this.change = change;
    this.score = score;
    this.desk = new UpgradeDesk(cluster, change, (script) => (withoutRule ? withoutStates(script) : script));
    this.client = new Client(cluster, cluster.members, this.writer);
    if (cluster.members.length === 1) this.client.allowDowntime();
    // The restore has no consent to lose writes, so none of its steps may stop a member.
    const optional = this.desk.runbook.parts.filter(
      (part) => part.isOptional === true && change.goesBack === this.rollbacks.includes(part),
    );
    const habits = {
      actionCount: ACTION_COUNT,
      headStarts: change.goesBack ? [4, 5, 6] : [0, 0, 3, 5],
      optionalSteps: stepsIn(optional).map(({number}) => number),
      optionalPercent: change.goesBack ? 45 : 10,
      check: (action: string) => this.check(action),
      consentTo: (stop: string, isAtEnd: boolean) =>
        isAtEnd && stop.includes('set failed=leave') ? 'failed=leave' : undefined,
    };
    this.wanderer = new Wanderer(this.desk, habits, Random.fromSeed(change.seed).stream('operator'), score);
  }

  private get rollbacks(): Part[] {
    const isRestore = (part: Part): boolean => groupsOf(part).some(({due}) => due?.scope === 'offline');
    return this.desk.runbook.parts.filter((part) => part.isOptional === true && !isRestore(part));
  }

  async run(): Promise<void> {
    const {cluster, score, client} = this;
    const kubelet = new Kubelet(cluster);
    const counting = setInterval(() => this.countMembers(), COUNT_MS);
    try {
      await this.wanderer.wander();
      if (score.isRight) await this.finish();
    } catch (error) {
      if (!(error instanceof RealFailure)) throw error;
      score.judge('next', error.message);
    } finally {
      clearInterval(counting);
      this.desk.close();
      kubelet.close();
      await client.close();
    }
  }

  /** One member can exit on a wrong binary. No step may then stop another. */
  private countMembers(): void {
    const {members} = this.cluster;
    const down = members.filter(({running}) => running === undefined).map(({name}) => name);
    if (members.length > 1) this.score.judge('oneDown', down.length > 1 && `${down.join(' and ')} are down`);
  }

  private async check(action: string): Promise<void> {
    const {cluster, client, writer, score} = this;
    client.lastAction = action;
    await client.settle();
    const after = client.lostQuorumAfter;
    if (cluster.members.length > 1) score.judge('quorum', after !== undefined && `no member serves after ${after}`);
    const running = cluster.members.filter((one) => one.running !== undefined);
    if (running.length < quorumOf(cluster.members.length)) return;
    const {size} = writer.acknowledged;
    const read = () => Promise.any(running.map((machine) => writer.keptBy(cluster, machine, size)));
    const {lostCount} = await cluster.until('a read', read);
    score.judge('writes', lostCount > 0 && `${lostCount} are lost after ${action}`);
  }

  private async finish(): Promise<void> {
    const {cluster, change, score} = this;
    const {created, route} = change.past;
    const {stop} = (await this.wanderer.followNext()) ?? {};
    const hasGoneBack = stop !== undefined && change.goesBack && GONE_BACK.test(stop);
    if (stop !== undefined && !hasGoneBack) throw new RealFailure('command', stop);
    score.note('a rollback that next leaves to the operator', hasGoneBack);
    const release = hasGoneBack && (await this.rollBack()) ? created : route.at(-1);
    await allServe(cluster);
    const other = cluster.members.find(({running}) => running?.release !== release);
    score.judge('next', other !== undefined && `in the end, ${other.name} does not run ${release}`);
    for (const machine of cluster.members) {
      const {size} = this.writer.acknowledged;
      const {lostCount} = await cluster.until('a read', () => this.writer.keptBy(cluster, machine, size));
      score.judge('writes', lostCount > 0 && `${lostCount} are lost on ${machine.name}`);
    }
    await this.judgeLock();
    score.outcome += `; ends with ${release}, and ${this.writer.acknowledged.size} writes`;
  }

  /** A step that was interrupted while it held the lock leaves it to its lease. */
  private async judgeLock(): Promise<void> {
    const {cluster, score} = this;
    const isGone = async (): Promise<void> => {
      const key = base64('etcdsim-upgrade-lock');
      const {kvs} = await call<{kvs?: unknown}>(cluster, memberAt(cluster, 0), 'kv/range', {key});
      if (kvs !== undefined) throw new Error('it is still there');
    };
    const seconds = score.occurred.has('an interrupted step') ? LEASE_SECONDS : 0;
    const failure = await cluster.until('the lock', isGone, seconds).catch((error: RealFailure) => error.message);
    score.judge('lock', failure ?? false);
  }

  /** By the numbers. False: it was too late, so the operator has brought a member that was down forward again. */
  private async rollBack(): Promise<boolean> {
    const {cluster, change, desk} = this;
    const byNeed = (): RealMachine[] => cluster.members.toSorted((a, b) => Number(!b.running) - Number(!a.running));
    const stop = await this.follow(this.rollbacks, () =>
      byNeed().filter(({running}) => running?.release !== change.past.created),
    );
    if (stop === undefined) return true;
    if (!stop.includes('too late')) throw new RealFailure('command', stop);
    const turns = desk.runbook.parts.map((part) => ({
      ...part,
      contents: groupsOf(part).filter(({due}) => due?.scope === 'turn'),
    }));
    const failure = await this.follow(turns, () => cluster.members.filter(({running}) => running === undefined));
    if (failure !== undefined) throw new RealFailure('command', failure);
    return false;
  }

  /** Returns the first STOP. `inTurn`: the machines for the steps of each member. */
  private async follow(parts: readonly Part[], inTurn: () => RealMachine[]): Promise<string | undefined> {
    const {members} = this.cluster;
    for (const {where, steps} of parts.flatMap(groupsOf))
      for (const machine of where.startsWith('For each member') ? inTurn() : members.slice(0, 1))
        for (const step of ['1', ...steps.map(({number}) => number)]) {
          const {code, output} = await this.wanderer.complete({machine, step, values: ['order=any']});
          if (code !== 0) return `step ${step} on ${machine.name}: ${stopIn(output) || output.slice(-400)}`;
        }
    return undefined;
  }
}

export const tryChange = (change: Change, options: TrialOptions, withoutRule = false): Promise<Score> =>
  scoreOnMachines(change, options, async (cluster, score) => {
    const {created, route, size, form} = change.past;
    await buildPast(cluster);
    cluster.expectsExits = true;
    score.outcome = `${[created, ...route].join(' to ')}, ${size} of the form ${form}`;
    await new Trial(cluster, change, score, withoutRule).run();
  });
