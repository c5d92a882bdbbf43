// tools/upgrade-truth/outages/follow-steps.ts: an operator who pastes the printed steps of `recover` on real machines.
// What it does not understand ends the trial.
import {appendFileSync, copyFileSync, existsSync, renameSync} from 'node:fs';
import {basename, join} from 'node:path';
import type {RealMachine, RealMachines} from '../machines.ts';
import {podNumberOf} from '../managers.ts';
import type {Settings} from '../past.ts';
import type {Paragraph, Part} from '../printed-plan.ts';
import {Shell} from '../shell.ts';
import {CannotGoOn, RealFailure} from '../waiting.ts';

const KUBELET_MS = 100;

export class Follower {
  private readonly cluster: RealMachines;
  private readonly shells = new Map<RealMachine, Shell>();
  private readonly settings = new Map<RealMachine, Settings>();
  /** The steps call a member by its id if no input has its name. */
  private readonly byName = new Map<string, RealMachine>();
  /** Static pods whose manifest has been away. Until then, kubelet is in its back-off. */
  private readonly parked = new Set<RealMachine>();

  constructor(cluster: RealMachines) {
    this.cluster = cluster;
  }

  async follow(parts: readonly Part[]): Promise<void> {
    const kubelet = setInterval(() => this.syncPods(), KUBELET_MS);
    try {
      for (const paragraph of parts.flatMap(({paragraphs}) => paragraphs)) {
        const machines = paragraph.actions.length === 0 ? [] : this.machinesOf(paragraph);
        const doOn = (machine: RealMachine): Promise<void> => this.doOn(machine, paragraph);
        if (paragraph.prose.includes('without waiting')) await Promise.all(machines.map(doOn));
        else for (const machine of machines) await doOn(machine);
      }
    } finally {
      clearInterval(kubelet);
      for (const shell of this.shells.values()) shell.close();
    }
  }

  private syncPods(): void {
    const {cluster} = this;
    for (const machine of cluster.past.form === 'static-pod' ? cluster.members : []) {
      if (existsSync(machine.configPath)) {
        if (this.parked.delete(machine)) cluster.start(machine);
      } else if (!this.parked.has(machine)) {
        this.parked.add(machine);
        void cluster.stop(machine);
      }
    }
  }

  private machinesOf({prose, actions}: Paragraph): RealMachine[] {
    const {members} = this.cluster;
    if (prose === 'On each machine:') return members;
    const [, names = ''] = /^On (.*?)(?:, (?:without waiting for each other|one after the other))?:$/.exec(prose) ?? [];
    const introduced = members.find(({peerUrl}) =>
      actions.some((one) => 'text' in one && one.text.includes(` peer=${peerUrl} `)),
    );
    if (introduced !== undefined) this.byName.set(names, introduced);
    return names.split(/, | and /).map((name) => {
      const machine = this.byName.get(name);
      if (machine === undefined) throw new RealFailure('command', `"${prose}" names no machine that exists`);
      return machine;
    });
  }

  private async doOn(machine: RealMachine, {actions}: Paragraph): Promise<void> {
    let chain = '';
    for (const action of actions) {
      if (action.kind === 'diff') throw new CannotGoOn('the steps have a diff');
      if (action.kind === 'by-hand') this.byHand(machine, action.text);
      else chain += `${action.text.trim()} `;
      if (chain === '' || chain.endsWith('&& ')) continue;
      await this.paste(machine, chain);
      chain = '';
    }
  }

  private note(text: string): void {
    appendFileSync(join(this.cluster.site.root, 'logs', 'operator.log'), `${text}\n`);
  }

  private byHand(machine: RealMachine, text: string): void {
    this.note(`${machine.name}# ${text}`);
    const [, given, saved, from = ''] =
      /^copy (?:(.*), unpacked, to given\.db|(\S+) from the shell of (\S+))/.exec(text) ?? [];
    const [, setting, value = ''] = /^set (?:--|ETCD_)?([\w-]+)(?:=|: )["']?([^\s"']+)/.exec(text) ?? [];
    const source = given ?? (saved && join(this.byName.get(from)?.home ?? '', saved));
    const target = join(machine.home, saved ?? 'given.db');
    if (source !== undefined) return source === target ? undefined : copyFileSync(source, target);
    if (setting !== undefined) return this.set(machine, setting.toLowerCase().replaceAll('_', '-'), value);
    if (!text.startsWith('make sure that')) throw new CannotGoOn(`the tool cannot follow "# ${text}"`);
  }

  private set(machine: RealMachine, name: string, value: string): void {
    const isParked = !existsSync(machine.configPath);
    if (name.startsWith('initial-')) machine.initial = {...machine.initial, [name]: value};
    else this.settings.set(machine, {...this.settings.get(machine), [name]: value});
    this.cluster.configure(machine, this.settings.get(machine));
    if (isParked) renameSync(machine.configPath, join(machine.home, basename(machine.configPath)));
  }

  private filledIn(machine: RealMachine, text: string): string {
    const {ca, cert, key} = this.cluster.pki;
    const values: Record<string, string | undefined> = {
      ...{'DATA-DIR': machine.dataDir, 'WAL-DIR': machine.walDir, NUMBER: podNumberOf(machine)},
      ...{'CA-FILE': ca, 'CERT-FILE': cert, 'KEY-FILE': key},
    };
    // The text tells the operator to correct a client URL that no input has, and here all members share one host.
    const urls = [...new Set(this.cluster.members.map(({clientUrl}) => clientUrl))].join();
    return text
      .replace(/client=\S+:2379 /, `client=${machine.clientUrl} `)
      .replace(/^all=\S*:2379\S*/, `all=${urls}`)
      .replaceAll('/etc/kubernetes', machine.home)
      .replace(/^by_hand\(\) .*/, 'by_hand() { docker run; }')
      .replace(/<([A-Z-]+)>/g, (whole, name: string) => values[name] ?? whole);
  }

  private async paste(machine: RealMachine, text: string): Promise<void> {
    const {cluster} = this;
    const line = this.filledIn(machine, text);
    if (/<[A-Z-]+>/.test(line)) throw new CannotGoOn(`the tool cannot fill in "${line}"`);
    const shell = this.shells.get(machine) ?? new Shell(cluster, machine, cluster.folderOf(machine.release));
    this.shells.set(machine, shell);
    this.note(`${machine.name}$ ${line}`);
    const {code, output} = await shell.run(line);
    this.note(output);
    this.syncPods();
    if (code !== 0)
      throw new RealFailure('command', `\`${line.slice(0, 60)}\` ends with ${code}: ${output.slice(-300)}`);
  }
}
