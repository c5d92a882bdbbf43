// cluster/control/faults/fault-schedule.ts: decides when each fault of a plan begins and which members it hits, for plans
// (nemesis.ts) and for served clusters. The requests of a plan have a schedule too. A fault with `when` waits from its time on: for a step of the operator, then
// for a state of a member. Targets are chosen when the fault begins.

import {unreachable} from '../../../base/assert.ts';
import type {Random} from '../../../base/random.ts';
import type {CurrentStep} from '../../setup/steps/steps.ts';
import type {Fault, ReplicaTarget, When} from './fault-schema.ts';
import {isAwaited, waitsForStep} from './fault-schema.ts';

const LOOK_EVERY_US = 10_000;
/** A fault hits a new leader within this time: before or after its first entries are committed. */
const AFTER_ELECTION_US_MAX = 200_000;

/** `member`: the one of the step or the state that a fault has waited for. It is what the target `same` means. */
type Continue = (member: string | undefined) => void;

/** A fault, or anything else that is timed and aimed like one. */
type Timed = Pick<Fault, 'atUs' | 'when' | 'target'>;

/** What a schedule needs from its cluster. */
export interface FaultHands<Move extends Timed = Fault> {
  /** Chooses the targets. */
  readonly random: Random;
  nowUs(): number;
  at(timeUs: number, act: () => void): void;
  leader(): string | undefined;
  /** The replica of the user's program that this target means now. Absent: there are none. */
  replica?(target: ReplicaTarget): string | undefined;
  /** The members that this fault may hit now. */
  candidates(fault: Move): readonly string[];
  /** `ofStep`: the member of the step that the fault has waited for before. */
  awaitState(state: NonNullable<When['state']>, proceed: Continue, ofStep: string | undefined, fault: Move): void;
  /** `targets` is empty if no member fits. */
  begin(fault: Move, targets: readonly string[]): void;
}

export class FaultSchedule<Move extends Timed = Fault> {
  /** Faults that have not started. */
  readonly pending = new Set<Move>();
  /** What the operator does now. */
  step: CurrentStep | undefined;
  private readonly hands: FaultHands<Move>;
  private awaitingStep: {readonly when: When; readonly proceed: Continue}[] = [];
  private isStopped = false;

  constructor(hands: FaultHands<Move>) {
    this.hands = hands;
  }

  /** `beginUs`: the time from which `atUs` of the faults counts. */
  add(faults: readonly Move[], beginUs = 0): void {
    for (const fault of faults) {
      this.pending.add(fault);
      this.hands.at(beginUs + fault.atUs, () => {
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

  /** No more faults begin. */
  stop(): void {
    this.isStopped = true;
  }

  private awaitStep(fault: Move, when: When): void {
    const {state, afterUs = 0} = when;
    const {hands} = this;
    const start: Continue = (member) => hands.at(hands.nowUs() + afterUs, () => this.due(fault, member));
    const awaitState: Continue = (member) => {
      if (state === undefined) start(member);
      else hands.awaitState(state, start, member, fault);
    };
    if (!waitsForStep(when)) awaitState(undefined);
    else if (this.step !== undefined && isAwaited(when, this.step)) awaitState(this.step.member);
    else this.awaitingStep.push({when, proceed: awaitState});
  }

  /** What the fault waited for has happened; `same`: at this member. */
  private due(fault: Move, same?: string): void {
    if (fault.target.who === 'next-leader') this.awaitElection(fault, this.hands.leader());
    else this.begin(fault, same);
  }

  /** The fault begins soon after another member than `former` is elected. */
  private awaitElection(fault: Move, former: string | undefined): void {
    if (this.isStopped) return;
    const {hands} = this;
    const leader = hands.leader();
    const isElected = leader !== undefined && leader !== former;
    const waitUs = isElected ? hands.random.below(AFTER_ELECTION_US_MAX) : LOOK_EVERY_US;
    hands.at(hands.nowUs() + waitUs, () => (isElected ? this.begin(fault) : this.awaitElection(fault, former)));
  }

  private begin(fault: Move, same?: string): void {
    if (this.isStopped) return;
    this.pending.delete(fault);
    this.hands.begin(fault, this.targetsOf(fault, same));
  }

  private targetsOf(fault: Move, same: string | undefined): readonly string[] {
    const {hands} = this;
    const {target} = fault;
    const names = hands.candidates(fault);
    switch (target.who) {
      case 'same':
        // The machine of a step need not be a member yet: a snapshot is restored there.
        return same !== undefined && (names.includes(same) || same === this.step?.member) ? [same] : [];
      case 'all':
        return names;
      case 'named':
        return names.filter((name) => target.names.includes(name));
      case 'leader':
      case 'next-leader': {
        const leader = hands.leader();
        return leader === undefined ? [] : [leader];
      }
      case 'followers': {
        const leader = hands.leader();
        return hands.random.shuffle(names.filter((name) => name !== leader)).slice(0, target.count);
      }
      case 'members':
        return hands.random.shuffle(names).slice(0, target.count);
      case 'replica':
      case 'lock-holder': {
        const replica = hands.replica?.(target);
        return replica === undefined ? [] : [replica];
      }
      default:
        return unreachable(target);
    }
  }
}
