// explain/fix/other-build.ts: the plan of a reproduction for another build than the one on which it has failed.

import {must} from '../../base/assert.ts';
import {Random} from '../../base/random.ts';
import type {Experiment} from '../../cluster/experiments/experiment-schema.ts';
import type {Build} from '../../history/overrides.ts';
import {withoutLackedFlags} from '../../scenarios/plan/binary-flags.ts';
import {type Plan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {walkPlan} from '../../scenarios/plan/walk-plan.ts';
import {anyScale} from '../../scenarios/search/space/odds.ts';
import {parseLine} from '../../sim/linux/traps/stall-places.ts';
import {withEachMove} from '../shrink/plan-moves.ts';

/** The period of etcd's commits, and that in which it serves watchers that lag. */
const TIMERS_US = 100_000;

/** `replaced`: the new name of each release. A later build can have dropped a flag that was only drawn. Throws InputError. */
export const planForBuilds = (
  plan: Readonly<Record<string, unknown>>,
  replaced: ReadonlyMap<string, string>,
  builds: Readonly<Record<string, Build>> | undefined,
): Plan =>
  withoutLackedFlags(
    walkPlan(parseRecordedPlan(plan, 'its plan'), {release: (one) => replaced.get(one) ?? one}),
    {},
    builds,
  );

/** A hold names a line, which an edit above it moves. Ten seeds in a row try all of these distances. */
const LINE_SHIFTS = [1, 2, 3, 5, 8, -1, -2, -3, -5, -8];

function withShiftedHold(experiment: Experiment, seed: number): Experiment {
  const {hold} = experiment;
  if (hold === undefined) return experiment;
  const shift = must(LINE_SHIFTS[seed % LINE_SHIFTS.length], 'a seed is a whole number');
  const {path, line} = parseLine(hold.line);
  return {...experiment, hold: {...hold, line: `${path}:${Math.max(1, line + shift)}`}};
}

/**
 * A change that adds a sync or a pause moves the moment of a failure in the same direction with every seed. So the whole plan is moved
 * against the timers of the members, and each fault by some milliseconds against the rest.
 */
export function withShiftedMoves(plan: Plan, seed: number): Plan {
  const {experiments} = plan;
  if (experiments !== undefined)
    return {...plan, experiments: {...experiments, list: experiments.list.map((one) => withShiftedHold(one, seed))}};
  const random = Random.fromSeed(seed).stream('shifts');
  const laterUs = random.below(TIMERS_US);
  const shifted = (us: number): number => Math.max(0, us + random.pick([-1, 0, 1, 1]) * anyScale(random, 500, 16_000));
  const moved = withEachMove(plan, (move) => {
    const {when} = move;
    const atUs = move.atUs === 0 ? 0 : move.atUs + laterUs;
    if (!('kind' in move)) return {...move, atUs};
    return when === undefined
      ? {...move, atUs: shifted(atUs)}
      : {...move, atUs, when: {...when, afterUs: shifted(when.afterUs ?? 0)}};
  });
  return {...moved, safetyUs: plan.safetyUs + laterUs};
}
