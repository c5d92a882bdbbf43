// tools/upgrade-truth/operator.ts: an operator who reads the printed plan, and runs its script on real members. What it does not understand ends the trial.
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import {basename, join} from 'node:path';
import {memberAt} from './build-past.ts';
import {issue} from './certificates.ts';
import type {RealMachine, RealMachines} from './machines.ts';
import {type Action, type Paragraph, patched} from './printed-plan.ts';
import {Shell, type Values} from './shell.ts';
import {CannotGoOn, RealFailure} from './waiting.ts';

/** The diff below such a line is the change. */
const TITLE_OF_DIFF =
  /^(change its flags: |add .* to its flags|remove .* from its flags|replace the image |put back the flags)/;
/** An added or removed flag has none if the file has that value anyway. */
const NEEDS_DIFF = /^(change its flags: |replace the image )/;
/** These need no action here. */
const REMARK = /^(unless podManagementPolicy is Parallel|put the URL of the new member)/;
/** Steps whose request etcd rejects the second time, or that replace files. The operator runs them twice. */
const CHANGES_ONCE = /^begin .*(add_new|remove_old|downgrade enable|save_backup|delete_v2_keys|replace_data)/s;
const STEP_SECONDS = 120;
const KUBELET_MS = 100;

export class Operator {
  /** The plan has deleted the keys of the v2 API. */
  hasLeftV2 = false;
  /** A restore has stopped because a member is newer than the backup. */
  wasWarned = false;
  readonly cluster: RealMachines;
  private readonly tools: string;
  private readonly shells = new Map<RealMachine, Shell>();
  /** The operator's copies of the configurations. */
  private readonly copies: ReadonlyMap<RealMachine, string>;
  private readonly backupFolder: string;
  private readonly script: string;
  /** Since the last step. */
  private hasWorkedByHand = false;
  /** The machine that replaces the one whose turn it is. */
  private successor: RealMachine | undefined;

  /** `script`: its text. */
  constructor(cluster: RealMachines, script: string) {
    this.script = script;
    this.cluster = cluster;
    this.tools = join(cluster.site.root, 'tools');
    this.copies = new Map(cluster.members.map((machine) => [machine, cluster.textOf(machine)]));
    this.backupFolder = memberAt(cluster, 0).home;
    mkdirSync(this.tools, {recursive: true});
  }

  close(): void {
    for (const shell of this.shells.values()) shell.close();
  }

  /** On one machine after the other. */
  async follow({prose, actions}: Paragraph, machines: readonly RealMachine[]): Promise<void> {
    if (prose.startsWith('Put etcdctl '))
      for (const [, tool = '', release = ''] of prose.matchAll(/(etcd[cu]tl) (\d+\.\d+\.\d+)/g)) {
        rmSync(join(this.tools, tool), {force: true});
        symlinkSync(join(this.cluster.folderOf(release), tool), join(this.tools, tool));
      }
    if (prose.startsWith('Replace a certificate')) issue(this.cluster.pki, false);
    const edit = actions.find((one) => one.kind === 'by-hand' && NEEDS_DIFF.test(one.text));
    if (edit !== undefined && !actions.some(({kind}) => kind === 'diff'))
      throw new CannotGoOn(`a change has no diff: ${JSON.stringify(edit)}`);
    for (const machine of machines) {
      const isChanged = this.cluster.past.form === 'stateful-set' && machine !== machines[0];
      for (const action of actions) if (action.kind !== 'diff' || !isChanged) await this.act(machine, action);
      this.successor = undefined;
    }
  }

  private async act(machine: RealMachine, action: Action): Promise<void> {
    const {cluster} = this;
    this.hasWorkedByHand ||= action.kind !== 'step';
    if (action.kind === 'diff') return this.edit(this.successor ?? machine, action.paths, action.lines);
    this.note(`${machine.name}$ ${action.text}`);
    if (action.kind === 'by-hand') return this.byHand(machine, action.text);
    // A cluster of one cannot be asked between the addition of a member and its start.
    const isRepeated = CHANGES_ONCE.test(action.text) && cluster.members.length > 1;
    if (action.text.includes('remove_old')) cluster.forget(machine);
    const [number = ''] = /[\d.]+/.exec(action.text) ?? [];
    const values = this.hasWorkedByHand ? ['by_hand=done'] : [];
    this.hasWorkedByHand = false;
    const kubelet = setInterval(() => this.syncPod(machine), KUBELET_MS);
    try {
      await this.step(machine, number, values);
      if (isRepeated) await this.step(machine, number, values);
    } finally {
      clearInterval(kubelet);
    }
    this.syncPod(machine);
  }

