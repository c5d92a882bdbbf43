// tools/upgrade-truth/outages/operate.ts: the operator's work from the first question to the last step.
import {setTimeout as sleep} from 'node:timers/promises';
import {Random} from '../../../base/random.ts';
import type {RecoveryAnswer, TriedRecovery} from '../../../reports/recover/recovery-answer.ts';
import {wanderInOutage} from '../any-order/wander-in-outage.ts';
import type {RealMachine, RealMachines} from '../machines.ts';
import {RealFailure} from '../waiting.ts';
import {COMMIT_MS} from './break-cluster.ts';
import {Desk} from './desk.ts';
import {AskAgain, Follower, type Shift} from './follow-steps.ts';
import {Kubelet, park} from './kubelet.ts';
import {hasAny, type Outage} from './outage.ts';
import {type Answered, NoAnswer, Questioner} from './question.ts';
import type {Score} from './score.ts';
import type {Client} from './serving.ts';
import type {Writer} from './writer.ts';

/** After so many answers, the operator gives up. */
const ROUND_COUNT_MAX = 5;

/** After these, a machine has no WAL of a listed member. */
const WITHOUT_IDENTITY = ['wiped', 'gone', 'no-wal', 'founded-alone', 'removed'] as const;

export interface Advice extends Answered {
  /** Undefined: no recovery was found. */
  readonly chosen: TriedRecovery | undefined;
  /** Whether it is the one that the command recommends. */
  readonly isBest: boolean;
  /** Of the writes that were sent before the directories were collected. Undefined: some directories were old. */
  readonly examinedCount: number | undefined;
}

export class Operator {
  /** The last answer. Undefined: the operator has nothing to give. */
  advice: Advice | undefined;
  /** An answer whose steps were given up after they had changed something, so that its loss can have occurred. */
  abandoned: Advice | undefined;
  private readonly cluster: RealMachines;
  private readonly outage: Outage;
  private readonly writer: Writer;
  private readonly score: Score;
  private readonly questioner: Questioner;
  /** Also those that stay away. */
  private readonly machines: readonly RealMachine[];
  private isHoping: boolean;
  private hasAskedAgain = false;

  constructor(cluster: RealMachines, outage: Outage, writer: Writer, score: Score, asksBinary: boolean) {
    this.cluster = cluster;
    this.outage = outage;
    this.writer = writer;
    this.score = score;
    this.questioner = new Questioner(cluster, outage, asksBinary);
    this.machines = [...cluster.members];
    this.isHoping = outage.hopesForReturn;
  }

  /** Throws NoAnswer. */
  async ask(): Promise<void> {
    const {questioner, outage} = this;
    const isOld = this.advice === undefined && outage.oldCopies?.are === 'instead';
    const examinedCount = isOld ? undefined : this.writer.count;
    const paths = await questioner.collect();
    if (paths.length === 0) return;
    let answered = await questioner.ask(paths, []);
    const away = this.awayIn(answered.answer);
    this.isHoping &&= away.length > 0 && typeof answered.answer.steps !== 'string';
    // `next` would send the operator to a machine that is gone, and offer the option then.
    const isOffered = outage.keepsNoOrder === true || answered.answer.advice.some((line) => line.includes('--without'));
    const options = away.length > 0 && isOffered && !this.isHoping ? ['--without', away.join()] : [];
    if (options.length > 0) answered = await questioner.ask(paths, options);
    if (outage.choosesSide === true && answered.answer.divergence?.rule === 'open')
      answered = await questioner.ask(paths, [...options, '--recovery', this.chooseSide(answered)]);
    const {recoveries, chosen: best} = answered.answer;
    const restores = recoveries.filter(({method, result}) => method === 'restore' && result !== 'fails');
    const wanted = outage.wantsRestore ? (restores[0]?.name ?? best) : best;
    if (wanted !== best) answered = await questioner.ask(paths, [...options, '--recovery', `${wanted}`]);
    this.score.note('a restore by choice', wanted !== best);
    const {answer} = answered;
    const chosen = answer.recoveries.find(({name}) => name === answer.chosen);
    if (chosen !== undefined && typeof answer.steps === 'string') throw new NoAnswer(answer.steps);
    this.advice = {...answered, chosen, isBest: wanted === best, examinedCount};
  }

