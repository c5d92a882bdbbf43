// commands/upgrade/explore.ts: runs an upgrade in all settings, and finds for each problem its cause and the properties that decide whether a cluster
// has it.

import {must} from '../../base/assert.ts';
import type {WalkFailure} from '../../deployment/steps/failure.ts';
import {stagesFrom} from '../../deployment/steps/route.ts';
import type {Allowed, Property, Setting} from '../../deployment/steps/setting.ts';
import {
  allSettings,
  bundled,
  neighboursOf,
  PROPERTIES,
  PROPERTY_NAMES,
  usualIn,
  valuesIn,
} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {diagnose, findSuspect, suspicionOf} from '../../explain/cause/diagnose.ts';
import {FAILING_WANTED} from '../../explain/cause/proof.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {isOf0, isSince} from '../../server-core/release/release.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {eventOf} from './event.ts';
import {upgradeRepeatable} from './repeatable.ts';
import type {Attempt, Failed, Runs} from './runs.ts';

export type {Failed};

/** The values of each property with which an upgrade fails, if the other properties are as in one failed run. */
export type Deciding = {readonly [P in Property]: readonly Setting[P][]};

/** A failed run, with the properties that decide whether a cluster fails like it. */
export interface Occurrence extends Failed {
  readonly deciding: Deciding;
  /** Properties whose usual value does not fail. */
  readonly conditions: readonly Property[];
  /** Runs that differ in one property and fail, too. */
  readonly similar: readonly Failed[];
  /** It passes if nothing calls /health during the upgrade. */
  readonly needsHealthChecks?: true;
}

/** Why an upgrade fails. */
export interface Cause {
  /** Known bugs: the upgrade passes without them. Empty: no known bug explains it. */
  readonly ids: readonly string[];
  /** False: variations of the run do not confirm the known bugs. */
  readonly isProven: boolean;
  readonly ways: readonly [Occurrence, ...Occurrence[]];
}

export interface Exploration {
  readonly causes: readonly Cause[];
  /** How many settings there are, how many of them were run, and how many of these passed. */
  readonly settings: {readonly all: number; readonly run: number; readonly ok: number};
}

/** What a cluster that begins with etcd 2 can have been through, and what its clients can do. */
const OF_2: {readonly past: readonly string[]; readonly use: readonly string[]} = {
  past: ['fresh', 'replaced-member', 'forced-new'],
  use: ['plain', 'health'],
};

/** Can a cluster have these properties on this way? */
export function isPossible({members, past, use, trouble}: Setting, {route, by, now}: Upgrade): boolean {
  const [first] = route;
  const {release} = must(first, 'a route has a stage');
  if (isV2Only(release) && !(OF_2.past.includes(past) && OF_2.use.includes(use))) return false;
  if (isOf0(release) && (past !== 'fresh' || use !== 'plain' || trouble === 'back')) return false;
  if (past === 'promoted-learner' && !isSince(release, '3.4.0')) return false;
  if (trouble === 'learner') {
    const hasLearners = stagesFrom(route, now).map((stage) => isSince(stage.release, '3.4.0'));
    return hasLearners.includes(true) && hasLearners.includes(false);
  }
  // With the last member the cluster version rises, and then no member can go back.
  return trouble !== 'back' || (by === 'in-place' && members !== '1');
}

/** The settings that an exploration tries; the usual one is the first. */
export const possibleSettings = (upgrade: Upgrade, allowed: Allowed): Setting[] =>
  allSettings(allowed).filter((setting) => isPossible(setting, upgrade));

