// runs/baseline/cost/metered-lab.ts: makes experiments on metered members of one build, and reads the meters between their moves.
import {must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {InputError} from '../../../base/input-error.ts';
import {countWork, workOfThread} from '../../../base/work.ts';
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import type {Meters} from '../../../cluster/probes/experiments/meters.ts';
import type {Outcome} from '../../../cluster/probes/experiments/outcome.ts';
import type {ExperimentRun} from '../../../cluster/probes/experiments/trial.ts';
import {onBuilds} from '../../../history/engine.ts';
import type {Plan} from '../../../scenarios/plan/plan.ts';
import {runUnchecked} from '../../../scenarios/plan/run-plan.ts';
import {pause} from '../../../scenarios/search/space/moves.ts';
import type {Draft} from '../experiments/draft.ts';
import type {Lab} from '../experiments/lab.ts';
import {Gauge} from './gauge.ts';

/** With equal delays, the time until a response depends only on what it waits for. */
const STEADY = {starvedOneIn: 0, linkLatencyUsSpread: 0, fsyncUsMin: 1_000, fsyncUsSpread: 0} as const;
/** Until then, members and clients still connect to each other, and members store their version. */
const START_US = 6_000_000;
/** With another seed, each timer fires at other moments of the actions. */
const PHASES = {count: 5, us: 737_000} as const;
/** Recording each allocation makes an experiment so much slower. */
const SLOWDOWN = 1.25;

export interface Metered {
  readonly draft: Draft;
  /** It follows the past. */
  readonly bulk?: readonly Move[] | undefined;
  /** Runs before each move, and after the last. */
  measure?(gauge: Gauge, move: number, meters: Meters): Fiber<void>;
  /** Gets its outcome, unless the run has ended before that. */
  ended?(outcome: Outcome): void;
}

function planOf(lab: Lab, all: readonly Metered[], seed: number): Plan {
  const plan = lab.planOf(all.map(({draft}) => ({...draft, looks: 'none'})));
  const {opening, list} = must(plan.experiments, 'it has experiments');
  return {
    ...plan,
    world: {...plan.world, ...STEADY},
    experiments: {
      opening: [...opening, pause(START_US + (seed % PHASES.count) * PHASES.us)],
      list: list.map((one, at) => ({...one, past: [...one.past, ...(all[at]?.bulk ?? [])]})),
    },
  };
}

/** They must all need the same cluster. Returns why not all were made; undefined: they were. */
export function meter(lab: Lab, all: readonly Metered[], seed: number): string | undefined {
  const {release, build} = lab.side;
  const made: ExperimentRun[] = [];
  let gauge: Gauge | undefined;
  let obstacle: string | undefined;
  function* measure(meters: Meters, env: Env, move: number): Fiber<void> {
    gauge ??= new Gauge(meters, env, all[0]?.draft.actions.some(({needsSnapshots}) => needsSnapshots) === true);
    try {
      if (obstacle === undefined) yield* all[made.length - 1]?.measure?.(gauge, move, meters) ?? [];
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      obstacle = error.message;
    }
  }
  const experiments = {lines: [], made, measure, isEnough: () => obstacle !== undefined};
  const before = workOfThread();
  try {
    const [finding] = runUnchecked(planOf(lab, all, seed), {
      engine: onBuilds({[release]: build}),
      seed,
      experiments,
      isMetered: true,
    });
    if (finding?.rule === 'program-failed') throw new Error(finding.stack ?? finding.message);
    obstacle ??= finding?.message;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    obstacle = error.message;
  }
  countWork(Math.round((SLOWDOWN - 1) * (workOfThread() - before)));
  for (const [at, {outcome}] of made.entries()) {
    const {ended} = must(all[at], 'it was planned');
    if (outcome !== undefined && obstacle === undefined) ended?.(outcome);
  }
  return obstacle ?? (made.length < all.length ? 'the cluster has not recovered' : undefined);
}