  /** What kubelet does. A member that has exited is reported by the command that waits for it. */
  private syncPod(machine: RealMachine): void {
    const {cluster} = this;
    if (cluster.past.form !== 'static-pod') return;
    if (!existsSync(machine.configPath)) cluster.stop(machine).catch(() => undefined);
    else if (cluster.members.includes(machine) && !cluster.hasProcess(machine)) cluster.start(machine);
  }

  private note(text: string): void {
    appendFileSync(join(this.cluster.site.root, 'logs', 'operator.log'), `${text}\n`);
  }

  private async byHand(machine: RealMachine, text: string): Promise<void> {
    const {cluster, successor} = this;
    const [release = ''] = /(?<=etcd )\d+\.\d+\.\d+/.exec(text) ?? [];
    const says = (start: string): boolean => text.startsWith(start);
    if (says('replace the binary by')) machine.release = release;
    else if (says('copy the keys of v2-keys.json')) this.hasLeftV2 = true;
    else if (says('remove the container, but')) cluster.start(machine);
    else if (says('prepare a new machine')) {
      this.successor = cluster.successorOf(machine);
      this.successor.release = release;
    } else if (says('repeat step 1')) {
      // The script knows only the service of a cluster of one.
      const service = cluster.past.form === 'compose' ? [`service=${machine.name}`] : [];
      await this.step(machine, '1', [`all=${this.valuesOn(machine)['all']}`, ...service]);
    } else if (says('start etcd there') && successor !== undefined) {
      cluster.members.push(successor);
      cluster.start(successor);
    } else if (says('copy backup-')) {
      for (const [name] of text.matchAll(/backup-\w+\.(?:db|members)/g))
        copyFileSync(join(this.backupFolder, name), join(machine.home, name));
    } else if (says('put back etcd')) {
      machine.release = release;
      cluster.write(machine, this.copies.get(machine) ?? '');
    } else if (says('keep etcd on the old machine')) await cluster.stop(machine, 'SIGKILL');
    else if (!TITLE_OF_DIFF.test(text) && !REMARK.test(text))
      throw new CannotGoOn(`the tool cannot follow "# ${text}"`);
  }

  private valuesOn(machine: RealMachine): Values {
    const {cluster, successor} = this;
    const next =
      successor === undefined ? cluster.members : [...cluster.members.filter((one) => one !== machine), successor];
    const all = [...new Set(next)].map(({clientUrl}) => clientUrl).join();
    return {all, new_name: successor?.name, new_peer: successor?.peerUrl, new_client: successor?.clientUrl};
  }

  private edit(machine: RealMachine, paths: readonly string[], lines: readonly string[]): void {
    const {cluster} = this;
    const isFor = ({name, configPath}: RealMachine): boolean =>
      [configPath, `${configPath} (service ${name})`, '/etc/kubernetes/etcd.yaml'].some((one) => paths.includes(one));
    if (![...this.copies.keys()].some(isFor)) throw new CannotGoOn(`the diff is for ${paths}, which no machine has`);
    if (!isFor(machine.origin ?? machine)) return;
    this.note(lines.join('\n'));
    const parked = join(machine.home, basename(machine.configPath));
    if (existsSync(machine.configPath)) cluster.write(machine, patched(cluster.textOf(machine), lines));
    else writeFileSync(parked, patched(readFileSync(parked, 'utf8'), lines));
  }

  /** A restore must refuse to drop the later writes until the operator agrees. On a busy machine, the leader can change. */
  private async step(machine: RealMachine, number: string, values: readonly string[]): Promise<void> {
    const shell = this.shells.getOrInsertComputed(
      machine,
      () => new Shell(this.cluster, machine, this.script, this.tools),
    );
    const {code, output} = await shell.run([number, machine.name, ...values], STEP_SECONDS, this.valuesOn(machine));
    this.note(output);
    if (code === 0) return;
    const [consent] = /discard_writes=yes|order=any/.exec(output) ?? [];
    if (consent === undefined || values.includes(consent))
      throw new RealFailure('command', `step ${number} on ${machine.name} ends with ${code}: ${output.slice(-500)}`);
    this.wasWarned ||= consent === 'discard_writes=yes';
    await this.step(machine, number, [...values, consent]);
  }
}
