// commands/serve/control/operator-steps.ts: executes the operator's steps of a plan on a served cluster, so that each move is in its journal.
import {must} from '../../../base/assert.ts';
import {InputError} from '../../../base/input-error.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {CurrentStep, Step, StepKind} from '../../../cluster/steps/steps.ts';
import {nameInStep} from '../../../cluster/steps/steps.ts';
import {describeStep} from '../../../history/operator-step.ts';
import type {Member} from '../../../library/run/member.ts';
import {downgradeSteps, hopOf, rollingSteps} from '../../../scenarios/operations/paths.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {releasesBetween} from '../../../server-core/release/released.ts';
import type {Machines} from './machines.ts';

const WITHIN_US = 90 * SECOND_US;

/** They are for the clients of the scenario, or change what real clients have. The steps after them work without them. */
const SKIPPED: readonly StepKind[] = [
  'traffic',
  'spend-revisions',
  'audit',
  'read-history',
  'send',
  'compact',
  'update-peer-url',
  'snapshot-save',
];
/** They replace or damage the data, which no client expects. The steps after them depend on them. */
const ENDING: readonly StepKind[] = [
  'snapshot-restore',
  'migrate',
  'backup-save',
  'backup-restore',
  'force-new-cluster',
  'damage-value',
  'wait-corrupt-alarm',
  'raise-alarm',
  'disarm-alarms',
];

/** The steps of a plan that make sense under real clients, and the names of the others. */
export function servableSteps(steps: readonly Step[]): {readonly steps: Step[]; readonly omitted: string[]} {
  const kept: Step[] = [];
  const omitted = new Set<string>();
  for (const step of steps) {
    const isRejected = 'refused' in step && step.refused !== undefined;
    const isFatal = ('ends' in step && step.ends !== undefined) || (isRejected && step.kind === 'start');
    if (isFatal || (ENDING.includes(step.kind) && !isRejected)) {
      // The cluster stays as it was when it was healthy last.
      kept.length = kept.findLastIndex(({kind}) => kind === 'wait-healthy') + 1;
      omitted.add(`all steps from ${isFatal ? `the ${step.kind} that ends members` : step.kind} on`);
      break;
    }
    if (isRejected) omitted.add('steps that etcd must reject');
    else if (SKIPPED.includes(step.kind)) omitted.add(`the step ${step.kind}`);
    else kept.push(step);
  }
  const doesNothing = kept.every(({kind}) => kind === 'wait' || kind === 'wait-healthy');
  return {steps: doesNothing ? [] : kept, omitted: [...omitted]};
}

/** The releases after `from` on the way to `to`. Throws InputError if etcd has no such way. */
export function routeTo(from: string, to: string): string[] {
  const route = [...releasesBetween(from, to), to];
  for (const [index, next] of route.entries()) {
    const before = route[index - 1] ?? from;
    if (hopOf(before, next) === 'down' && !isSince(before, '3.6.0'))
      throw new InputError(`${before} -> ${next}: only clusters of 3.6 or newer have a downgrade job`);
  }
  return route;
}

/** One move as in etcd's guides: member by member, in this order. */
export function stepsOfMove(from: string, to: string, order: readonly string[]): Step[] {
  const stepsTo = hopOf(from, to) === 'down' ? downgradeSteps : rollingSteps;
  return [{kind: 'wait-healthy'}, ...stepsTo(to, {order, how: 'stop', leaderLast: false, downUs: 0})];
}

export interface StepWatcher {
  /** False: no more steps. */
  isWanted(): boolean;
  /** A step begins. */
  onStep?(current: CurrentStep, step: Step): void;
}

export class StepRunner {
  private readonly machines: Machines;
  private readonly watcher: StepWatcher;
  private same: Member | undefined;
  /** Binaries for the next start. */
  private readonly binaries = new Map<Member, string>();
  private downgradeTarget = '';

  constructor(machines: Machines, watcher: StepWatcher) {
    this.machines = machines;
    this.watcher = watcher;
  }

  /** `beginUs`: the time from which `atUs` counts. Throws an error that names the step. */
  async run(steps: readonly Step[], beginUs = 0): Promise<void> {
    const {port, time} = this.machines.cluster;
    for (const step of steps) {
      const aheadUs = beginUs + (step.atUs ?? 0) - port.nowUs();
      if (aheadUs > 0) await time.sleep(aheadUs);
      if (!this.watcher.isWanted()) return;
      try {
        const member = await this.resolve(step);
        this.watcher.onStep?.({kind: step.kind, member: member?.name, label: step.label}, step);
        await (member === undefined ? this.onCluster(step) : this.onMember(step, member));
      } catch (error) {
        if (error instanceof Error) error.message = `${describeStep(step)}: ${error.message}`;
        throw error;
      }
    }
  }

  private async resolve(step: Step): Promise<Member | undefined> {
    const name = nameInStep(step);
    if (name === undefined) return undefined;
    if (name === 'leader' || name === 'follower') [this.same] = await this.machines.named(name);
    else if (name !== 'same') this.same = this.machines.cluster.member(name);
    return must(this.same, 'a step before names the member');
  }

  private async onCluster(step: Step): Promise<void> {
    const {cluster} = this.machines;
    const members = cluster.members.map(({name}) => name);
    if (step.kind === 'wait') return cluster.time.sleep(step.us);
    if (step.kind === 'wait-healthy') return this.machines.healthy(WITHIN_US);
    if (step.kind === 'downgrade') {
      this.downgradeTarget = step.action === 'cancel' ? '' : step.to;
      return cluster.driver.perform({do: 'downgrade', members, request: {action: step.action, to: step.to}});
    }
    must(step.kind === 'wait-downgrade-ready' || undefined, 'the step can be served', {kind: step.kind});
    const target = this.downgradeTarget;
    return cluster.driver.perform({do: 'wait-downgrade-ready', members, target, withinUs: WITHIN_US});
  }

  private async onMember(step: Step, member: Member): Promise<void> {
    const {machines} = this;
    switch (step.kind) {
      case 'stop':
      case 'kill':
        return machines.takeDown(member, step.kind);
      case 'replace-binary':
        return void this.binaries.set(member, step.release);
      case 'restart':
        await machines.takeDown(member, 'stop');
        return this.start(member);
      case 'add':
        return machines.announce(member, step.release, step.learner);
      case 'promote':
        return machines.promote(member);
      case 'remove':
        return machines.remove(member);
      case 'replace-member': {
        await machines.remove(member);
        const joining = machines.cluster.member(step.by);
        await machines.announce(joining, step.release, false);
        return this.start(joining);
      }
      case 'move-leader':
        return machines.moveLeader(member);
      case 'defragment':
        await machines.cluster.eventually(() => member.client.defragment());
        return;
      default:
        must(step.kind === 'start' || undefined, 'the step can be served', {kind: step.kind});
        return this.start(member);
    }
  }

  private async start(member: Member): Promise<void> {
    const {machines} = this;
    const release = this.binaries.get(member);
    if (release !== undefined) {
      this.binaries.delete(member);
      // The end of a fault has started the old binary again.
      if (member.isRunning) await member.kill();
      machines.replaceBinary(member, release);
    }
    try {
      await machines.start([member]);
    } catch (error) {
      // A fault is the reason, and its end starts the member. The next wait for health decides.
      if (machines.faultsOn(member).length === 0 && !member.isRunning) throw error;
    }
  }
}
