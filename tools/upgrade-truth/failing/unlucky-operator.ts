// tools/upgrade-truth/failing/unlucky-operator.ts: an operator whose commands fail, and who then only repeats them.
import {join} from 'node:path';
import type {Workplace} from '../any-order/workplace.ts';
import {memberAt} from '../build-past.ts';
import {base64, call} from '../clients.ts';
import type {RealMachine} from '../machines.ts';
import type {Rule, Score} from '../outages/score.ts';
import {EXIT_ELSEWHERE, noteIn, type Result, stopIn} from '../shell.ts';
import {Faults, type Sweep} from './faults.ts';

export const LOCK_KEY = base64('etcdsim-upgrade-lock');

const COMMAND_SECONDS = 600;
/** A command that fails so often in a row without a fault is stuck. */
const REPEAT_COUNT = 3;
const VISIT_COUNT_MAX = 30;
const COUNT_MS = 20;
/** A lease that is longer, and has no key, does not end by itself soon. */
const SHORT_LEASE_SECONDS = 3600;

/** It ends the work on this cluster. The score has the reason. */
export class Broken extends Error {}

export class UnluckyOperator {
  readonly faults: Faults;
  /** The faults to come have this name. Empty: nothing fails. */
  phase = '';
  /** So many members must keep running. */
  runningMin = 0;
  private readonly place: Workplace;
  private readonly score: Score;
  private readonly consents = new Set<string>();
  /** The last fault before the last command has stopped a member. */
  private beforeStop: string | undefined;

  constructor(place: Workplace, sweep: Sweep, score: Score) {
    this.place = place;
    this.score = score;
    this.faults = new Faults(join(place.cluster.site.root, 'faults'), sweep);
  }

  /** Follows `next` to its end. */
  async followNext(first: RealMachine): Promise<void> {
    const {place} = this;
    let [machine, values]: [RealMachine, string[]] = [first, []];
    for (let count = 0; count < VISIT_COUNT_MAX; count++) {
      const {code, output} = await this.complete(machine, 'next', values);
      const [, name, value] = /^Next, on the machine of (\S+): bash \S+ next \S+(?: (\S+))?$/m.exec(output) ?? [];
      const following = place.used.find((one) => place.nameOf(one) === name);
      if (code === 0 || following === undefined) return this.judge('next', code !== 0 && output);
      [machine, values] = [following, value === undefined ? [] : [value]];
    }
    this.judge('next', `it has not finished after ${VISIT_COUNT_MAX} machines`);
  }

  /** Repeats the command until it succeeds, with the work by hand and the consents that it asks for. */
  async complete(machine: RealMachine, step: string, values: readonly string[] = []): Promise<Result> {
    const prepared = new Set<string>();
    for (let failureCount = 0; ;) {
      const firedCount = this.faults.fired.length;
      const result = await this.run(machine, step, [...values, ...(prepared.size > 0 ? ['by_hand=done'] : [])], false);
      if (result.code === 0 || result.code === EXIT_ELSEWHERE) return result;
      const [, asking] = /needs the work above.*STOP: step (\S+) has not ended/s.exec(result.output) ?? [];
      if (asking !== undefined && !prepared.has(asking)) {
        prepared.add(asking);
        await this.withoutFaults(machine, () => this.place.workByHand(machine, asking));
      } else if (this.faults.fired.length > firedCount) failureCount = 0;
      else if (!this.consentsTo(stopIn(result.output))) {
        this.judge('next', ++failureCount === REPEAT_COUNT && `${step} on ${machine.name}: ${stopIn(result.output)}`);
        await this.endLock();
      }
    }
  }

  /** The command must not stop its member, whichever of its commands fails. */
  async isRefused(phase: string, machine: RealMachine, step: string, values: readonly string[] = []): Promise<void> {
    const [{running}, before] = [machine, this.phase];
    this.phase = phase;
    for (let firedCount = -1; firedCount < this.faults.fired.length;) {
      firedCount = this.faults.fired.length;
      const {code} = await this.run(machine, step, values, true);
      const hasGoneOn = machine.running !== running || code === 0;
      this.judge('refusal', hasGoneOn && `${phase}, and ${step} has gone on on ${machine.name}`);
    }
    this.phase = before;
  }

  /** Throws Broken for a violation. */
  judge(rule: Rule, violation: string | false): void {
    this.score.judge(
      rule,
      violation !== false && `${violation} (after the fault: ${this.beforeStop ?? this.faults.fired.at(-1)})`,
    );
    if (violation !== false) throw new Broken();
  }

  async judgeLeftovers(): Promise<void> {
    for (const {name, isDependentStopped} of this.place.cluster.members)
      this.judge('leftovers', isDependentStopped === true && `a unit stays stopped on ${name}`);
    const {leases = []} = await this.ask<{leases?: {ID: string}[]}>('lease/leases', {});
    for (const {ID} of leases) {
      const {TTL, keys} = await this.ask<{TTL: string; keys?: string[]}>('lease/timetolive', {ID, keys: true});
      this.judge(
        'leftovers',
        keys === undefined && Number(TTL) > SHORT_LEASE_SECONDS && `a lease is left for ${TTL} s`,
      );
    }
  }

  ask<T>(path: string, body: object): Promise<T> {
    const {cluster} = this.place;
    return cluster.until(path, () =>
      call<T>(cluster, cluster.members.find(({running}) => running) ?? memberAt(cluster, 0), path, body),
    );
  }

  private async run(
    machine: RealMachine,
    step: string,
    values: readonly string[],
    isRefused: boolean,
  ): Promise<Result> {
    const {cluster} = this.place;
    const firedCount = this.faults.fired.length;
    Object.assign(this.place.shellOf(machine).env, this.faults.variables(this.phase, isRefused));
    let least = cluster.members.filter(({running}) => running !== undefined).length;
    this.beforeStop = undefined;
    const count = (): void => {
      const runningCount = cluster.members.filter(({running}) => running !== undefined).length;
      if (runningCount < least) this.beforeStop = this.faults.fired.at(-1);
      least = Math.min(least, runningCount);
    };
    const counting = setInterval(count, COUNT_MS);
    const result = await this.place
      .runStep(machine, step, [...values, ...this.consents], COMMAND_SECONDS)
      .finally(() => clearInterval(counting));
    count();
    noteIn(cluster, ['faults:', ...this.faults.fired.slice(firedCount)].join('\n  '));
    this.judge('quorum', least < this.runningMin && `only ${least} member runs during ${step} on ${machine.name}`);
    return result;
  }

  private withoutFaults(machine: RealMachine, work: () => Promise<void>): Promise<void> {
    Object.assign(this.place.shellOf(machine).env, this.faults.variables('', false));
    return work();
  }

  /** Only a STOP without a fault gets a consent, so that none is given for an answer that is not definite. */
  private consentsTo(stop: string): boolean {
    const [, sure] = /set sure='([^']*)'/.exec(stop) ?? [];
    const consent = sure === undefined ? /downtime=yes/.exec(stop)?.[0] : `sure=${sure}`;
    if (consent === undefined || this.consents.has(consent)) return false;
    this.consents.add(consent);
    return true;
  }

  /** The script's clock runs faster here than that of the lock, whose lease ends before a real wait does. */
  private async endLock(): Promise<void> {
    if (this.runningMin > 0) await this.ask('kv/deleterange', {key: LOCK_KEY});
  }
}