/** Runs the upgrade in every setting that no cause explains yet. `known`: failures that another search has found. */
export async function explore(upgrade: Upgrade, runs: Runs, known: readonly Occurrence[] = []): Promise<Exploration> {
  const settings = possibleSettings(upgrade, runs.allowed);
  const causes: Cause[] = [];
  let [run, ok] = [0, 0];
  const isOpen = (setting: Setting): boolean =>
    ![...known, ...causes.flatMap(({ways}) => ways)].some((way) => isExplained(setting, way));
  const bundles = bundled(settings, usualIn(runs.allowed));
  function* attempts(): Generator<Attempt> {
    for (const {parts, whole} of bundles)
      for (let i = 0; i < runs.seeds; i++)
        for (const setting of parts.every(isOpen) && isOpen(whole) ? [whole] : parts.filter(isOpen))
          yield {setting, seed: runs.firstSeed + i};
  }
  const passes = async (setting: Setting): Promise<boolean> => {
    const found = await firstFailed(upgrade, setting, runs);
    if (found === undefined) return true;
    runs.onProblem?.(eventOf(found, upgrade.route));
    await attribute(upgrade, found, runs, causes);
    return false;
  };
  await runs.expecting(upgrade, {[Symbol.iterator]: attempts}, async () => {
    for (const {parts, whole} of bundles) {
      const isBundle = parts.length > 1 && parts.every(isOpen) && isOpen(whole);
      const doesPass = isBundle && (await firstFailed(upgrade, whole, runs)) === undefined;
      const okBefore = ok;
      for (const setting of parts) {
        if (!isOpen(setting)) continue;
        run++;
        if (doesPass || (await passes(setting))) ok++;
      }
      // Only all of its values together fail.
      if (isBundle && !doesPass && ok - okBefore === parts.length) {
        run++;
        await passes(whole);
      }
    }
  });
  return {causes, settings: {all: settings.length, run, ok}};
}

/** Adds a failed run to the cause that it belongs to, or to a new one. */
export function attribute(upgrade: Upgrade, found: Failed, runs: Runs, causes: Cause[]): Promise<void> {
  // The search for the cause needs one run after the other. In the meantime, the other threads run the similar settings.
  const similar = neighboursOf(found.setting, runs.allowed).filter((other) => isPossible(other.setting, upgrade));
  const expected = similar.map(({setting}) => ({setting, seed: found.seed}));
  return runs.expecting(upgrade, expected, () => new Attribution(upgrade, found, runs).addTo(causes));
}

async function firstFailed(upgrade: Upgrade, setting: Setting, runs: Runs): Promise<Failed | undefined> {
  for (let seed = runs.firstSeed; seed < runs.firstSeed + runs.seeds; seed++) {
    const failure = await runs.failureOf(upgrade, setting, {seed});
    if (failure !== undefined) return {setting, seed, failure};
  }
  return undefined;
}

export const isExplained = (setting: Setting, {deciding}: Occurrence): boolean =>
  PROPERTY_NAMES.every((name) => (deciding[name] as readonly string[]).includes(setting[name]));

/** The search for the cause of one failed run. */
class Attribution {
  private readonly upgrade: Upgrade;
  private readonly found: Failed;
  private readonly runs: Runs;

  constructor(upgrade: Upgrade, found: Failed, runs: Runs) {
    this.upgrade = upgrade;
    this.found = found;
    this.runs = runs;
  }

  /** The failure of a run that differs from the failed one. What stops a later move once bugs are fixed is another problem, which solve.ts finds. */
  private async failureOf(
    changes: Partial<Failed> & {readonly fixes?: readonly string[]} = {},
  ): Promise<WalkFailure | undefined> {
    const {setting, seed, failure: unfixed, fixes = []} = {...this.found, ...changes};
    const failure = await this.runs.failureOf(this.upgrade, setting, {seed, fixes});
    return fixes.length > 0 && failure !== undefined && failure.stage > unfixed.stage ? undefined : failure;
  }

  /** Adds the run to the cause that it belongs to, or to a new one. */
  async addTo(causes: Cause[]): Promise<void> {
    const {failure} = this.found;
    let at = -1;
    for (const [index, {ids}] of causes.entries()) {
      const mayBe = ids.some((id) => failure.acted?.includes(id));
      if (at < 0 && mayBe && (await this.failureOf({fixes: ids})) === undefined) at = index;
    }
    const ids = causes[at]?.ids ?? (await this.bugsBehind());
    if (at < 0 && ids.length === 0)
      at = causes.findIndex((one) => one.ids.length === 0 && isSame(one.ways[0].failure, failure));
    const way = await this.way(ids);
    const cause = causes[at];
    if (cause === undefined) {
      causes.push({...(await this.judged(way, ids)), ways: [way]});
    } else causes[at] = {...cause, ways: [...cause.ways, way]};
  }

  private async failsLike(like: WalkFailure, fixes: readonly string[], seed: number): Promise<boolean> {
    const failure = await this.failureOf({fixes, seed});
    return failure !== undefined && isSame(failure, like);
  }

