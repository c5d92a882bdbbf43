// commands/upgrade/plan/machine.ts: the lines for the steps on a member's machine: stop, start, binary and flags, under systemd or as a static pod.
import {posix} from 'node:path';
import type {PlanLine} from '../../../reports/upgrade-page.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {changedConfig} from '../config/changed-config.ts';
import {diffOf} from '../config/diff.ts';
import type {MemberConfig} from '../config/member-config.ts';
import type {UserFlags} from '../flags.ts';
import type {AddedFlag, MemberStep} from '../steps.ts';
import {flagChange} from '../words.ts';
import {byHand, diffLine, shell, until, word} from './lines.ts';
import type {Site} from './site.ts';

const typed = ({name, value}: AddedFlag): string => (value === 'true' ? `--${name}` : `--${name}=${value}`);

/** kubelet runs every file of its folder, also a backup copy. So the manifest waits one folder higher. */
export const parkedPath = (manifest: string): string =>
  posix.join(posix.dirname(posix.dirname(manifest)), posix.basename(manifest));

/** Follows the configuration through a plan. All members take the same steps, so one stands for all. */
export class MachineLines {
  private readonly site: Site;
  private release: string;
  /** By name. */
  private readonly added = new Map<string, AddedFlag>();
  /** After the last change that was printed. `own` lacks the added flags, so it has the values to put back. */
  private configs: readonly {readonly own: MemberConfig; readonly inUse: MemberConfig}[];
  private configuredFor: string;
  /** Changes for the next start. They are made while the member is stopped: kubelet restarts a pod whose manifest changes. */
  private pending: PlanLine[] = [];

  constructor(site: Site, release: string) {
    this.site = site;
    this.release = release;
    this.configuredFor = release;
    this.configs = site.configs.map((config) => ({own: config, inUse: config}));
  }

  stop(): PlanLine[] {
    const {manager} = this.site;
    if (manager.kind === 'systemd') return [shell(`systemctl stop ${word(manager.unit)}`)];
    return [
      shell(`mv ${word(manager.manifest)} ${word(parkedPath(manager.manifest))}`),
      shell(until(`running=$(crictl ps --quiet --name '^etcd$') && [ -z "$running" ]`)),
    ];
  }

  start(): PlanLine[] {
    const {manager} = this.site;
    const changes = this.changes();
    if (manager.kind === 'static-pod')
      return [...changes, shell(`mv ${word(parkedPath(manager.manifest))} ${word(manager.manifest)}`)];
    const reload = manager.reloads && changes.length > 0 ? [shell('systemctl daemon-reload')] : [];
    return [...changes, ...reload, shell(`systemctl start ${word(manager.unit)}`)];
  }

  restart(): PlanLine[] {
    const {manager} = this.site;
    if (manager.kind === 'systemd' && this.pending.length === 0)
      return [shell(`systemctl restart ${word(manager.unit)}`)];
    return [...this.stop(), ...this.start()];
  }

  /** The new machine has the release from its beginning. */
  prepare(release: string): void {
    this.release = release;
  }

  replaceBinary(release: string): PlanLine[] {
    const {manager} = this.site;
    const from = this.release;
    this.release = release;
    if (manager.kind === 'systemd') {
      this.pending.unshift(byHand(`replace the binary by etcd ${release}`));
      return [];
    }
    const parked = parkedPath(manager.manifest);
    this.pending.unshift(byHand(`replace the image by that of etcd ${release}, in ${parked}`));
    return [shell(`cp -n ${word(parked)} ${word(`${parked}.${from}`)}`)];
  }

  changeFlags(step: Extract<MemberStep, {kind: 'change-flags' | 'add-flag' | 'remove-flag'}>): PlanLine[] {
    if (step.kind === 'change-flags') {
      this.pending.push(byHand(`change its flags: ${flagChange(step.change)}`));
      return [];
    }
    const isAdded = step.kind === 'add-flag';
    if (isAdded) this.added.set(step.flag.name, step.flag);
    else this.added.delete(step.flag.name);
    this.pending.push(
      byHand(
        isAdded
          ? `add ${typed(step.flag)} to its flags, in place of a value that it has`
          : `remove ${typed(step.flag)} from its flags, and put back a value that it had`,
      ),
    );
    return [];
  }

  /** What is to change since the last start, in words and as a diff of each file. */
  changes(): PlanLine[] {
    const {release, configuredFor} = this;
    for (const flag of [...this.added.values()])
      if (flag.minor !== minorOf(release)) this.changeFlags({kind: 'remove-flag', flag});
    const added = Object.fromEntries([...this.added.values()].map(({name, value}) => [name, value]));
    const words = this.pending;
    const unplaced = new Set<string>();
    const changed = (config: MemberConfig, from: string, more: UserFlags): MemberConfig => {
      if (from === release && Object.keys(more).length === 0) return config;
      const change = changedConfig(config, {from, to: release, added: more});
      for (const text of change.byHand) unplaced.add(text);
      return change.config;
    };
    // Members whose files change in the same way share one diff.
    const diffs = new Map<string, string[]>();
    this.configs = this.configs.map((before) => {
      const own = changed(before.own, configuredFor, {});
      const inUse = changed(own, release, added);
      for (const file of before.inUse.files) {
        // Without context: other lines differ between members.
        const lines = diffOf(before.inUse, inUse, file).diff.split(/\r?\n/).slice(2);
        const diff = lines.filter((line) => /^[+-]/.test(line)).join('\n');
        if (diff !== '') diffs.set(diff, [...(diffs.get(diff) ?? []), file.path]);
      }
      return {own, inUse};
    });
    this.pending = [];
    this.configuredFor = release;
    const {manager, configs} = this.site;
    const isManifest = (path: string): boolean => configs.some((one) => one.path === path && one.form === 'static-pod');
    const place = (paths: readonly string[]): string =>
      manager.kind === 'static-pod' && paths.length === configs.length && paths.every(isManifest)
        ? parkedPath(manager.manifest)
        : paths.join(', ');
    return [
      ...words,
      ...[...unplaced].map((text) => byHand(`change its flags: ${text}`)),
      ...[...diffs].flatMap(([diff, paths]) => [`@@ ${place(paths)}`, ...diff.split('\n')].map(diffLine)),
    ];
  }
}
