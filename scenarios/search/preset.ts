// scenarios/search/preset.ts: a scenario of the generator. It says only how often each entry of the tables is used, or in which order.
import * as fc from 'fast-check';
import {must} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {Random} from '../../base/random.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {obstacleTo} from '../../cluster/control/faults/fault-needs.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {MODEL} from '../../history/engine.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {newestFrom, newestOf, releaseOfMinorBefore} from '../../server-core/release/released.ts';
import {checkPast, originOf, pastOf} from '../operations/histories.ts';
import {checkDowngradePath, checkOneHop, checkUpgradePath} from '../operations/paths.ts';
import {initialNames, type Plan} from '../plan/plan-schema.ts';
import {type DrawChoice, type Scenario, scenario} from '../scenario.ts';
import {between, type Named, planArbitrary, withinMemory} from './draw.ts';
import type {Frame, ListedMix} from './frame.ts';
import {generatePlan} from './generate.ts';
import type {Mix} from './sample.ts';
import {steadyFaults} from './steady-faults.ts';

export interface Preset extends Pick<Scenario, 'name' | 'summary' | 'promise' | 'share'>, ListedMix {
  readonly memberCounts: readonly number[];
  /** The percentage of runs with steps of the operator, and of those with an upgrade if there are two releases. */
  readonly steps?: {readonly percent: number; readonly upgradePercent: number};
  /** Each run changes the release, by one minor. */
  readonly direction?: 'up' | 'down';
  /** Members that cannot have this fault would not be tested for what the preset is about. */
  readonly neededFault?: Fault['kind'];
}

const SAFETY_US = 7 * SECOND_US;
/** Several times what a usual run has. */
const EVENTS_PER_SECOND_MAX = 12_000;
/** Older members lack many of the RPCs, or end at requests that they do not know. */
const FIRST_RELEASE = '3.3.0';
/** Older members have no learners. */
const FIRST_WITH_STEPS = '3.4.0';

const isAlwaysOperated = ({steps}: Preset): boolean => steps?.percent === 100;

/** `--release` names the newer one. Without it, consecutive seeds take the minors in turn. */
function hopOf({name, direction}: Preset, {release, path, turn = 0}: DrawChoice): readonly string[] {
  const usual = newestFrom(direction === 'up' ? '3.5' : '3.6');
  const newer = release ?? must(usual[turn % usual.length], 'there are such minors');
  const up = [releaseOfMinorBefore(newer) ?? [], newer].flat();
  const hop = path ?? (direction === 'up' ? up : up.toReversed());
  if (hop.length !== 2) throw new InputError(`${name} takes two releases, not ${hop.join(',')}`);
  (direction === 'up' ? checkOneHop : checkDowngradePath)(name, hop);
  return hop;
}

/** The releases that a run may go through. It stays with the last one unless it has an upgrade. */
function pathOf(preset: Preset, choice: DrawChoice): readonly string[] {
  const {name, steps, direction} = preset;
  const {release, path} = choice;
  if (release !== undefined && path !== undefined) throw new InputError('give --release or --path, not both');
  const newest = newestOf();
  const given = path ?? (release === undefined ? [releaseOfMinorBefore(newest) ?? newest, newest] : [release]);
  const releases = direction === undefined ? given : hopOf(preset, choice);
  if (direction === undefined && path !== undefined && path.length > 1) {
    if (!steps?.upgradePercent) throw new InputError(`--path: ${name} takes one release; search takes several`);
    checkUpgradePath(name, path);
  }
  const first = isAlwaysOperated(preset) ? FIRST_WITH_STEPS : FIRST_RELEASE;
  const old = releases.find((one) => !isSince(one, first));
  if (old !== undefined) throw new InputError(`${name} takes releases from ${minorOf(first)} on, not ${old}`);
  return releases;
}

/** The plan begins with the steps that lead a cluster through that history to that release. */
function withHistory(plan: Plan, history: string, release: string): Plan {
  const {founding, steps} = pastOf(history, release, initialNames(plan));
  return {...plan, cluster: {...plan.cluster, release: founding}, history, steps: [...steps]};
}

/** An upgrade has one hop or two. */
function drawFrame({steps, direction}: Preset, path: readonly string[], choice: DrawChoice, random: Random): Frame {
  const {engine = MODEL, safetyUs, memberCount, history} = choice;
  const operable = path.filter((release) => isSince(release, FIRST_WITH_STEPS));
  const upgrades = operable.length > 1 && random.below(100) < (steps?.upgradePercent ?? 0);
  const others = direction === 'down' ? path : path.slice(-1);
  const releases = upgrades ? operable.slice(random.below(operable.length - 1)).slice(0, 3) : others;
  const canHaveOrigin = upgrades && engine.program === 'model' && history === undefined;
  return {
    releases,
    engine,
    through: choice.through,
    redrawn: choice.redrawn,
    stretchCount: choice.stretchCount,
    hasOperator: upgrades || (random.below(100) < (steps?.percent ?? 0) && operable.length > 0),
    origin: canHaveOrigin && random.below(3) === 0 ? originOf(releases) : undefined,
    hasFixedLength: safetyUs !== undefined,
    hasFixedSize: memberCount !== undefined,
  };
}

export function presetScenario(preset: Preset): Scenario {
  const {name, summary, promise, share, memberCounts, direction, neededFault} = preset;
  const parts = {scenario: name, memberCounts, safetyUs: SAFETY_US, faults: fc.constant<Plan['faults']>([])};
  const plansFor = (choice: DrawChoice): fc.Arbitrary<Plan> => {
    const {exemptions, engine = MODEL, history = 'fresh'} = choice;
    const obstacle = neededFault && obstacleTo({kind: neededFault}, engine);
    if (obstacle !== undefined)
      throw new InputError(`${name} is skipped, because these members cannot have its faults (${obstacle})`);
    const path = pathOf(preset, choice);
    // A history needs an operator, so `planArbitrary` refuses it for the others.
    const refused = isAlwaysOperated(preset) ? undefined : choice.history;
    const bases = planArbitrary(parts, {...choice, release: path.at(-1), path: undefined, history: refused});
    checkPast(history, must(path.at(direction === undefined ? -1 : 0), 'a run has a release'));
    return fc.tuple(fc.noBias(bases), between(0, 1_000_000_000)).map(([drawn, lot]) => {
      const eventsMax = Math.ceil(
        (EVENTS_PER_SECOND_MAX * Math.max(SAFETY_US * (choice.stretchCount ?? 1), drawn.safetyUs)) / SECOND_US,
      );
      // A campaign has each seed on several paths, where the same plan would mostly find the same.
      const random = Random.fromSeed(lot).stream(choice.path?.slice(0, -1).join() ?? '');
      const frame = drawFrame(preset, path, choice, random);
      const base = withHistory(drawn, history, must(frame.releases[0], 'a run has a release'));
      return generatePlan({...base, eventsMax, ...(exemptions === false && {exemptions})}, preset, frame, random);
    });
  };
  const traits = {fitsEngine: true, hasPlainTraffic: true, isComplete: true, changesRelease: direction !== undefined};
  return scenario({name, summary, promise, share, ...traits, plansFor});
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
