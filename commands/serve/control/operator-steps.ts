// commands/serve/control/operator-steps.ts: executes the operator's steps of a plan on a served cluster, so that each move is in its journal.

import {InputError} from '../../../base/input-error.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {
  executeStep,
  isOperating,
  type OperatingKind,
  type OperatingStep,
  type StepHands,
} from '../../../cluster/operator/execute-step.ts';
import type {CurrentStep, Step, StepKind} from '../../../cluster/setup/steps/steps.ts';
import {nameInStep} from '../../../cluster/setup/steps/steps.ts';
import {describeStep} from '../../../history/operator-step.ts';
import {awaited, carryOut} from '../../../library/run/hands.ts';
import type {Member} from '../../../library/run/member.ts';
import {downgradeSteps, hopOf, rollingSteps} from '../../../scenarios/operations/paths.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {releasesBetween} from '../../../server-core/release/released.ts';
import type {ServedMachines} from './machines.ts';

const WITHIN_US = 90 * SECOND_US;

/**
 * The steps that a served cluster does not execute.
 * - `skipped`: it is for the clients of the scenario, or changes what real clients have. Later steps work without it.
 * - `ending`: it replaces or damages the data, which no client expects. Later steps depend on it.
 */
const UNSERVED: Readonly<Record<Exclude<StepKind, OperatingKind>, 'skipped' | 'ending'>> = {
  traffic: 'skipped',
  'spend-revisions': 'skipped',
  audit: 'skipped',
  'read-history': 'skipped',
  send: 'skipped',
  compact: 'skipped',
  'update-peer-url': 'skipped',
  'snapshot-save': 'skipped',
  'snapshot-restore': 'ending',
  migrate: 'ending',
  'backup-save': 'ending',
  'backup-restore': 'ending',
  'force-new-cluster': 'ending',
  'damage-value': 'ending',
  'wait-corrupt-alarm': 'ending',
  'raise-alarm': 'ending',
  'disarm-alarms': 'ending',
};

/** The steps of a plan that make sense under real clients, and the names of the others. */
export function servableSteps(steps: readonly Step[]): {readonly steps: OperatingStep[]; readonly omitted: string[]} {
  const kept: OperatingStep[] = [];
  const omitted = new Set<string>();
  for (const step of steps) {
    const isRejected = 'refused' in step && step.refused !== undefined;
    const isFatal = ('ends' in step && step.ends !== undefined) || (isRejected && step.kind === 'start');
    const isEnding = !isOperating(step) && UNSERVED[step.kind] === 'ending';
    if (isFatal || (isEnding && !isRejected)) {
      // The cluster stays as it was when it was healthy last.
      kept.length = kept.findLastIndex(({kind}) => kind === 'wait-healthy') + 1;
      omitted.add(`all steps from ${isFatal ? `the ${step.kind} that ends members` : step.kind} on`);
      break;
    }
    if (isRejected) omitted.add('steps that etcd must reject');
    else if (isOperating(step)) kept.push(step);
    else omitted.add(`the step ${step.kind}`);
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
export function stepsOfMove(from: string, to: string, order: readonly string[]): OperatingStep[] {
  const stepsTo = hopOf(from, to) === 'down' ? downgradeSteps : rollingSteps;
  return servableSteps([{kind: 'wait-healthy'}, ...stepsTo(to, {order, how: 'stop', leaderLast: false, downUs: 0})])
    .steps;
}

export interface StepWatcher {
  /** False: no more steps. */
  isWanted(): boolean;
  /** A step begins. */
  onStep?(current: CurrentStep, step: Step): void;
}

/** `atUs` of the steps counts from now. Throws an error that names the step. */
export async function runSteps(
  machines: ServedMachines,
  steps: readonly OperatingStep[],
  watcher: StepWatcher,
): Promise<void> {
  const {cluster} = machines;
  const hands = servedHands(machines);
  const beginUs = cluster.port.nowUs();
  let same: Member | undefined;
  for (const step of steps) {
    const aheadUs = beginUs + (step.atUs ?? 0) - cluster.port.nowUs();
    if (aheadUs > 0) await cluster.time.sleep(aheadUs);
    if (!watcher.isWanted()) return;
    try {
      const name = nameInStep(step);
      if (name === 'leader' || name === 'follower') [same] = await machines.named(name);
      else if (name !== undefined && name !== 'same') same = cluster.member(name);
      const member = name === undefined ? undefined : same;
      watcher.onStep?.({kind: step.kind, member: member?.name, label: step.label}, step);
      await carryOut(executeStep(hands, step, member));
    } catch (error) {
      if (error instanceof Error) error.message = `${describeStep(step)}: ${error.message}`;
      throw error;
    }
  }
}

/** Each of these moves is an input of the journal. */
function servedHands(machines: ServedMachines): StepHands<Member, Promise<unknown>> {
  const {cluster} = machines;
  const {driver} = cluster;
  const names = (): string[] => cluster.members.map(({name}) => name);
  /** They are installed at the next start, because the end of a fault can start the old binary before that. */
  const binaries = new Map<Member, string>();
  let downgradeTarget = '';
  const start = async (member: Member): Promise<void> => {
    const release = binaries.get(member);
    if (release !== undefined) {
      binaries.delete(member);
      if (member.isRunning) await member.kill();
      machines.replaceBinary(member, release);
    }
    try {
      await machines.start([member]);
    } catch (error) {
      // If a fault is the reason, its end starts the member. The next wait for health decides.
      if (machines.faultsOn(member).length === 0 && !member.isRunning) throw error;
    }
  };
  return {
    ...machines.hands,
    named: (name) => cluster.member(name),
    takeDown: (how, member) => awaited(machines.takeDown(member, how)),
    replaceBinary(member, release) {
      binaries.set(member, release);
      return awaited(Promise.resolve());
    },
    start: (member) => awaited(start(member)),
    // Real clients have their own lists of endpoints.
    tellClients: () => undefined,
    moveLeader: (member) => awaited(machines.moveLeader(member)),
    defragment: (member) => awaited(cluster.eventually(() => member.client.defragment())),
    downgrade({action, to}) {
      downgradeTarget = action === 'cancel' ? '' : to;
      return awaited(driver.perform({do: 'downgrade', members: names(), request: {action, to}}));
    },
    waitDowngradeReady: () =>
      awaited(
        driver.perform({do: 'wait-downgrade-ready', members: names(), target: downgradeTarget, withinUs: WITHIN_US}),
      ),
    waitHealthy: () => awaited(machines.healthy(WITHIN_US)),
    sleep: (us) => awaited(cluster.time.sleep(us)),
  };
}
