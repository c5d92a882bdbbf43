// cluster/faults/nemesis.ts: applies the faults of a plan to the world, each from its time for its duration, and ends them
// all for recovery. Faults overlap: each one holds what it needs and releases only that. Targets are resolved when a
// fault starts. A fault with `when` waits from its time on: for a step of the operator, then for a state of a member.

import {must, unreachable} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {CurrentStep} from '../steps/steps.ts';
import type {FaultScene} from './fault-effects.ts';
import {applyFault, obstacleTo} from './fault-effects.ts';
import type {Fault, Target, When} from './fault-schema.ts';
import {isAwaited, waitsForStep} from './fault-schema.ts';
import {noteIdleFault} from './idle-faults.ts';
import {interruptionOf, situationOf} from './situations.ts';

/** Ends one fault. Safe to call once. */
export type Lift = () => void;

const LOOK_EVERY_US = 10_000;
/** A fault hits a new leader within this time: before or after its first entries are committed. */
export const AFTER_ELECTION_US_MAX = 200_000;

export interface NemesisOptions extends FaultScene {
  /** Chooses the targets of a fault. */
  readonly random: Random;
}

type Continue = (member: string | undefined) => void;

export class Nemesis {
  readonly options: NemesisOptions;
  /** What the faults met. */
  readonly situations = new Set<string>();
  private readonly active = new Map<Lift, TimelineEvent>();
  private isHealed = false;
  /** Faults that have not started. */
  private readonly pending = new Set<Fault>();
  private step: CurrentStep | undefined;
  private awaitingStep: {readonly when: When; readonly proceed: Continue}[] = [];

  constructor(options: NemesisOptions) {
    this.options = options;
  }

  /** Schedules every fault of the plan. */
  schedule(faults: readonly Fault[]): void {
    const {port} = this.options;
    for (const fault of faults) {
      this.pending.add(fault);
      port.at(fault.atUs, () => {
        if (fault.when === undefined) this.due(fault);
        else this.awaitStep(fault, fault.when);
      });
    }
  }

  /** The operator begins a step, or has ended it (undefined). Faults that wait for such a step continue. */
  stepChanged(step: CurrentStep | undefined): void {
    this.step = step;
    if (step === undefined || this.awaitingStep.length === 0) return;
    const due = this.awaitingStep.filter(({when}) => isAwaited(when, step));
    this.awaitingStep = this.awaitingStep.filter((one) => !due.includes(one));
    for (const {proceed} of due) proceed(step.member);
  }

  /** Ends all active faults, and starts no more. */
  heal(): void {
    this.isHealed = true;
    for (const lift of [...this.active.keys()]) lift();
    const {port} = this.options;
    const due = [...this.pending].filter(({atUs, when}) => when !== undefined && atUs <= port.nowUs());
    for (const {kind, when} of due) {
      noteIdleFault(
        port,
        `${kind} waited for ${[when?.label ?? when?.step, when?.state].filter(Boolean).join(', then ')}`,
      );
    }
    const lateCount = this.pending.size - due.length;
    if (lateCount > 0) noteIdleFault(port, `${lateCount} would start after the phase with faults`);
  }

  private awaitStep(fault: Fault, when: When): void {
    const {state, afterUs = 0} = when;
    const {port} = this.options;
    const start: Continue = (member) => port.at(port.nowUs() + afterUs, () => this.due(fault, member));
    const awaitState: Continue = (member) => {
      if (state === undefined) start(member);
      else must(port.machines, 'only simulated members show their states').states.once(state, start);
    };
    if (!waitsForStep(when)) awaitState(undefined);
    else if (this.step !== undefined && isAwaited(when, this.step)) awaitState(this.step.member);
    else this.awaitingStep.push({when, proceed: awaitState});
  }

  /** What the fault waited for has happened; `same`: at this member. */
  private due(fault: Fault, same?: string): void {
    if (fault.target.who === 'next-leader') this.awaitElection(fault, this.options.port.leader());
    else this.begin(fault, same);
  }

  /** The fault begins soon after another member than `former` is elected. */
  private awaitElection(fault: Fault, former: string | undefined): void {
    if (this.isHealed) return;
    const {port, random} = this.options;
    const leader = port.leader();
    const isElected = leader !== undefined && leader !== former;
    const waitUs = isElected ? random.below(AFTER_ELECTION_US_MAX) : LOOK_EVERY_US;
    port.at(port.nowUs() + waitUs, () => (isElected ? this.begin(fault) : this.awaitElection(fault, former)));
  }

  private begin(fault: Fault, same?: string): void {
    if (this.isHealed) return;
    this.pending.delete(fault);
    const {port} = this.options;
    const {recorder, trace} = port;
    const targets = this.resolve(fault.target, same);
    if (targets.length === 0) {
      noteIdleFault(port, `${fault.kind} found no ${fault.target.who}`);
      return trace.mark(`nemesis: no target for ${fault.kind}`);
    }
    trace.mark(`nemesis: ${fault.kind}`);
    const obstacle = obstacleTo(fault.kind, port);
    if (obstacle !== undefined) return noteIdleFault(port, obstacle);
    for (const target of targets) {
      const situation = situationOf(port, fault.kind, target);
      if (situation !== undefined) this.situations.add(situation);
      if (this.step !== undefined) this.situations.add(interruptionOf(port, fault.kind, target, this.step));
    }
    const {lift: liftEffect, ...settings} = applyFault(fault, targets, this.options);
    const atUs = port.nowUs();
    trace.event('nemesis', `${fault.kind} ${targets.join(',')} ${settings.detail}`);
    const event = {kind: 'fault' as const, atUs, fault: fault.kind, members: [...targets], ...settings};
    const lift: Lift = () => {
      if (!this.active.delete(lift)) return;
      liftEffect();
      trace.event('nemesis', `${fault.kind} ${targets.join(',')} has ended`);
      recorder.event({...event, untilUs: port.nowUs()});
    };
    this.active.set(lift, event);
    port.at(atUs + fault.durationUs, lift);
  }

  /** Faults that have not ended, and so are not in the timeline yet. A finding can stop a run during them. */
  get unfinished(): TimelineEvent[] {
    return [...this.active.values()];
  }

  private resolve(target: Target, same: string | undefined): readonly string[] {
    const {port, members, random} = this.options;
    const {names} = members;
    if (target.who !== 'same') return membersHit(target, {names, leader: () => port.leader(), random});
    // The machine of a step need not be a member yet: a snapshot is restored there.
    return same !== undefined && (names.includes(same) || same === this.step?.member) ? [same] : [];
  }
}

/** The members that a fault hits now. `names`: all that it may hit. */
export function membersHit(
  target: Exclude<Target, {who: 'same'}>,
  scene: {readonly names: readonly string[]; readonly leader: () => string | undefined; readonly random: Random},
): readonly string[] {
  const {names, random} = scene;
  switch (target.who) {
    case 'all':
      return names;
    case 'named':
      return names.filter((name) => target.names.includes(name));
    case 'leader':
    case 'next-leader': {
      const leader = scene.leader();
      return leader === undefined ? [] : [leader];
    }
    case 'followers': {
      const leader = scene.leader();
      return random.shuffle(names.filter((name) => name !== leader)).slice(0, target.count);
    }
    case 'members':
      return random.shuffle(names).slice(0, target.count);
    default:
      return unreachable(target);
  }
}
