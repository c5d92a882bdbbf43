// scenarios/scenario.ts: the shape of a scenario: a name, what must not happen, and an arbitrary that draws its plans.

import type * as fc from 'fast-check';
import {InputError} from '../base/input-error.ts';
import {similarNames} from '../base/nearest.ts';
import {EXPERIMENTS} from '../cluster/probes/experiments/experiment-schema.ts';
import type {Engine} from '../history/engine.ts';
import type {IntermediaryChoice} from '../history/through.ts';
import type {Plan} from './plan/plan.ts';
import type {Redrawn} from './search/recipe.ts';

/** A problem that real etcd servers have, and how operators avoid it. */
export interface KnownProblem {
  /** One sentence: what users see. */
  readonly problem: string;
  readonly workaround: string;
  /** The scenario with the same steps and the workaround, which finds nothing. */
  readonly workaroundScenario: string;
}

export interface Scenario {
  readonly name: string;
  /** One sentence for `etcdsim scenarios`: what happens. */
  readonly summary: string;
  /** One sentence: what must hold nevertheless. */
  readonly promise: string;
  /** Its plans, with what the user fixed. Throws InputError for a choice that the scenario cannot take. */
  readonly plansFor: (choice: DrawChoice) => fc.Arbitrary<Plan>;
  /** Clients use only keys, leases and watches, so that everything else is known. */
  readonly hasPlainTraffic?: boolean;
  /** Faults, traffic and flags belong together: no situations and flags are drawn in addition. */
  readonly isComplete?: boolean;
  /** It draws only what the engine of the run can do. */
  readonly fitsEngine?: boolean;
  /** Its weight among the scenarios beside `search` in a campaign. Absent: 1. */
  readonly share?: number | undefined;
  /** Members get another binary. `--release` names the newer one, and the other is the newest patch of the minor before it. */
  readonly changesRelease?: boolean;
  /** The scenario shows this problem, so every run is a violation until etcd has fixed it. */
  readonly knownProblem?: KnownProblem;
}

/**
 * What a user may fix before a plan is drawn. The rest is drawn to match it: faults for the whole length, targets that exist, steps on
 * that path. All other changes to a plan are made after it was drawn.
 */
export interface DrawChoice {
  /** Length of the phase with faults in microseconds, as in `--for 10m`. */
  readonly safetyUs?: number | undefined;
  /** Initial members, as in `--members 5`. */
  readonly memberCount?: number | undefined;
  /** One release for the whole run, as in `--release 3.5.16`; see also `changesRelease`. */
  readonly release?: string | undefined;
  /** Releases in order, as in `--path 3.4.23,3.5.16,3.6.0`. */
  readonly path?: readonly string[] | undefined;
  /** What the cluster has been through before, as in `--cluster-history promoted-learner`. */
  readonly history?: string | undefined;
  /** The seed of the run, for what consecutive runs choose in turn. */
  readonly turn?: number | undefined;
  /** For a complete scenario that draws only what the engine can do. Absent: the model. */
  readonly engine?: Engine | undefined;
  /** False, as with `--no-exemptions`: such a scenario also draws what shows known bugs. */
  readonly exemptions?: boolean | undefined;
  /** For a scenario that draws intermediaries: this one, if the build has it. */
  readonly through?: IntermediaryChoice | undefined;
  /** For a scenario of the generator: the parts that are not those of the seed. */
  readonly redrawn?: Redrawn | undefined;
  /** For such a scenario: the stretches of requests and faults that share its start and its end. See Recipe. */
  readonly stretchCount?: number | undefined;
}

/** Makes a scenario from its definition. */
export const scenario = (definition: Scenario): Scenario => Object.freeze(definition);

/** Returns the scenario of that name. Throws an InputError with the nearest names. */
export function findScenario(scenarios: readonly Scenario[], name: string): Scenario {
  const found = scenarios.find((candidate) => candidate.name === name);
  if (found !== undefined) return found;
  if (name === EXPERIMENTS)
    throw new InputError(
      'experiments are no single run: use etcdsim campaign experiments --binary PATH, or replay a record',
    );
  if (name === 'differential' || name === 'cost')
    throw new InputError(`${name} is no single run: use etcdsim campaign ${name} --binary PATH --baseline PATH`);
  const names = scenarios.map((candidate) => candidate.name);
  const near = similarNames(name, names, 3);
  const hint = name.toLowerCase().endsWith('.json')
    ? '; --plan takes a file, --json does not'
    : near.length === 0
      ? ''
      : `; nearest: ${near.join(', ')}`;
  throw new InputError(`unknown scenario '${name}'${hint} (all: etcdsim scenarios)`);
}
