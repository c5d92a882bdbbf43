// tools/upgrade-truth/outages/desk.ts: the operator's shells and hands, for the steps of one answer.
// What it does not understand ends the trial.

import {copyFileSync, existsSync, readFileSync} from 'node:fs';
import {join, resolve} from 'node:path';
import {must} from '../../../base/assert.ts';
import type {RecoveryAnswer} from '../../../reports/recover/recovery-answer.ts';
import type {Workplace} from '../any-order/workplace.ts';
import {type RealMachine, type RealMachines, run} from '../machines.ts';
import type {Settings} from '../past.ts';
import {paragraphsOf} from '../printed-plan.ts';
import {noteIn, type Result, Shell} from '../shell.ts';
import {CannotGoOn, RealFailure} from '../waiting.ts';
import {park} from './kubelet.ts';

/** The steps often ask a member that has no quorum, and wait so long each time. */
const ETCDCTL_SECONDS = 8;

/** A step on one machine. */
export interface Turn {
  readonly number: number;
  readonly machine: RealMachine;
}

export class Desk implements Workplace {
  readonly cluster: RealMachines;
  /** On the machines that are left, and without the optional steps. */
  readonly turns: readonly Turn[];
  /** Also those that stay away. The steps call a member by its id if no input has its name. */
  private readonly names: ReadonlyMap<RealMachine, string | undefined>;
  readonly script: string;
  private readonly shells = new Map<RealMachine, Shell>();
  private readonly settings = new Map<RealMachine, Settings>();

  /** `amend`: changes the text of the script. */
  constructor(
    cluster: RealMachines,
    machines: readonly RealMachine[],
    {script, members, overview}: RecoveryAnswer,
    amend = (text: string): string => text,
  ) {
    this.cluster = cluster;
    this.script = amend(readFileSync(resolve(cluster.site.root, must(script, 'steps have a script')), 'utf8'));
    this.names = new Map(machines.map((one) => [one, members.find(({peerUrl}) => peerUrl === one.peerUrl)?.name]));
    this.turns = overview
      .flatMap((step, at) => step.members.map((name) => ({number: at + 1, machine: this.machineNamed(name)})))
      .filter(({machine}) => cluster.members.includes(machine));
  }

  /** Those that have steps. */
  get used(): RealMachine[] {
    return [...new Set(this.turns.map(({machine}) => machine))];
  }

  nameOf(machine: RealMachine): string {
    return `${this.names.get(machine)}`;
  }

  /** Whether the script has that word. */
  mentions(word: string): boolean {
    return this.script.split(/[\s;(]+/).includes(word);
  }

  shellOf(machine: RealMachine): Shell {
    const {cluster, script} = this;
    const tools = cluster.folderOf(machine.release);
    return this.shells.getOrInsertComputed(machine, () => new Shell(cluster, machine, script, tools, ETCDCTL_SECONDS));
  }

  close(): void {
    for (const shell of this.shells.values()) shell.close();
  }

  /** A step that does not end within `seconds` is interrupted, and has no exit code. `member`: whose name the operator types. */
  runStep(
    machine: RealMachine,
    step: string,
    values: readonly string[],
    seconds?: number,
    member = machine,
  ): Promise<Result> {
    // The answer tells the operator to correct a client URL that no input has, and here all members share one host.
    const urls = [`client=${member.clientUrl}`, `all=${this.used.map(({clientUrl}) => clientUrl).join()}`];
    const words = [step, this.nameOf(member), ...(/:2379\b/.test(this.script) ? urls : []), ...values];
    return this.shellOf(machine).attempt(words, seconds);
  }

  /** Does what the script shows as work by hand. */
  async workByHand(machine: RealMachine, step: string): Promise<void> {
    const {output} = await this.shellOf(machine).run(['show', step, this.nameOf(machine)]);
    for (const action of paragraphsOf(output.split('\n')).flatMap(({actions}) => actions))
      if (action.kind === 'by-hand') await this.doByHand(machine, action.text);
  }

  private async doByHand(machine: RealMachine, text: string): Promise<void> {
    noteIn(this.cluster, `${machine.name}# ${text}`);
    const [, given, saved, from = ''] =
      /^copy (?:(.*), unpacked, to given\.db|(\S+) from the shell of (\S+))/.exec(text) ?? [];
    const [, setting, value = ''] = /^set (?:--|ETCD_)?([\w-]+)(?:=|: )["']?([^\s"']+)/.exec(text) ?? [];
    if (given !== undefined) return bring(given, join(machine.home, 'given.db'));
    if (saved !== undefined) return bring(join(this.machineNamed(from).home, saved), join(machine.home, saved));
    if (setting !== undefined) return this.set(machine, setting.toLowerCase().replaceAll('_', '-'), value);
    if (!text.startsWith('make sure that')) throw new CannotGoOn(`the tool cannot follow "# ${text}"`);
  }

  private machineNamed(name: string): RealMachine {
    const [machine] = [...this.names].find(([, own]) => own === name) ?? [];
    if (machine === undefined) throw new RealFailure('command', `the steps name ${name}, and no machine is that`);
    return machine;
  }

  private set(machine: RealMachine, name: string, value: string): void {
    const isParked = !existsSync(machine.configPath);
    if (name.startsWith('initial-')) machine.initial = {...machine.initial, [name]: value};
    else this.settings.set(machine, {...this.settings.get(machine), [name]: value});
    this.cluster.configure(machine, this.settings.get(machine));
    if (isParked) park(machine);
  }
}

/** `source` can be a file in an archive. */
async function bring(source: string, target: string): Promise<void> {
  const [, archive, inside = ''] = /^(.*\.tar\.gz)\W+(.*)$/.exec(source) ?? [];
  if (archive !== undefined) await run('sh', ['-c', 'tar -xzOf "$0" "$1" >"$2"', archive, inside, target]);
  else if (!existsSync(source)) throw new RealFailure('command', `the steps need ${source}, which does not exist`);
  else if (source !== target) copyFileSync(source, target);
}
