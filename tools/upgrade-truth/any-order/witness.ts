// tools/upgrade-truth/any-order/witness.ts: judges each step that says "done", by the real machines and by what the other steps have said.
import {readdirSync} from 'node:fs';
import {base64, call, http} from '../clients.ts';
import type {RealMachine} from '../machines.ts';
import type {Score} from '../outages/score.ts';
import {EXIT_ELSEWHERE, type Result} from '../shell.ts';
import {type Stage, stagesIn, type Workplace} from './workplace.ts';

/** A member has had this long to come to a state of the cluster. */
const STATE_SECONDS = 15;

interface Versions {
  readonly storageVersion?: string;
  readonly etcdcluster?: string;
}

export class Witness {
  private readonly place: Workplace;
  private readonly score: Score;
  private readonly stages: readonly Stage[];
  /** "STEP NAME". A step that is interrupted can be done, and not have said so yet. */
  private readonly perhapsDone = new Set<string>();

  constructor(place: Workplace, score: Score) {
    this.place = place;
    this.score = score;
    this.stages = stagesIn(place.script);
  }

  /** The last step of the route that some machine may have done. */
  get furthest(): string {
    const steps = this.stages.flatMap((stage) => stage.steps);
    return steps.findLast((step) => this.place.used.some((machine) => this.hasDone(machine, step))) ?? '1';
  }

  private hasDone(machine: RealMachine, step: string): boolean {
    return this.perhapsDone.has(`${step} ${machine.name}`);
  }

  /** The results of commands that ran at the same time. */
  async judge(results: readonly (readonly [RealMachine, Result])[]): Promise<void> {
    const isFirstTime = results.map(([machine, {output}]) => !this.hasDone(machine, doneIn(output).at(-1) ?? ''));
    for (const [machine, {code, output}] of results) {
      const isInterrupted = code !== 0 && code !== 1 && code !== EXIT_ELSEWHERE;
      const begun = isInterrupted ? (output.match(/(?<=^Step )[\d.]+(?=: )/gm) ?? []) : [];
      for (const step of [...doneIn(output), ...begun]) this.perhapsDone.add(`${step} ${machine.name}`);
    }
    for (const [at, [machine, {code, output}]] of results.entries()) {
      for (const step of doneIn(output)) this.score.judge('order', this.skippedBefore(machine, step));
      // A recovery does not run a step again, so its state can have ended since.
      const hasRun = isFirstTime[at] === true || !this.stages.some(({scope}) => scope === 'offline');
      const last = doneIn(output).at(-1);
      if ((code === 0 || code === EXIT_ELSEWHERE) && last !== undefined && hasRun && results.length === 1)
        await this.judgeStates(machine, last);
    }
  }

  private skippedBefore(machine: RealMachine, step: string): string | false {
    const at = this.stages.findIndex(({steps}) => steps.includes(step));
    const {used, script} = this.place;
    const [, only = ''] = /\bonly=\(([^)]*)\)/.exec(script) ?? [];
    const named = (one: string): RealMachine[] =>
      used.filter((other) => only.split(/\s+/).includes(`${one}:${this.place.nameOf(other)}`));
    for (const [index, {scope, steps}] of this.stages.slice(0, at + 1).entries())
      for (const earlier of index === at ? steps.slice(0, steps.indexOf(step)) : steps) {
        // Step 1 writes nothing, and the machines of a recovery have no cluster, so the others cannot know of those.
        const isOwn = index === at || earlier === '1' || scope === 'offline';
        const machines = (scope === 'offline' ? named(earlier) : used).filter((one) => !isOwn || one === machine);
        const lacking = machines.filter((one) => !this.hasDone(one, earlier));
        if (lacking.length > (scope === 'one' && !isOwn ? used.length - 1 : 0))
          return `step ${step} is done on ${machine.name}, and step ${earlier} is not on ${lacking[0]?.name}`;
      }
    return false;
  }

  private async judgeStates(machine: RealMachine, step: string): Promise<void> {
    const {output} = await this.place.shellOf(machine).run(['show', step, this.place.nameOf(machine)]);
    const [, states] = /^ +leaves (.*?); end$/ms.exec(output) ?? [];
    for (const state of states?.split(/\s+and\s+/) ?? []) {
      const [name = '', value = ''] = state.split(/\s+/);
      const holds = await this.holds(machine, name, value);
      if (holds !== undefined) this.score.judge('state', !holds && `step ${step} on ${machine.name}: not ${state}`);
    }
  }

  /** Undefined: only the files of the steps show that state, or a damaged member can leave it at once. */
  private async holds(machine: RealMachine, state: string, value: string): Promise<boolean | undefined> {
    const {cluster} = this.place;
    const ask = <T>(request: () => Promise<T>): Promise<T | undefined> =>
      cluster.until(state, request, STATE_SECONDS).catch(() => undefined);
    const isOfMinor = (version: string | undefined): boolean => version?.startsWith(`${value}.`) === true;
    switch (state) {
      case 'is_stopped':
        return machine.running === undefined;
      case 'runs_release':
        return machine.running?.release === value;
      case 'has_backup':
        return readdirSync(machine.home).some((file) => this.place.script.split(/\s+/).includes(`backup=${file}`));
      case 'answers':
        return (await ask(() => call(cluster, machine, 'kv/range', {key: base64('health')}))) !== undefined;
      case 'is_downgrading': {
        const status = await ask(() => call<Versions>(cluster, machine, 'maintenance/status'));
        return isOfMinor(status?.storageVersion);
      }
      case 'has_cluster_version': {
        const versions = await ask<Versions>(async () => JSON.parse((await http(machine, '/version')).text));
        return isOfMinor(versions?.etcdcluster);
      }
      default:
        return undefined;
    }
  }
}

const doneIn = (output: string): string[] => output.match(/(?<=^Step )[\d.]+(?= is done on )/gm) ?? [];