  /** As the guide says, but not those that still serve. */
  async stopBrokenMembers(serving: readonly RealMachine[]): Promise<void> {
    const {cluster, outage} = this;
    if (!outage.mistakes.includes('broken members stopped before')) return;
    for (const machine of cluster.members.filter((one) => !serving.includes(one))) {
      const isPod = cluster.past.form === 'static-pod';
      this.score.note('broken members stopped before', isPod || machine.running !== undefined);
      await this.stop(machine);
    }
  }

  /** Throws RealFailure if the steps do not reach their end, and NoAnswer. */
  async follow(client: Client | undefined): Promise<void> {
    const {cluster, outage, score} = this;
    const random = Random.fromSeed(outage.seed).stream('mistakes');
    const identifiable = this.machines.filter((_, at) => !hasAny(outage.damages[at], ...WITHOUT_IDENTITY));
    const shift: Shift = {score, random, client, identifiable, mistakes: new Set(outage.mistakes)};
    const kubelet = new Kubelet(cluster);
    try {
      for (let round = 1; ; round++) {
        const wasHoping = this.isHoping;
        const stop = await this.followOnce(shift);
        if (stop === undefined && !wasHoping) return;
        if (round === ROUND_COUNT_MAX)
          throw new RealFailure('command', `each answer leads to another: ${stop?.message}`);
        if (stop !== undefined) await this.obey(stop, client);
        await this.askAgain(client);
      }
    } finally {
      kubelet.close();
    }
  }

  private chooseSide({answer, exitCode}: Answered): string {
    const choices = answer.divergence?.sides.flatMap(({recovery}) => recovery ?? []) ?? [];
    this.score.note('a side that the operator chooses');
    this.score.judge('open', (typeof answer.steps !== 'string' && 'it has steps') || (exitCode === 0 && 'it has 0'));
    return Random.fromSeed(this.outage.seed).stream('side').pick(choices);
  }

  /** The names that the answer has for the machines that stay away. */
  private awayIn({members}: RecoveryAnswer): string[] {
    const away = this.machines.filter((_, at) => hasAny(this.outage.damages[at], 'away'));
    return members.filter(({peerUrl}) => away.some((one) => one.peerUrl === peerUrl)).map(({name}) => name);
  }

  /** While the operator hopes for the missing machines, a failure only ends that hope. */
  private async followOnce(shift: Shift): Promise<AskAgain | undefined> {
    const {advice, isHoping} = this;
    if (advice === undefined || typeof advice.answer.steps === 'string') return undefined;
    const desk = new Desk(this.cluster, this.machines, advice.answer);
    const follower = new Follower(desk, isHoping ? {...shift, mistakes: new Set()} : shift, isHoping);
    this.isHoping = false;
    this.score.note('the first answer followed without them', isHoping);
    try {
      await (this.outage.keepsNoOrder === true && !isHoping ? wanderInOutage(desk, shift) : follower.follow());
    } catch (error) {
      if (error instanceof AskAgain && !isHoping) return error;
      if (!isHoping || !(error instanceof RealFailure || error instanceof AskAgain)) throw error;
    } finally {
      desk.close();
    }
    if (isHoping && follower.hasChanged) this.abandoned = advice;
    return undefined;
  }

  private stop(machine: RealMachine): Promise<void> {
    if (this.cluster.past.form === 'static-pod') park(machine);
    return this.cluster.stop(machine);
  }

  /** Stops the members that the message names. Who does that with their own hands consents to downtime. */
  private async obey({message, machine}: AskAgain, client: Client | undefined): Promise<void> {
    const [, condition, which] =
      /(If you get here again.*)?\bstop (this member|(?:the|all) members)/i.exec(message) ?? [];
    const mustStop = which !== undefined && (condition === undefined || this.hasAskedAgain);
    this.hasAskedAgain = true;
    this.score.note('a STOP that says to ask again');
    if (!mustStop) return;
    client?.allowDowntime();
    this.score.note('consent to downtime', client !== undefined);
    for (const one of which === 'this member' ? [machine] : this.cluster.members) await this.stop(one);
  }

  private async askAgain(client: Client | undefined): Promise<void> {
    if (client !== undefined) client.isReadOnly = true;
    await sleep(COMMIT_MS);
    await this.ask();
    if (client !== undefined) client.isReadOnly = false;
  }
}
