// scenarios/search/mutate.ts: variations of a plan of the generator, for guided campaigns. They use the same tables as a new
// plan, so each entry that can be drawn can also be inserted, replaced and removed.
import type {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Engine} from '../../history/engine.ts';
import {type Plan, parsePlan} from '../plan/plan.ts';
import {validPlan} from '../plan/valid-plan.ts';
import {drawMoves, episodeDrawer, firstMoveUs, isSetUp, sceneOf, swarmOf, withMoves} from './generate.ts';
import {anyScale, isFault, later, type Move, oneIn, type Scene} from './space/scene.ts';

const EDITS_MAX = 4;

export interface Variation {
  readonly engine: Engine;
  readonly random: Random;
}

interface EditScene extends Scene {
  /** The moves of another plan of the same scenario. */
  readonly others: readonly Move[];
}

type Edit = (moves: readonly Move[], scene: EditScene) => Move[];

const movesOf = ({faults, requests = []}: Plan): Move[] => [...faults, ...requests];

const anyTime = ({plan, random}: Scene): number =>
  random.between(firstMoveUs(plan), Math.max(firstMoveUs(plan), plan.safetyUs));

/** Which moves begin in a drawn part of the run. */
function anyWindow(scene: Scene): (move: Move) => boolean {
  const fromUs = anyTime(scene);
  const untilUs = fromUs + anyScale(scene.random, SECOND_US / 4, 2 * SECOND_US);
  return (move) => move.atUs >= fromUs && move.atUs < untilUs && !isSetUp(move);
}

function withOne(
  moves: readonly Move[],
  {random}: Scene,
  fits: (move: Move) => boolean,
  change: (move: Move) => Move,
): Move[] {
  const fitting = moves.filter((move) => fits(move) && !isSetUp(move));
  const chosen = fitting.length === 0 ? undefined : random.pick(fitting);
  return moves.map((move) => (move === chosen ? change(move) : move));
}

const EDITS: readonly Edit[] = [
  function insertEpisode(moves, scene) {
    return [...moves, ...later(anyTime(scene), episodeDrawer(scene, swarmOf(scene.plan))().moves)];
  },
  function removeWindow(moves, scene) {
    const isIn = anyWindow(scene);
    return moves.filter((move) => !isIn(move));
  },
  function takeWindowOfOther(moves, scene) {
    const isIn = anyWindow(scene);
    return [...moves.filter((move) => !isIn(move)), ...scene.others.filter(isIn)];
  },
  function moveFault(moves, scene) {
    const byUs = scene.random.pick([-1, 1]) * anyScale(scene.random, 200, 204_800);
    return withOne(moves, scene, isFault, (fault) => ({...fault, atUs: Math.max(0, fault.atUs + byUs)}));
  },
  function replaceFault(moves, scene) {
    return withOne(moves, scene, isFault, (old) => ({
      ...(scene.fault(old.target) ?? old),
      atUs: old.atUs,
      ...(old.when && {when: old.when}),
    }));
  },
  function addRequests(moves, scene) {
    const more = (move: Move): Move =>
      isFault(move) ? move : {...move, calls: [...scene.calls(anyScale(scene.random, 2, 16)), ...move.calls]};
    return withOne(moves, scene, (move) => !isFault(move), more);
  },
];

const valid = (plan: Plan, moves: readonly Move[], engine: Engine): Plan | undefined =>
  validPlan(withMoves({...plan, faults: [], requests: []}, moves, engine), parsePlan);

/**
 * Half of the variations keep only the configuration and the subset of the tables, which are what has mostly led to the
 * new coverage. The others keep most moves too. `other` is of the same scenario. Undefined: the result is no valid plan.
 */
export function variedPlan(plan: Plan, other: Plan, variation: Variation): Plan | undefined {
  const {random, engine} = variation;
  const scene = sceneOf(plan, swarmOf(plan), variation);
  // Faults that were written together with steps stay.
  const kept = movesOf(plan).filter(
    (move) => isSetUp(move) || (isFault(move) && move.when?.label !== undefined && plan.steps.length > 0),
  );
  if (plan.steps.length === 0 && oneIn(random, 2))
    return valid(plan, [...kept, ...drawMoves(scene, swarmOf(plan))], engine);
  const isAlike = other.cluster.memberCount === plan.cluster.memberCount && other.steps.length === 0;
  const editing = {...scene, others: isAlike ? movesOf(other) : []};
  let moves = movesOf(plan);
  for (let count = random.between(2, EDITS_MAX); count > 0; count--) moves = random.pick(EDITS)(moves, editing);
  return valid(plan, moves, engine);
}
