// scenarios/search/preset.ts: a scenario of the generator. It says only how often each entry of the tables is used.
import * as fc from 'fast-check';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import type {Step} from '../../cluster/steps/steps.ts';
import {MODEL} from '../../history/engine.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestOf, releaseOfMinorBefore} from '../../server-core/release/released.ts';
import {drawScript} from '../operations/drawn-script.ts';
import {checkUpgradePath, rollingSteps} from '../operations/paths.ts';
import {initialNames, type Plan} from '../plan/plan-schema.ts';
import {type DrawChoice, type Scenario, scenario} from '../scenario.ts';
import {between, type Named, planArbitrary, withinMemory} from './draw.ts';
import {generatePlan, type Mix} from './generate.ts';
import {type SteadyMix, steadyFaults} from './steady-faults.ts';

export interface Preset extends Pick<Scenario, 'name' | 'summary' | 'promise' | 'share'>, Mix {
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

/** Episodes can begin with each step that does something. */
const labelled = (steps: readonly Step[]): Step[] =>
  steps.map((step, index) =>
    step.label !== undefined || /^wait|^traffic$/.test(step.kind) ? step : {...step, label: `${step.kind}-${index}`},
  );

function withSteps(plan: Plan, {steps: odds}: Preset, path: readonly string[], random: Random): Plan {
  if (odds === undefined || !path.every((release) => isSince(release, FIRST_WITH_STEPS))) return plan;
  const first: Step[] = [{kind: 'wait-healthy'}, {kind: 'wait', us: 2 * SECOND_US}];
  if (path.length > 1 && random.below(100) < odds.upgradePercent) {
    const from = random.below(path.length - 1);
    const [older = '', newer = ''] = path.slice(from);
    const how = random.pick(['stop', 'kill', 'kill'] as const);
    const rolling = {order: random.shuffle(initialNames(plan)), how, leaderLast: false, downUs: 0};
    return {
      ...plan,
      cluster: {...plan.cluster, release: older},
      steps: labelled([...first, ...rollingSteps(newer, rolling)]),
    };
  }
  if (random.below(100) >= odds.percent) return plan;
  if (plan.cluster.memberCount !== 3 || random.below(3) === 0) {
    const restart: Step = {kind: 'restart', member: random.pick(initialNames(plan))};
    return {...plan, steps: labelled([...first, restart, {kind: 'wait-healthy'}])};
  }
  const {steps, faults} = drawScript(plan, random, {partsMin: 1, partsMax: 2});
  return {...plan, steps: labelled([...first, ...steps]), faults};
}

export function presetScenario(preset: Preset): Scenario {
  const {name, summary, promise, share, memberCounts} = preset;
  const parts = {scenario: name, memberCounts, safetyUs: SAFETY_US, faults: fc.constant<Plan['faults']>([])};
  const plansFor = (choice: DrawChoice): fc.Arbitrary<Plan> => {
    const {engine = MODEL, exemptions} = choice;
    const path = pathOf(preset, choice);
    const bases = planArbitrary(parts, {...choice, release: path.at(-1), path: undefined});
    return fc.tuple(fc.noBias(bases), between(0, 1_000_000_000)).map(([drawn, lot]) => {
      const eventsMax = Math.ceil((EVENTS_PER_SECOND_MAX * Math.max(SAFETY_US, drawn.safetyUs)) / SECOND_US);
      const base = withSteps({...drawn, eventsMax}, preset, path, Random.fromSeed(lot).stream('steps'));
      return generatePlan(exemptions === false ? {...base, exemptions} : base, preset, engine, lot);
    });
  };
  return scenario({name, summary, promise, share, fitsEngine: true, hasPlainTraffic: true, isComplete: true, plansFor});
}

export interface SteadyPreset extends Named, SteadyMix {
  readonly memberCounts: readonly number[];
  /** Of the phase with faults, unless the user gives another one. */
  readonly seconds: number;
  /** The settings that its faults need. */
  readonly adjust?: (plan: Plan, random: Random) => Plan;
}

/** Its requests come from steady clients, which `--set traffic.…` controls. */
export function steadyScenario(preset: SteadyPreset): Scenario {
  const {name, summary, promise, hasPlainTraffic = false, memberCounts, adjust} = preset;
  const safetyUs = preset.seconds * SECOND_US;
  const parts = {scenario: name, memberCounts, safetyUs, faults: steadyFaults(preset, safetyUs)};
  const plansFor = (choice: DrawChoice): fc.Arbitrary<Plan> => {
    const plans = planArbitrary(parts, choice);
    if (adjust === undefined) return plans;
    return fc
      .tuple(plans, between(0, 1_000_000_000))
      .map(([plan, lot]) => withinMemory(adjust(plan, Random.fromSeed(lot))));
  };
  return scenario({name, summary, promise, hasPlainTraffic, plansFor});
}
