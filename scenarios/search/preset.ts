// scenarios/search/preset.ts: a scenario of the generator. It says only how often each entry of the tables is used.
import * as fc from 'fast-check';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {MODEL} from '../../history/engine.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestOf, releaseOfMinorBefore} from '../../server-core/release/released.ts';
import {originOf} from '../operations/histories.ts';
import {checkUpgradePath} from '../operations/paths.ts';
import type {Plan} from '../plan/plan-schema.ts';
import {type DrawChoice, type Scenario, scenario} from '../scenario.ts';
import {between, type Named, planArbitrary, withinMemory} from './draw.ts';
import {type Frame, generatePlan, type ListedMix} from './generate.ts';
import type {Mix} from './sample.ts';
import {steadyFaults} from './steady-faults.ts';

export interface Preset extends Pick<Scenario, 'name' | 'summary' | 'promise' | 'share'>, ListedMix {
  readonly memberCounts: readonly number[];
  /** The percentage of runs with steps of the operator, and of those with an upgrade if there are two releases. */
  readonly steps?: {readonly percent: number; readonly upgradePercent: number};
}

const SAFETY_US = 7 * SECOND_US;
/** Several times what a usual run has. */
const EVENTS_PER_SECOND_MAX = 12_000;
/** Older members lack many of the RPCs, or end at requests that they do not know. */
const FIRST_RELEASE = '3.3.0';
/** Older members have no learners. */
const FIRST_WITH_STEPS = '3.4.0';

/** The releases that a run may go through. It stays with the last one unless it has an upgrade. */
function pathOf({name, steps}: Preset, {release, path}: DrawChoice): readonly string[] {
  if (release !== undefined && path !== undefined) throw new InputError('give --release or --path, not both');
  const newest = newestOf();
  const releases = path ?? (release === undefined ? [releaseOfMinorBefore(newest) ?? newest, newest] : [release]);
  if (path !== undefined && path.length > 1) {
    if (steps === undefined) throw new InputError(`--path: ${name} takes one release; search takes several`);
    checkUpgradePath(name, path);
  }
  const old = releases.find((one) => !isSince(one, FIRST_RELEASE));
  if (old !== undefined) throw new InputError(`${name} takes releases from 3.3 on, not ${old}`);
  return releases;
}

/** An upgrade has one hop or two. */
function drawFrame({steps}: Preset, path: readonly string[], choice: DrawChoice, random: Random): Frame {
  const {engine = MODEL, safetyUs, memberCount} = choice;
  const operable = path.filter((release) => isSince(release, FIRST_WITH_STEPS));
  const upgrades = operable.length > 1 && random.below(100) < (steps?.upgradePercent ?? 0);
  const releases = upgrades ? operable.slice(random.below(operable.length - 1)).slice(0, 3) : path.slice(-1);
  return {
    releases,
    engine,
    through: choice.through,
    redrawn: choice.redrawn,
    hasOperator: upgrades || (random.below(100) < (steps?.percent ?? 0) && operable.length > 0),
    origin: upgrades && engine.program === 'model' && random.below(3) === 0 ? originOf(releases) : undefined,
    hasFixedLength: safetyUs !== undefined,
    hasFixedSize: memberCount !== undefined,
  };
}

export function presetScenario(preset: Preset): Scenario {
  const {name, summary, promise, share, memberCounts} = preset;
  const parts = {scenario: name, memberCounts, safetyUs: SAFETY_US, faults: fc.constant<Plan['faults']>([])};
  const plansFor = (choice: DrawChoice): fc.Arbitrary<Plan> => {
    const {exemptions} = choice;
    const path = pathOf(preset, choice);
    const bases = planArbitrary(parts, {...choice, release: path.at(-1), path: undefined});
    return fc.tuple(fc.noBias(bases), between(0, 1_000_000_000)).map(([drawn, lot]) => {
      const eventsMax = Math.ceil((EVENTS_PER_SECOND_MAX * Math.max(SAFETY_US, drawn.safetyUs)) / SECOND_US);
      // A campaign has each seed on several paths, where the same plan would mostly find the same.
      const random = Random.fromSeed(lot).stream(choice.path?.slice(0, -1).join() ?? '');
      const frame = drawFrame(preset, path, choice, random);
      return generatePlan({...drawn, eventsMax, ...(exemptions === false && {exemptions})}, preset, frame, random);
    });
  };
  return scenario({name, summary, promise, share, fitsEngine: true, hasPlainTraffic: true, isComplete: true, plansFor});
}

export interface SteadyPreset extends Named, Mix {
  readonly memberCounts: readonly number[];
  /** Of the phase with faults, unless the user gives another one. */
  readonly seconds: number;
  /** What the lengths of its faults depend on. */
  readonly cluster?: Partial<Plan['cluster']>;
  /** The other settings that its faults need. */
  readonly adjust?: (plan: Plan, random: Random) => Plan;
}

/** Its requests come from steady clients, which `--set traffic.…` controls. */
export function steadyScenario(preset: SteadyPreset): Scenario {
  const {name, summary, promise, hasPlainTraffic = false, memberCounts, adjust} = preset;
  const safetyUs = preset.seconds * SECOND_US;
  const parts = {scenario: name, memberCounts, safetyUs, faults: steadyFaults(preset, safetyUs, preset.cluster)};
  const plansFor = (choice: DrawChoice): fc.Arbitrary<Plan> => {
    const plans = planArbitrary(parts, choice);
    if (adjust === undefined) return plans;
    return fc
      .tuple(plans, between(0, 1_000_000_000))
      .map(([plan, lot]) =>
        withinMemory(adjust({...plan, cluster: {...plan.cluster, ...preset.cluster}}, Random.fromSeed(lot))),
      );
  };
  return scenario({name, summary, promise, hasPlainTraffic, plansFor});
}
