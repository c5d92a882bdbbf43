// tools/upgrade-truth/any-order/upgrade-desk.ts: the script of an upgrade, and the operator's shells and hands for it.
import {existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {runbookFor} from '../../../commands/upgrade/instructions.ts';
import {flagsOfConfigs} from '../../../deployment/config/on-route.ts';
import {readConfigs} from '../../../deployment/config/read-config.ts';
import {word} from '../../../deployment/plan/lines.ts';
import {stepsIn} from '../../../deployment/plan/parts.ts';
import type {Runbook} from '../../../deployment/plan/runbook.ts';
import {scriptOf} from '../../../deployment/plan/script.ts';
import {siteOf} from '../../../deployment/plan/site-of.ts';
import {stepsOf} from '../../../deployment/steps/steps.ts';
import {IMAGE_RELEASE} from '../launch.ts';
import type {RealMachine, RealMachines} from '../machines.ts';
import {parkedPathOf} from '../outages/kubelet.ts';
import {minorIn} from '../past.ts';
import {noteIn, type Result, Shell} from '../shell.ts';
import type {Change} from './draw-change.ts';
import type {Workplace} from './workplace.ts';

const ETCDCTL_SECONDS = 8;

type Route = Pick<Change, 'past' | 'restartsFirst'>;

/** The steps as `upgrade` prints them, without its search for problems, which takes longer than the whole trial. */
function runbookOf(cluster: RealMachines, {past, restartsFirst}: Route): Runbook {
  const configs = readConfigs([...new Set(cluster.members.map(({givenPath}) => givenPath))]);
  const {flags} = flagsOfConfigs(configs, [past.created]);
  const facts = {sources: [], cannotShow: [], hasAuth: cluster.password !== undefined};
  const route = [{release: past.created, again: restartsFirst}, ...past.route.map((release) => ({release}))];
  return runbookFor(stepsOf(route, {by: 'in-place', flags}), siteOf({upgrade: {flags}, configs, facts}));
}

/** Returns their folder. Only a late patch of 3.5 has the check of the v2 store, and these clusters have no v2 keys. */
function installTools(cluster: RealMachines): string {
  const {site, past} = cluster;
  const folder = join(site.root, 'tools');
  mkdirSync(folder);
  symlinkSync(join(cluster.folderOf(past.created), 'etcdctl'), join(folder, 'etcdctl'));
  const etcdutl = word(cluster.fileTool(past.created));
  const check = minorIn(past.created) === 5 ? '[ "$1" != check ] || exec echo v2store\n' : '';
  writeFileSync(join(folder, 'etcdutl'), `#!/bin/sh\n${check}exec ${etcdutl} "$@"\n`, {mode: 0o755});
  return folder;
}

export class UpgradeDesk implements Workplace {
  readonly cluster: RealMachines;
  readonly runbook: Runbook;
  readonly script: string;
  readonly used: readonly RealMachine[];
  private readonly tools: string;
  private readonly shells = new Map<RealMachine, Shell>();

  /** `amend`: changes the text of the script. */
  constructor(cluster: RealMachines, change: Route, amend: (script: string) => string) {
    this.cluster = cluster;
    this.runbook = runbookOf(cluster, change);
    this.script = amend(scriptOf(this.runbook).lines.join('\n'));
    this.used = [...cluster.members];
    this.tools = installTools(cluster);
  }

  nameOf({name}: RealMachine): string {
    return name;
  }

  shellOf(machine: RealMachine): Shell {
    return this.shells.getOrInsertComputed(
      machine,
      () => new Shell(this.cluster, machine, this.script, this.tools, ETCDCTL_SECONDS),
    );
  }

  close(): void {
    for (const shell of this.shells.values()) shell.close();
  }

  runStep(machine: RealMachine, step: string, values: readonly string[], seconds?: number): Promise<Result> {
    const all = this.used.map(({clientUrl}) => clientUrl).join();
    return this.shellOf(machine).attempt([step, machine.name, ...values], seconds, {all});
  }

  /** The clusters have no setting that a release rejects, so only the binary or the image changes. */
  async workByHand(machine: RealMachine, number: string): Promise<void> {
    const {cluster} = this;
    for (const {kind, text} of stepsIn(this.runbook.parts).find((step) => step.number === number)?.byHand ?? []) {
      if (kind !== 'by-hand') continue;
      noteIn(cluster, `${machine.name}# ${text}`);
      const [, release] = /^replace the .* etcd (\d+\.\d+\.\d+)/.exec(text) ?? [];
      if (text.startsWith('remove the container')) await cluster.stop(machine).then(() => cluster.start(machine));
      else if (release !== undefined && cluster.past.form !== 'static-pod') cluster.install(machine, release);
      else if (release !== undefined && !existsSync(machine.configPath)) {
        const parked = parkedPathOf(machine);
        writeFileSync(parked, readFileSync(parked, 'utf8').replace(IMAGE_RELEASE, release));
      }
    }
  }
}
