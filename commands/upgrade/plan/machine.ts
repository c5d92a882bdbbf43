// commands/upgrade/plan/machine.ts: the lines for the steps on a member's machine: stop, start, binary and flags.
import {must} from '../../../base/assert.ts';
import {changedConfig} from '../../../deployment/config/changed-config.ts';
import {diffOf} from '../../../deployment/config/diff.ts';
import type {MemberConfig} from '../../../deployment/config/member-config.ts';
import {byHand, diffLine} from '../../../deployment/plan/lines.ts';
import type {ManagerLines} from '../../../deployment/plan/manager.ts';
import {linesOf} from '../../../deployment/plan/manager.ts';
import {changeIn, writtenIn} from '../../../deployment/plan/setting-words.ts';
import type {Site} from '../../../deployment/plan/site.ts';
import type {UserFlags} from '../../../deployment/steps/flags.ts';
import type {AddedFlag, MemberStep} from '../../../deployment/steps/steps.ts';
import type {PlanLine} from '../../../reports/upgrade/upgrade-page.ts';
import {filled, WIDTH} from '../../../reports/wrap.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {flagChange} from '../words.ts';
import type {Item} from './numbered.ts';

const UNLOCK = 'unlock';
const NOTE_LOG = 'note_log';
/** It also unlocks, because a cluster of two has no quorum after the stop. */
export const END_TURN = 'end_turn';
const STOPPED: Item = {leaves: ['is_stopped']};
/** After the margin of a diff, and before a comma. */
const PATHS_WIDTH = WIDTH - '    #   @@ ,'.length;

const typed = ({name, value}: AddedFlag): string => (value === 'true' ? `--${name}` : `--${name}=${value}`);

/** A member that has moved before this plan may have no copy of its old file. */
export const putBackOf = ({manager, halfWay}: Site): ManagerLines['putBack'] =>
  halfWay === undefined ? linesOf(manager).putBack : undefined;

/** Follows the configuration through a plan. All members take the same steps, so one stands for all. */
export class MachineLines {
  private readonly manager: ManagerLines;
  /** A pod of a StatefulSet does not stay stopped. It is deleted after the change, and then starts with it. */
  private readonly isStatefulSet: boolean;
  private readonly putBack: ManagerLines['putBack'];
  private release: string;
  /** By name. */
  private readonly added = new Map<string, AddedFlag>();
  /** Flags of the user that go with the next start. */
  private removed: string[] = [];
  /** After the last change that was printed. `own` lacks the added flags, so it has the values to put back. */
  private configs: readonly {readonly own: MemberConfig; readonly inUse: MemberConfig}[];
  private configuredFor: string;
  /** Changes for the next start. They are made while the member is stopped: kubelet restarts a pod whose manifest changes. */
  private pending: PlanLine[] = [];

  constructor(site: Site, release: string) {
    this.manager = linesOf(site.manager);
    this.putBack = putBackOf(site);
    this.isStatefulSet = site.manager.kind === 'stateful-set';
    this.release = release;
    this.configuredFor = release;
    this.configs = site.configs.map((config) => ({own: config, inUse: config}));
  }

  /** `guards`: the commands that succeed once the cluster can do without this member. */
  stop(guards: readonly string[]): Item[] {
    return this.isStatefulSet ? ['set_on_delete'] : [...guards, 'stop_member', UNLOCK, STOPPED];
  }

  /** Of a member that was removed. A StatefulSet would stop all. */
  stopForGood(): Item[] {
    const {dependents} = this.manager;
    return this.isStatefulSet ? [] : ['stop_member', ...(dependents === undefined ? [] : [dependents.leave]), STOPPED];
  }

  start(guards: readonly string[]): Item[] {
    const changes = this.changes();
    const isChanged = changes.length > 0 || this.isStatefulSet;
    return [...changes, ...(isChanged ? this.startChanged(guards) : [NOTE_LOG, 'start_member'])];
  }

  startChanged(guards: readonly string[]): Item[] {
    if (this.isStatefulSet) return [NOTE_LOG, ...guards, 'delete_pod', UNLOCK];
    // A container that is started by hand is a new one, and has no old lines in its log.
    const {startByHand} = this.manager;
    return startByHand === undefined ? [NOTE_LOG, 'start_changed'] : [startByHand];
  }

  restart(guards: readonly string[]): Item[] {
    return [...this.stop(guards), ...this.start(guards)];
  }

  /** The files as they are now, for `undo`. */
  get files(): readonly MemberConfig[] {
    return this.configs.map(({inUse}) => inUse);
  }

