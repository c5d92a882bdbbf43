// upgrade/plan/machine.ts: the lines for the steps on a member's machine: stop, start, binary and flags, under systemd or as a static pod.
import {posix} from 'node:path';
import {structuredPatch} from 'diff';
import type {PlanLine} from '../../reports/upgrade-page.ts';
import type {AddedFlag, MemberStep} from '../steps.ts';
import {flagChange} from '../words.ts';
import {byHand, diffLine, shell, until, word} from './lines.ts';
import type {Site} from './site.ts';

const typed = ({name, value}: AddedFlag): string => (value === 'true' ? `--${name}` : `--${name}=${value}`);

/** kubelet runs every file of its folder, also a backup copy. So the manifest waits one folder higher. */
export const parkedPath = (manifest: string): string =>
  posix.join(posix.dirname(posix.dirname(manifest)), posix.basename(manifest));

/** Follows the configuration through a plan. All members take the same steps, so one stands for all. */
export class Machine {
  private readonly site: Site;
  private release: string;
  private added: Readonly<Record<string, string>> = {};
  /** Of each file, after the last change that was printed. */
  private texts: readonly string[];
  /** Changes for the next start. They are made while the member is stopped: kubelet restarts a pod whose manifest changes. */
  private pending: PlanLine[] = [];

  constructor(site: Site, release: string) {
    this.site = site;
    this.release = release;
    this.texts = site.files.map(({text}) => text);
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
    const {name, value} = step.flag;
    const {[name]: _, ...others} = this.added;
    const isAdded = step.kind === 'add-flag';
    this.added = isAdded ? {...others, [name]: value} : others;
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
    const {manager, files} = this.site;
    const [words, before] = [this.pending, this.texts];
    this.pending = [];
    this.texts = files.map((file) => file.textFor(this.release, this.added));
    // Members whose files change in the same way share one diff.
    const diffs = new Map<string, {paths: string[]; lines: string[]}>();
    for (const [i, {path}] of files.entries()) {
      // Without context: other lines differ between members, and can have secrets.
      const {hunks} = structuredPatch('', '', before[i] ?? '', this.texts[i] ?? '', '', '', {context: 0});
      const lines = hunks
        .flatMap((hunk) => hunk.lines)
        .filter((line) => !line.startsWith('\\'))
        .map((line) => line.replace(/\r$/, ''));
      const paths = [...(diffs.get(lines.join('\n'))?.paths ?? []), path];
      if (lines.length > 0) diffs.set(lines.join('\n'), {paths, lines});
    }
    const place = (paths: string[]): string =>
      manager.kind === 'static-pod' && diffs.size === 1 ? parkedPath(manager.manifest) : paths.join(', ');
    return [
      ...words,
      ...[...diffs.values()].flatMap(({paths, lines}) => [`@@ ${place(paths)}`, ...lines].map(diffLine)),
    ];
  }
}
