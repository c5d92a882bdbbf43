// tools/upgrade-truth/any-order/wanderer.ts: an operator who runs any step on any machine, also two at once, interrupts
// steps and leaves old files around. In the end, that operator does what the command `next` says.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import type {Random} from '../../../base/random.ts';
import type {RealMachine} from '../machines.ts';
import type {Score} from '../outages/score.ts';
import {percent} from '../past.ts';
import {EXIT_ELSEWHERE, noteIn, type Result, stopIn} from '../shell.ts';
import {RealFailure} from '../waiting.ts';
import {Witness} from './witness.ts';
import {stagesIn, type Workplace} from './workplace.ts';

/** How long the operator watches a step that may never succeed, before Ctrl-C. */
const PATIENCE_MS = 8000;
/** The lock of a step that was interrupted lasts for four minutes. */
const NEXT_SECONDS = 330;
const COMMAND_COUNT_MAX = 60;
const INTERRUPT_DELAYS_MS = [30, 100, 300, 600, 1000, 1500, 2500];
/** What earlier scripts and operators have left. */
const OLD_FILES = ['backup.db', 'backup.members', 'backup-000000.db', 'dropped-keys.jsonl', 'recovered-000000.db'];

export interface Habits {
  readonly actionCount: number;
  /** The operator begins with one of these numbers of commands as `next` says. */
  readonly headStarts: readonly number[];
  /** Those that the operator runs besides the steps of the route, and how often. */
  readonly optionalSteps: readonly string[];
  readonly optionalPercent: number;
  /** Is called after each action. */
  readonly check: (action: string) => Promise<void>;
  /** The consent that the operator gives after this STOP, for all later commands. */
  readonly consentTo: (stop: string, isAtEnd: boolean) => string | undefined;
}

interface Action {
  readonly machine: RealMachine;
  readonly step: string;
  readonly values: readonly string[];
  readonly interruption?: {readonly afterMs: number; readonly signal: 'SIGINT' | 'SIGHUP'} | undefined;
}

export class Wanderer {
  private readonly witness: Witness;
  private readonly place: Workplace;
  private readonly habits: Habits;
  private readonly random: Random;
  private readonly score: Score;
  private readonly consents = new Set<string>();
  /** What `next` has printed last. */
  private advice: Action | undefined;

  constructor(place: Workplace, habits: Habits, random: Random, score: Score) {
    this.place = place;
    this.habits = habits;
    this.random = random;
    this.score = score;
    this.witness = new Witness(place, score);
  }

  /** It ends early once a rule is broken. */
  async wander(): Promise<void> {
    const {random, score, place} = this;
    for (const {home} of place.used) for (const file of OLD_FILES) writeFileSync(join(home, file), 'old\n');
    // Random steps alone would seldom get far.
    const start: Action = {machine: random.pick(place.used), step: 'next', values: []};
    for (let left = random.pick(this.habits.headStarts); left > 0; left--) await this.complete(this.advice ?? start);
    for (let count = 0; count < this.habits.actionCount && score.isRight; count++) {
      const [first, second] = [this.draw(), this.draw()];
      // Operators send the same command to several machines.
      const other = percent(random, 50) ? {...first, machine: second.machine} : second;
      const isPair = percent(random, 35) && other.machine !== first.machine;
      score.note('two steps at once', isPair);
      await this.act(isPair ? [first, other] : [first], false);
    }
  }

  /** Returns the STOP with which `next` says why it cannot go on, and its machine. Undefined: it has finished. */
  async followNext(): Promise<{readonly stop: string; readonly machine: RealMachine} | undefined> {
    let action: Action = {machine: this.random.pick(this.place.used), step: 'next', values: []};
    for (let count = 0; count < COMMAND_COUNT_MAX; count++) {
      const {code, output} = await this.complete(action);
      if (code === 0) return undefined;
      if (code === EXIT_ELSEWHERE && this.advice !== undefined) action = this.advice;
      else if (code === 1) return {stop: stopIn(output), machine: action.machine};
      else throw new RealFailure('command', `next does not end on ${action.machine.name}: ${output.slice(-400)}`);
    }
    throw new RealFailure('command', `next has not finished after ${COMMAND_COUNT_MAX} commands`);
  }

