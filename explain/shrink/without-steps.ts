// explain/shrink/without-steps.ts: a plan without its steps. Its faults and requests wait for those steps, or for the states that they
// cause, so each gets the time and the member that it has had in a run.

import {isAwaited, waitsForStep} from '../../cluster/control/faults/fault-schema.ts';
import type {Moments} from '../../cluster/evidence/moments.ts';
import {initialNames} from '../../scenarios/plan/plan.ts';
import {named} from '../../scenarios/search/space/targets.ts';
import type {Change} from './plan-changes.ts';
import {type Move, withEachMove} from './plan-moves.ts';

/** The move without its wait, which has ended at that time and member. */
function after<One extends Move>(move: One, atUs: number, member: string | undefined): One {
  const target = move.target.who === 'same' && member !== undefined ? named(member) : move.target;
  return {...move, atUs: atUs + (move.when?.afterUs ?? 0), when: undefined, target};
}

/** Without the steps that had not begun at that time. */
export const withoutStepsAfter =
  (moments: Moments | undefined, untilUs: number): Change =>
  (plan) =>
    moments && {...plan, steps: plan.steps.slice(0, moments.steps.filter(({atUs}) => atUs <= untilUs).length)};

/** No move waits for a step. With the same seed, each begins as it did. */
export const withTimesOfSteps =
  ({steps}: Moments): Change =>
  (plan) =>
    withEachMove(plan, (move) => {
      const {when} = move;
      if (when === undefined || !waitsForStep(when)) return move;
      const step = steps.find((one) => one.atUs >= move.atUs && isAwaited(when, one));
      if (step === undefined) return undefined;
      const {state, afterUs = 0} = when;
      return state === undefined
        ? after(move, step.atUs, step.member)
        : {...move, atUs: step.atUs, when: {state, afterUs}};
    });

/** For a plan of withTimesOfSteps(). What was aimed at members that steps have added goes too. */
export const withoutSteps =
  ({states}: Moments): Change =>
  (plan) => {
    const initial = initialNames(plan);
    const timed = withEachMove(plan, (move) => {
      if (move.when === undefined || 'repeats' in move) return move;
      const reached = states.find(({state, atUs}) => state === move.when?.state && atUs >= move.atUs);
      return reached && after(move, reached.atUs, reached.member);
    });
    const isLeft = ({target}: Move): boolean =>
      target.who !== 'named' || target.names.every((name) => initial.includes(name));
    return {...withEachMove(timed, (move) => (isLeft(move) ? move : undefined)), steps: []};
  };
