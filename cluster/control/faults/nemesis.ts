// cluster/control/faults/nemesis.ts: applies the faults of a plan to the world when their schedule says so, and ends them all for
// recovery. Faults overlap: each one holds what it needs and releases only that.

import {must} from '../../../base/assert.ts';
import type {Random} from '../../../base/random.ts';
import type {FaultEvent, TimelineEvent} from '../../../history/timeline.ts';
import type {StateMoment} from '../../evidence/moments.ts';
import type {FaultScene} from './fault-effects.ts';
import {applyFault} from './fault-effects.ts';
import {obstacleTo} from './fault-needs.ts';
import {FaultSchedule} from './fault-schedule.ts';
import type {Fault} from './fault-schema.ts';
import {isClientFaultKind} from './fault-settings.ts';
import {noteIdleFault} from './idle-faults.ts';
import {replicaFor, replicasAmong} from './replica-faults.ts';
import {interruptionOf, situationOf} from './situations.ts';

/** Ends one fault. Safe to call once. */
export type Lift = () => void;

export interface NemesisOptions extends FaultScene {
  /** Chooses the targets of a fault. */
  readonly random: Random;
  /** Is told when a fault has been applied. */
  readonly onFault?: (fault: Fault, targets: readonly string[]) => void;
}

export class Nemesis {
  readonly options: NemesisOptions;
  /** What the faults met. */
  readonly situations = new Set<string>();
  readonly schedule: FaultSchedule;
  private readonly active = new Map<Lift, TimelineEvent>();
  private readonly awaited = new Map<Fault, StateMoment>();

  constructor(options: NemesisOptions) {
    this.options = options;
    const {port, members, random} = options;
    this.schedule = new FaultSchedule({
      random,
      nowUs: () => port.nowUs(),
      at: (timeUs, act) => port.at(timeUs, act),
      leader: () => port.leader(),
      replica: (target) => replicaFor(target, port),
      candidates: () => members.names,
      awaitState: (state, proceed, _ofStep, fault) =>
        must(port.states, 'the fault can act').once(state, (member) => {
          this.awaited.set(fault, {state, member, atUs: port.nowUs()});
          proceed(member);
        }),
      begin: (fault, targets) => this.begin(fault, targets),
    });
  }

  /** Schedules the faults that the engine can inject, and notes the others. */
  start(faults: readonly Fault[]): void {
    const {port} = this.options;
    for (const fault of faults) {
      const obstacle = obstacleTo(fault, port.engine);
      if (obstacle === undefined) this.schedule.add([fault]);
      else noteIdleFault(port, obstacle);
    }
  }

  /** Ends all active faults, and starts no more. */
  heal(): void {
    this.schedule.stop();
    this.lift();
    const {port} = this.options;
    const {pending} = this.schedule;
    const due = [...pending].filter(({atUs, when}) => when !== undefined && atUs <= port.nowUs());
    for (const {kind, when} of due) {
      noteIdleFault(
        port,
        `${kind} waited for ${[when?.label ?? when?.step, when?.state].filter(Boolean).join(', then ')}`,
      );
    }
    const lateCount = pending.size - due.length;
    if (lateCount > 0) noteIdleFault(port, `${lateCount} of the plan's faults would start after the phase with faults`);
  }

  /** Ends all active faults. */
  lift(): void {
    for (const lift of [...this.active.keys()]) lift();
  }

  begin(fault: Fault, targets: readonly string[]): void {
    const {port} = this.options;
    const {trace} = port;
    const {step} = this.schedule;
    if (targets.length === 0) {
      noteIdleFault(port, `${fault.kind} found no ${fault.target.who}`);
      return trace.mark(`nemesis: no target for ${fault.kind}`);
    }
    trace.mark(`nemesis: ${fault.kind}`);
    for (const target of replicasAmong(targets, port).length > 0 ? [] : targets) {
      const situation = situationOf(port, fault.kind, target);
      if (situation !== undefined) this.situations.add(situation);
      if (step !== undefined) this.situations.add(interruptionOf(port, fault.kind, target, step));
    }
    const {lift: liftEffect, ...settings} = applyFault(fault, targets, this.options);
    const awaited = this.awaited.get(fault);
    const facts = {fault: fault.kind, members: [...targets], ...settings, ...(awaited && {awaited})};
    this.hold(facts, fault.durationUs, liftEffect);
    this.options.onFault?.(fault, targets);
  }

  /** Records a fault that has just been applied, and lifts it after its time or with all others. */
  hold(facts: Omit<FaultEvent, 'kind' | 'atUs'>, durationUs: number, liftEffect: Lift): void {
    const {port} = this.options;
    const {recorder, trace} = port;
    const atUs = port.nowUs();
    const subject = `${facts.fault} ${facts.members.join(',')}`;
    trace.event('nemesis', `${subject} ${facts.detail}`);
    const event: FaultEvent = {kind: 'fault', atUs, ...facts};
    const lift: Lift = () => {
      if (!this.active.delete(lift)) return;
      liftEffect();
      trace.event('nemesis', `${subject} has ended`);
      // A fault of the program records itself, from the moment at which it has acted.
      if (!isClientFaultKind(facts.fault)) recorder.event({...event, untilUs: port.nowUs()});
    };
    this.active.set(lift, event);
    port.at(atUs + durationUs, lift);
  }

  /** Faults that have not ended, and so are not in the timeline yet. A finding can stop a run during them. */
  get unfinished(): TimelineEvent[] {
    return [...this.active.values()].filter((event) => event.kind !== 'fault' || !isClientFaultKind(event.fault));
  }
}