  /**
   * The known bugs without which the upgrade works; none if it fails without all of them too. One bug can hide another,
   * so the search is repeated with the failure that is left.
   */
  private async bugsBehind(): Promise<readonly string[]> {
    const {upgrade, found} = this;
    const fixes: string[] = [];
    for (let failure: WalkFailure | undefined = found.failure; failure; failure = await this.failureOf({fixes})) {
      const left = failure;
      const run = upgradeRepeatable(upgrade.route, left, (more, variation) =>
        this.failsLike(left, [...fixes, ...more], found.seed + variation),
      );
      const {cure} = await findSuspect({...run, bugs: run.bugs.filter((id) => !fixes.includes(id))}, UNLIMITED);
      if (cure?.kind !== 'fixes') return [];
      fixes.push(...cure.ids);
    }
    return fixes;
  }

  /** The variations of the proof are the similar settings that fail, which have run already, and then other seeds. */
  private async judged({similar}: Occurrence, ids: readonly string[]): Promise<Omit<Cause, 'ways'>> {
    if (ids.length === 0) return {ids, isProven: false};
    const {upgrade, found, runs} = this;
    const failed = [found, ...similar];
    const run = upgradeRepeatable(upgrade.route, found.failure, async (fixes, variation) => {
      const known = failed[variation];
      if (known !== undefined) return (await this.failureOf({...known, fixes})) !== undefined;
      return this.failsLike(found.failure, fixes, found.seed + variation - similar.length);
    });
    const suspected = suspicionOf(run, {kind: 'fixes', ids, needs: [], evidence: 'likely'});
    const expected = failed.slice(0, FAILING_WANTED).map(({setting, seed}) => ({setting, seed, fixes: ids}));
    const {diagnosis} = await runs.expecting(upgrade, expected, () => diagnose(run, UNLIMITED, suspected));
    const isProven = diagnosis.certainty === 'proven';
    return {ids: isProven || run.conditionOf(ids).kind === 'occurred' ? ids : [], isProven};
  }

  /** Changes one property of the failed run at a time. */
  private async way(fixes: readonly string[]): Promise<Occurrence> {
    const {found, upgrade} = this;
    const {allowed} = this.runs;
    const similar: Failed[] = [];
    const values = new Map<Property, string[]>(PROPERTY_NAMES.map((name) => [name, [found.setting[name]]]));
    for (const {property, setting} of neighboursOf(found.setting, allowed)) {
      if (!isPossible(setting, upgrade)) continue;
      const failure = await this.failureOf({setting});
      if (failure === undefined) continue;
      const isSameCause =
        isSame(failure, found.failure) ||
        (fixes.length > 0 && (await this.failureOf({setting, failure, fixes})) === undefined);
      if (!isSameCause) continue;
      values.get(property)?.push(setting[property]);
      similar.push({...found, setting, failure});
    }
    // In the order of the table.
    const inOrder = (name: Property) =>
      [...new Set([...PROPERTIES[name], ...valuesIn(allowed, name)])].filter((value) =>
        values.get(name)?.includes(value),
      );
    const deciding = Object.fromEntries(PROPERTY_NAMES.map((name) => [name, inOrder(name)])) as unknown as Deciding;
    const usual = usualIn(allowed);
    const conditions = PROPERTY_NAMES.filter((name) => !(deciding[name] as readonly string[]).includes(usual[name]));
    return {...found, deciding, conditions, similar, ...(await healthChecksIn(upgrade, found, this.runs))};
  }
}

/** Every run has health checks, but not every cluster. */
export async function healthChecksIn(
  upgrade: Upgrade,
  {setting, seed, failure}: Failed,
  runs: Runs,
): Promise<Pick<Occurrence, 'needsHealthChecks'>> {
  // The calls matter only through their entries in the log, which a member reads at its start.
  if (failure.exit === undefined || setting.use === 'health' || upgrade.by === 'restoring') return {};
  const without = await runs.failureOf(upgrade, {...setting, hasNoHealthChecks: true}, {seed});
  return without === undefined || without.stage > failure.stage ? {needsHealthChecks: true} : {};
}

/** Equal for the same failure in two runs. */
const nameOf = (failure: WalkFailure): string => `${failure.stage} ${symptomOf(failure)}`;

export const isSame = (one: WalkFailure, other: WalkFailure): boolean => nameOf(one) === nameOf(other);
