// tools/upgrade-truth/follow-plan.ts: an operator who follows the printed plan on real members, line by line. What it does not understand ends the trial.
import {appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {basename, dirname, join} from 'node:path';
import {leaderLast} from './clients.ts';
import type {RealMachine, RealMachines} from './machines.ts';
import {type Action, type Paragraph, paragraphsOf, patched} from './printed-plan.ts';
import {Shell} from './shell.ts';
import {CannotGoOn, RealFailure} from './waiting.ts';

/** The diff below such a line is the change. */
const TITLE_OF_DIFF = /^(change its flags: |add --\S+ to its flags|remove --\S+ from its flags|replace the image )/;
/** An added or removed flag has none if the file has that value anyway. */
const NEEDS_DIFF = /^(change its flags: |replace the image )/;
/** Comments that demand nothing but exit code 0. */
const REMARK = /^(of the member on this machine|shows |continue only if it finds no custom content)/;

/** Returns whether the plan has deleted the keys of the v2 API. */
export async function followPlan(cluster: RealMachines, plan: readonly string[]): Promise<boolean> {
  const operator = new Operator(cluster);
  try {
    for (const paragraph of paragraphsOf(plan)) await operator.follow(paragraph);
    return operator.hasLeftV2;
  } finally {
    operator.close();
  }
}

class Operator {
  hasLeftV2 = false;
  private readonly cluster: RealMachines;
  private readonly tools: string;
  private readonly shells = new Map<RealMachine, Shell>();

  constructor(cluster: RealMachines) {
    this.cluster = cluster;
    this.tools = join(cluster.site.root, 'tools');
    mkdirSync(this.tools, {recursive: true});
  }

  close(): void {
    for (const shell of this.shells.values()) shell.close();
  }

  async follow({prose, actions}: Paragraph): Promise<void> {
    if (prose.startsWith('Put etcdctl '))
      for (const [, tool = '', release = ''] of prose.matchAll(/(etcd[cu]tl) (\d+\.\d+\.\d+)/g)) {
        rmSync(join(this.tools, tool), {force: true});
        symlinkSync(join(this.cluster.folderOf(release), tool), join(this.tools, tool));
      }
    if (actions.length === 0) return;
    const edit = actions.find((one) => one.kind === 'by-hand' && NEEDS_DIFF.test(one.text));
    if (edit !== undefined && !actions.some(({kind}) => kind === 'diff'))
      throw new CannotGoOn(`a change has no diff: ${JSON.stringify(edit)}`);
    const isForAll = /^(For each member|On each member's machine)/.test(prose);
    for (const machine of isForAll ? await leaderLast(this.cluster) : this.cluster.members.slice(0, 1))
      for (const action of actions) await this.act(machine, action);
  }

  private async act(machine: RealMachine, action: Action): Promise<void> {
    if (action.kind === 'diff') return this.edit(machine, action.paths, action.lines);
    this.note(`${machine.name}$ ${action.text}`);
    if (action.kind === 'by-hand') return this.byHand(machine, action.text);
    await this.command(machine, action.text);
    if (this.cluster.past.form !== 'static-pod') return;
    // What kubelet does.
    if (existsSync(machine.configPath)) this.cluster.start(machine);
    else await this.cluster.stop(machine);
  }

  private note(text: string): void {
    appendFileSync(join(this.cluster.site.root, 'logs', 'operator.log'), `${text}\n`);
  }

  private byHand(machine: RealMachine, text: string): void {
    const [, release] = /^replace the binary by etcd (\S+)$/.exec(text) ?? [];
    if (release !== undefined) machine.release = release;
    else if (text.startsWith('copy the keys of v2-keys.json')) this.hasLeftV2 = true;
    else if (!TITLE_OF_DIFF.test(text)) throw new CannotGoOn(`the tool cannot follow "# ${text}"`);
  }

  /** Real machines have the same paths. Here each has a folder, which also stands for its /etc/kubernetes. */
  private onMachine(machine: RealMachine, text: string): string {
    const home = dirname(machine.dataDir);
    return text
      .replaceAll(new RegExp(`${this.cluster.folder}/m\\d+`, 'g'), home)
      .replaceAll('/etc/kubernetes', home)
      .replaceAll('<CLIENT-URL>', machine.clientUrl)
      .replaceAll('<DATA-DIR>', machine.dataDir)
      .replaceAll('<WAL-DIR>', machine.walDir ?? '<WAL-DIR>');
  }

  private edit(machine: RealMachine, paths: readonly string[], lines: readonly string[]): void {
    const others = this.cluster.members.filter((one) => one !== machine).map(({configPath}) => configPath);
    const named = paths.find((path) => !others.includes(path));
    if (named === undefined) return;
    const parked = join(dirname(machine.dataDir), basename(machine.configPath));
    const path = existsSync(machine.configPath) ? machine.configPath : parked;
    if (![machine.configPath, parked].includes(this.onMachine(machine, named)))
      throw new CannotGoOn(`the diff is for ${named}, which the machine does not have`);
    this.note(lines.join('\n'));
    writeFileSync(path, patched(readFileSync(path, 'utf8'), lines));
  }

  private async command(machine: RealMachine, text: string): Promise<void> {
    const [line = '', comment] = this.onMachine(machine, text).split('   # ');
    if (/<[A-Z-]+>/.test(line)) throw new CannotGoOn(`the tool cannot fill in "${line}"`);
    const shell = this.shells.get(machine) ?? new Shell(this.cluster, machine, this.tools);
    this.shells.set(machine, shell);
    const isWanted = this.wanted(comment);
    const once = async (): Promise<void> => {
      const {code, output} = await shell.run(line);
      this.note(output);
      if (code !== 0 || !isWanted(output))
        throw new RealFailure('command', `\`${text}\` ends with ${code}: ${output.slice(-300)}`);
    };
    await (comment?.startsWith('repeat until') ? this.cluster.until(line, once, 8) : once());
  }

  /** What the comment of a command says to look for. */
  private wanted(comment: string | undefined): (output: string) => boolean {
    if (comment === undefined || REMARK.test(comment)) return () => true;
    if (comment === 'continue only if it prints nothing') return (output) => output === '';
    if (comment !== 'repeat until each lists all as started voters, and no others')
      throw new CannotGoOn(`the tool cannot follow "# ${comment}"`);
    return (output) => {
      const rows = output.split('\n');
      return (
        rows.length === this.cluster.members.length ** 2 && rows.every((row) => /, started, (?!.*true$)/.test(row))
      );
    };
  }
}
