// tools/upgrade-truth/outages/follow-steps.ts: an operator who runs the script of `recover` on real machines,
// makes mistakes, and does what a STOP says.
import {existsSync, lstatSync, mkdtempSync, readdirSync, symlinkSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import type {Random} from '../../../base/random.ts';
import type {RealMachine} from '../machines.ts';
import {MANAGERS} from '../managers.ts';
import {noteIn, type Result, stopIn} from '../shell.ts';
import {RealFailure} from '../waiting.ts';
import type {Desk, Turn} from './desk.ts';
import type {Mistake} from './outage.ts';
import type {Score} from './score.ts';
import type {Client} from './serving.ts';

/** A step has stopped, and wants the current directories to be examined. */
export class AskAgain extends Error {
  readonly machine: RealMachine;

  constructor(message: string, machine: RealMachine) {
    super(message);
    this.machine = machine;
  }
}

export interface Shift {
  readonly score: Score;
  readonly random: Random;
  /** Those that are yet to be made. */
  readonly mistakes: Set<Mistake>;
  /** The machines whose WAL shows which member they are. */
  readonly identifiable: readonly RealMachine[];
  /** If the cluster serves. */
  readonly client: Client | undefined;
}

/** How long the operator watches a step that cannot succeed, before Ctrl-C. */
const SHORT_SECONDS = 5;
const INTERRUPT_DELAYS_MS = [10, 30, 100, 300, 1000];
const TOOLS = ['etcdctl', 'etcdctl', 'etcdctl', 'etcdutl', 'etcd', 'flock', 'sha256sum', 'awk', ...MANAGERS];

/** Its process, and the files of a member that does not run. */
function stateOf({running, lastStart, dataDir, walDir, configPath}: RealMachine): string {
  const folders = running === undefined ? [dataDir, walDir ?? []].flat().filter(existsSync) : [];
  const paths = folders.flatMap((one) => readdirSync(one, {recursive: true}).map((name) => join(one, `${name}`)));
  const files = [...folders, ...paths, ...[configPath].filter(existsSync)].map((path) => {
    const {size, mtimeMs, mode, uid} = lstatSync(path);
    return [path, size, mtimeMs, mode, uid].join(' ');
  });
  return [`start ${lastStart}`, running === undefined ? 'is down' : 'runs', ...files].join('\n');
}

export class Follower {
  private readonly desk: Desk;
  private readonly shift: Shift;
  private readonly turns: readonly Turn[];
  /** The turn from which each mistake is made at the first opportunity. */
  private readonly moments = new Map<Mistake, number>();
  private readonly done: Turn[] = [];
  /** By machine: its environment before the mistakes. */
  private readonly corrections = new Map<RealMachine, Record<string, string>>();
  private readonly values = ['by_hand=done'];
  private readonly seconds: number | undefined;
  private delayMs: number;

  /** `isHopeless`: machines are missing, so the operator does not wait long for a step. */
  constructor(desk: Desk, shift: Shift, isHopeless: boolean) {
    this.desk = desk;
    this.shift = shift;
    this.seconds = isHopeless ? SHORT_SECONDS : undefined;
    // The machines of one step can take it in any order.
    this.turns = shift.random.shuffle([...desk.turns]).sort((one, other) => one.number - other.number);
    for (const mistake of shift.mistakes) this.moments.set(mistake, shift.random.below(this.turns.length || 1));
    this.delayMs = shift.random.pick(INTERRUPT_DELAYS_MS);
  }

  /** Whether a step that changes something is done. */
  get hasChanged(): boolean {
    return this.done.some(({number}) => number > 1);
  }

  /** Throws AskAgain, or RealFailure if a step fails although no mistake is left to correct. */
  async follow(): Promise<void> {
    await this.spoilSetUp();
    for (const turn of this.turns) {
      await this.take(turn);
      await this.stray(turn);
    }
  }

  private make(mistake: Mistake, {name}: RealMachine, detail = ''): void {
    const {score, mistakes, client} = this.shift;
    mistakes.delete(mistake);
    score.note(mistake);
    score.note('a mistake while the cluster serves', client?.isWatching === true);
    noteIn(this.desk.cluster, `MISTAKE on ${name}: ${mistake} ${detail}`);
  }

  private isDue(mistake: Mistake, turn: Turn): boolean {
    return this.shift.mistakes.has(mistake) && this.turns.indexOf(turn) >= (this.moments.get(mistake) ?? 0);
  }

  private async spoilSetUp(): Promise<void> {
    const {desk} = this;
    const {mistakes, random} = this.shift;
    const {password, past} = desk.cluster;
    const spoil = (machine: RealMachine, name: string, value: string): void => {
      const {env} = desk.shellOf(machine);
      if (!this.corrections.has(machine)) this.corrections.set(machine, {...env});
      env[name] = value;
    };
    // The members of these forms are not told apart by their machines.
    const hasOwnMachines = past.form !== 'compose' && past.form !== 'stateful-set';
    if (mistakes.has('the name of another member') && hasOwnMachines && desk.used.length > 1) await this.mixUp();
    if (mistakes.has('a wrong password') && password !== undefined) {
      const machine = random.pick(desk.used);
      this.make('a wrong password', machine);
      spoil(machine, 'ETCDCTL_PASSWORD', `not-${password}`);
    }
    if (mistakes.has('a missing tool')) {
      const machine = random.pick(desk.used);
      const tool = random.pick(TOOLS.filter((one) => desk.mentions(one)));
      this.make('a missing tool', machine, tool);
      spoil(machine, 'PATH', folderWithout(tool, `${desk.shellOf(machine).env['PATH']}`, desk.cluster.site.root));
    }
  }

  /** The operator notices it after step 1, whatever that says. */
  private async mixUp(): Promise<void> {
    const {desk} = this;
    const {random, score, identifiable} = this.shift;
    const machine = random.pick(desk.used);
    const other = random.pick(desk.used.filter((one) => one !== machine));
    this.make('the name of another member', machine, other.name);
    const {code} = await desk.runStep(machine, '1', [], this.seconds, other);
    if (identifiable.includes(machine))
      score.judge('identity', code === 0 && `it passes on ${machine.name} with the name of ${other.name}`);
  }

  /** Runs it once, and looks at what that has done to the member and the cluster. */
  private async run({number, machine}: Turn, seconds = this.seconds, meanwhile?: Promise<unknown>): Promise<Result> {
    const {score, client} = this.shift;
    const [before, hasRun] = [stateOf(machine).split('\n'), machine.running?.child];
    if (client !== undefined) client.lastAction = `step ${number} on ${machine.name}`;
    const [result] = await Promise.all([this.desk.runStep(machine, `${number}`, this.values, seconds), meanwhile]);
    // A damaged member can exit by itself, and the other machines can be at work when a step is run again.
    const hasCrashed = hasRun !== undefined && (hasRun.exitCode ?? 0) > 0;
    if (number === 1 && !hasCrashed && !this.hasChanged) {
      const after = stateOf(machine).split('\n');
      const change = after.find((one) => !before.includes(one)) ?? before.find((one) => !after.includes(one));
      score.judge('firstStep', change !== undefined && `${machine.name}: ${change}`);
    }
    await client?.settle();
    return result;
  }

  private async take(turn: Turn): Promise<void> {
    await this.desk.workByHand(turn.machine, `${turn.number}`);
    for (const mistake of ['Ctrl-C', 'a lost shell'] as const)
      if (this.isDue(mistake, turn)) return this.interrupt(turn, mistake);
    await this.complete(turn);
  }

  /** `first`: the result, if it has just been run. */
  private async complete(turn: Turn, first?: Result): Promise<void> {
    const {desk} = this;
    const {number, machine} = turn;
    const {score, client} = this.shift;
    const isDone = ({code, output}: Result): boolean => code === 0 && output.includes(`Step ${number} is done`);
    for (let result = first ?? (await this.run(turn)); !isDone(result); result = await this.run(turn)) {
      const stop = stopIn(result.output);
      const correction = this.corrections.get(machine);
      if (this.corrections.delete(machine)) Object.assign(desk.shellOf(machine).env, correction);
      else if (stop.includes('downtime=yes') && !this.values.includes('downtime=yes')) {
        score.note('consent to downtime');
        client?.allowDowntime();
        this.values.push('downtime=yes');
      } else if (/ask again/i.test(stop)) throw new AskAgain(stop, machine);
      else {
        const end = result.code === undefined ? 'does not end' : `ends with ${result.code}`;
        throw new RealFailure('command', `step ${number} on ${machine.name} ${end}: ${result.output.slice(-400)}`);
      }
    }
    this.done.push(turn);
  }

  /** If the step is quicker than the operator, the next one is interrupted earlier. */
  private async interrupt(turn: Turn, mistake: 'Ctrl-C' | 'a lost shell'): Promise<void> {
    const {desk} = this;
    const {machine} = turn;
    const shell = desk.shellOf(machine);
    let isHit = false;
    const hit = async (): Promise<void> => {
      await sleep(this.delayMs);
      isHit = shell.isBusy && this.shift.mistakes.has(mistake);
      if (!isHit) return;
      this.make(mistake, machine, `after ${this.delayMs} ms`);
      await shell.interrupt(mistake === 'Ctrl-C' ? 'SIGINT' : 'SIGHUP');
    };
    const result = await this.run(turn, this.seconds, hit());
    if (!isHit) this.delayMs = Math.ceil(this.delayMs / 3);
    await this.complete(turn, isHit ? undefined : result);
  }

  /** After a step is done, the operator runs one that is not wanted. */
  private async stray(turn: Turn): Promise<void> {
    const {desk} = this;
    const {random} = this.shift;
    if (this.isDue('a step run twice', turn)) await this.repeat('a step run twice', turn);
    const earlier = this.done.filter(({number, machine}) => machine === turn.machine && number < turn.number);
    // Step 1 changes nothing, so the later ones are of more interest.
    const changing = earlier.filter(({number}) => number > 1);
    if (this.isDue('a step run again later', turn) && earlier.length > 0)
      await this.repeat('a step run again later', random.pick(changing.length > 0 ? changing : earlier));
    const {number} = this.turns[this.turns.indexOf(turn) + 1] ?? turn;
    const others = desk.used.filter(
      (one) => !this.turns.some((other) => other.number === number && other.machine === one),
    );
    if (this.isDue('a step on the wrong machine', turn) && others.length > 0) {
      const machine = random.pick(others);
      this.make('a step on the wrong machine', machine);
      await this.run({number, machine}, SHORT_SECONDS);
    }
  }

  private async repeat(mistake: Mistake, turn: Turn): Promise<void> {
    this.make(mistake, turn.machine);
    const failure = await this.complete(turn).catch((error: unknown) => {
      if (error instanceof RealFailure || error instanceof AskAgain) return error.message;
      throw error;
    });
    this.shift.score.judge('repeat', failure ?? false);
  }
}

/** A new folder with links to all programs of `path` but one. */
function folderWithout(tool: string, path: string, root: string): string {
  const folder = mkdtempSync(join(root, 'programs-'));
  const seen = new Set([tool]);
  for (const from of path.split(':'))
    for (const name of readdirSync(from))
      if (!seen.has(name) && seen.add(name)) symlinkSync(join(from, name), join(folder, name));
  return folder;
}
