// cluster/evidence/moments.ts: every moment of a run for which a fault could wait: steps, the states of members, and the calls of a binary
// to its disk and its log. Recording them changes no event.

import type {GoFrame} from '../../base/go-process.ts';
import {MOMENTS} from '../../sim/function-traps.ts';
import type {Machine} from '../../sim/machine.ts';
import type {CurrentStep} from '../setup/steps/steps.ts';
import {AWAITED_STATE_NAMES, type AwaitedState, type AwaitedStates} from './awaited-states.ts';

interface Moment {
  readonly member: string;
  readonly atUs: number;
}

export interface StateMoment extends Moment {
  readonly state: AwaitedState;
}

export interface CallMoment extends Moment {
  /** As the fault `function` names it. */
  readonly name: string;
  readonly stack: readonly GoFrame[];
}

export class Moments {
  readonly states: StateMoment[] = [];
  readonly steps: (CurrentStep & Pick<Moment, 'atUs'>)[] = [];
  readonly calls: CallMoment[] = [];

  followStates(states: AwaitedStates, nowUs: () => number): void {
    for (const state of AWAITED_STATE_NAMES)
      states.each(state, (member) => this.states.push({member, atUs: nowUs(), state}));
  }

  followCalls({name: member, traps, kernel}: Machine): void {
    traps.arm({
      matches: (name) => MOMENTS.includes(name),
      reached: (name, stack) => void this.calls.push({member, atUs: kernel.nowUs, name, stack: stack()}),
    });
  }
}