  /** With patience, and again for as long as it asks for another consent. */
  async complete(action: Action): Promise<Result> {
    for (;;) {
      const {size} = this.consents;
      const [result = {output: ''}] = await this.act([action], true);
      if (result.code !== 1 || this.consents.size === size) return result;
    }
  }

  private draw(): Action {
    const {random, place, witness} = this;
    const route = stagesIn(place.script).flatMap(({steps}) => steps);
    const at = route.indexOf(witness.furthest);
    // Most steps far ahead are refused, so the operator prefers those that have a chance.
    const near = route.slice(Math.max(0, at - 1), at + 3);
    const [machine, kind] = [random.pick(place.used), random.below(100)];
    const interruption = percent(random, 30)
      ? {afterMs: random.pick(INTERRUPT_DELAYS_MS), signal: random.pick(['SIGINT', 'SIGHUP'] as const)}
      : ({afterMs: PATIENCE_MS, signal: 'SIGINT'} as const);
    const values = percent(random, 50) && place.script.includes('order=any') ? ['order=any'] : [];
    if (this.habits.optionalSteps.length > 0 && percent(random, this.habits.optionalPercent))
      return {machine, step: random.pick(this.habits.optionalSteps), values, interruption};
    if (kind < 25) return {machine, step: 'next', values, ...this.advice, interruption};
    if (kind < 35) return {machine, step: 'next', values, interruption};
    return {machine, step: random.pick(kind < 80 ? near : route), values, interruption};
  }

  private async act(actions: readonly Action[], isPatient: boolean): Promise<Result[]> {
    const results = await Promise.all(actions.map(async (action) => [action.machine, await this.run(action)] as const));
    await this.witness.judge(results);
    await this.habits.check(actions.map(({step, machine}) => `${step} on ${machine.name}`).join(' and '));
    for (const [, {output}] of results) {
      const consent = this.habits.consentTo(stopIn(output), isPatient);
      if (consent !== undefined) this.consents.add(consent);
    }
    return results.map(([, result]) => result);
  }

  /** The operator does the work by hand for which the command stops, and runs it again. */
  private async run(action: Action): Promise<Result> {
    const {machine} = action;
    const prepared = new Set<string>();
    let output = '';
    for (;;) {
      const result = await this.runOnce(action, prepared.size === 0 ? [] : ['by_hand=done']);
      output += result.output;
      const [, step] = /needs the work above.*STOP: step (\S+) has not ended/s.exec(result.output) ?? [];
      if (step === undefined || prepared.has(step)) {
        this.noteAdvice(action, result.output);
        return {...result, output};
      }
      // That STOP is answered, and must not hide a later one.
      output = output.replaceAll(/^STOP: /gm, '');
      prepared.add(step);
      // A file that is to be copied from another machine does not exist before that machine's step.
      await this.place.workByHand(machine, step).catch((error: unknown) => {
        if (!(error instanceof RealFailure)) throw error;
      });
    }
  }

  private async runOnce(action: Action, more: readonly string[]): Promise<Result> {
    const {machine, step, values, interruption} = action;
    const shell = this.place.shellOf(machine);
    const running = this.place.runStep(machine, step, [...values, ...this.consents, ...more], NEXT_SECONDS);
    if (interruption === undefined) return running;
    const isInTime = await Promise.race([running.then(() => false), sleep(interruption.afterMs, true)]);
    if (isInTime && shell.isBusy) {
      this.score.note('an interrupted step');
      noteIn(this.place.cluster, `${machine.name}: ${interruption.signal}`);
      await shell.interrupt(interruption.signal);
    }
    return running;
  }

  private noteAdvice({step}: Action, output: string): void {
    const [, name, value] = /^Next, on the machine of (\S+): bash \S+ next \S+(?: (\S+))?$/m.exec(output) ?? [];
    const machine = this.place.used.find((one) => this.place.nameOf(one) === name);
    if (step === 'next') this.advice = machine && {machine, step, values: value === undefined ? [] : [value]};
  }
}
