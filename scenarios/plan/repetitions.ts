// scenarios/plan/repetitions.ts: the faults and requests of a plan with `repeat`. A race needs a narrow moment, which one
// attempt seldom hits. So each repetition has other gaps between its moves, which are drawn from the seed of the run.

import type {Random} from '../../base/random.ts';
import type {PlannedCall, RequestGroup} from '../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Plan} from './plan-schema.ts';

/** A long gap is there to wait for something, such as a restart. It must stay long enough for that. */
const VARIATION_US_MAX = 5_000;
/** Each step of closeness halves the variation. */
const CLOSENESS_COUNT = 3;

type Repeating = Pick<Plan, 'repeat' | 'safetyUs'>;
type Move = Fault | RequestGroup;

export interface Moves {
  readonly faults: readonly Fault[];
  readonly requests: readonly RequestGroup[];
}

/** How often the last moves are made. It is 1 for a plan without `repeat`. */
export const repetitionCountOf = ({repeat, safetyUs}: Repeating): number =>
  repeat === undefined ? 1 : Math.max(1, Math.ceil((safetyUs - repeat.fromUs) / repeat.everyUs));

/** The repetition that is under way at this time, from 0. */
export function repetitionAt(plan: Repeating, atUs: number): number {
  const {repeat} = plan;
  if (repeat === undefined) return 0;
  return Math.max(0, Math.min(repetitionCountOf(plan) - 1, Math.floor((atUs - repeat.fromUs) / repeat.everyUs)));
}

export const isRepeated = ({atUs}: Pick<Move, 'atUs'>, {repeat}: Pick<Plan, 'repeat'>): boolean =>
  repeat !== undefined && atUs >= repeat.fromUs;

/** The moves of the plan as they are listed, and then those of each further repetition. */
export function movesOfRun(plan: Plan, randomOf: () => Random): Moves {
  const {faults, requests = [], repeat} = plan;
  if (repeat === undefined) return {faults, requests};
  const random = randomOf();
  const repeated = [...faults, ...requests]
    .filter((move) => isRepeated(move, plan))
    .toSorted((a, b) => a.atUs - b.atUs);
  const further = Array.from({length: repetitionCountOf(plan) - 1}, (_, index) =>
    withOtherGaps(repeated, repeat.fromUs, (index + 1) * repeat.everyUs, random),
  ).flat();
  return {
    faults: [...faults, ...further.filter((move) => 'kind' in move)],
    requests: [...requests, ...further.filter((move) => 'calls' in move)],
  };
}

function withOtherGaps(moves: readonly Move[], fromUs: number, laterUs: number, random: Random): Move[] {
  // Some repetitions stay close to the listed gaps, because the moment can be much narrower than they are long.
  const closeness = random.below(CLOSENESS_COUNT);
  // A gap changes by at most its own length. So moves that come together stay together, and their order stays too.
  const varied = (us: number): number => {
    const spreadUs = Math.min(us, VARIATION_US_MAX) >> closeness;
    return random.between(us - spreadUs, us + spreadUs);
  };
  const withOtherPause = (call: PlannedCall): PlannedCall =>
    call.op === 'sleep' ? {...call, us: varied(call.us)} : call;
  let listedUs = fromUs;
  let atUs = fromUs + laterUs;
  return moves.map((move) => {
    atUs += varied(move.atUs - listedUs);
    listedUs = move.atUs;
    const {when} = move;
    const waiting = when?.afterUs === undefined ? {} : {when: {...when, afterUs: varied(when.afterUs)}};
    const calls = 'calls' in move ? {calls: move.calls.map(withOtherPause)} : {};
    return {...move, atUs, ...waiting, ...calls};
  });
}