  /** The changes that lead back to earlier files. `hasOtherFlags`: the move since then has changed flags. */
  undo(earlier: readonly MemberConfig[], hasOtherFlags: boolean): PlanLine[] {
    const words = hasOtherFlags ? [byHand('put back the flags that it had before')] : [];
    return [...words, ...this.diffLines(this.files, earlier)];
  }

  /** Restarts a member with an earlier release. `changes`: from `undo`. */
  returnTo(release: string, changes: readonly PlanLine[]): Item[] {
    const back = this.putBack?.(release) ?? [byHand(this.manager.replace(release)), ...changes];
    const guards = ['may_roll_back'];
    return [...this.stop(guards), ...back, ...this.startChanged(guards)];
  }

  /** The new machine has the release from its beginning. */
  prepare(release: string): void {
    this.release = release;
  }

  replaceBinary(release: string): Item[] {
    const from = this.release;
    this.release = release;
    this.pending.unshift(byHand(this.manager.replace(release)));
    return this.manager.keep?.(from) ?? [];
  }

  changeFlags(step: Extract<MemberStep, {kind: 'change-flags' | 'add-flag' | 'remove-flag'}>): PlanLine[] {
    const config = this.configs[0]?.own;
    if (step.kind === 'change-flags') {
      this.pending.push(byHand(`change its flags: ${flagChange(changeIn(config, step.change))}`));
      return [];
    }
    if (step.flag.isRemoval === true) {
      const {release} = this;
      this.removed.push(step.flag.name);
      const change = changeIn(config, {from: release, release, removed: [`--${step.flag.name}`], replaced: [], by: []});
      this.pending.push(byHand(`change its flags: ${flagChange(change)}`));
      return [];
    }
    const isAdded = step.kind === 'add-flag';
    const setting = writtenIn(config, this.release, typed(step.flag));
    if (isAdded) this.added.set(step.flag.name, step.flag);
    else this.added.delete(step.flag.name);
    this.pending.push(
      byHand(
        isAdded
          ? `add ${setting} to its flags, in place of a value that it has`
          : `remove ${setting} from its flags, and put back a value that it had`,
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
    const changed = (
      config: MemberConfig,
      from: string,
      more: UserFlags,
      removed: readonly string[] = [],
    ): MemberConfig => {
      if (from === release && Object.keys(more).length + removed.length === 0) return config;
      const change = changedConfig(config, {from, to: release, added: more, removed});
      // A diff without context does not show that these belong to the settings.
      for (const [name, value] of Object.entries(change.image.added))
        unplaced.add(`add ${writtenIn(config, release, `--${name}=${value}`)}`);
      for (const text of change.byHand) unplaced.add(text);
      return change.config;
    };
    const earlier = this.files;
    this.configs = this.configs.map((before) => {
      const own = changed(before.own, configuredFor, {}, this.removed);
      return {own, inUse: changed(own, release, added)};
    });
    this.pending = [];
    this.removed = [];
    this.configuredFor = release;
    return [
      ...words,
      ...[...unplaced].map((text) => byHand(`change its flags: ${text}`)),
      ...this.diffLines(earlier, this.files),
    ];
  }

  /** Both lists have one configuration for each member. */
  private diffLines(from: readonly MemberConfig[], to: readonly MemberConfig[]): PlanLine[] {
    // Members whose files change in the same way share one diff.
    const diffs = new Map<string, string[]>();
    for (const [i, config] of from.entries()) {
      const service = config.runner?.kind === 'compose' ? ` (service ${config.runner.service})` : '';
      for (const file of config.files) {
        // Without context: other lines differ between members.
        const lines = diffOf(config, must(to[i], 'a member keeps its files'), file).diff.split(/\r?\n/).slice(2);
        const diff = lines.filter((line) => /^[+-]/.test(line)).join('\n');
        if (diff !== '') diffs.set(diff, [...(diffs.get(diff) ?? []), file.path + service]);
      }
    }
    const isOwnFile = (path: string): boolean => from.some((one) => one.path === path && one.form === 'static-pod');
    const places = (paths: readonly string[]): string[] => {
      const parked = paths.length === from.length && paths.every(isOwnFile) ? this.manager.changedAt : undefined;
      const names = parked === undefined ? [...new Set(paths)] : [parked];
      const words = names.map((name, at) => (at < names.length - 1 ? `${name},` : name));
      return filled(words, PATHS_WIDTH).map((line) => `@@ ${line}`);
    };
    return [...diffs].flatMap(([diff, paths]) => [...places(paths), ...diff.split('\n')].map(diffLine));
  }
}
