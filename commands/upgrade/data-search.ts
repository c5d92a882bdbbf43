// commands/upgrade/data-search.ts: the problems of an upgrade of the user's own data, and one route without them. The past is in the data, and a run can
// take many seconds, so there are only a few.

import {type ClusterState, stateOfFailure} from '../../deployment/examination/states/state.ts';
import type {WalkFailure} from '../../deployment/steps/failure.ts';
import type {DataSetting} from '../../deployment/steps/on-data.ts';
import {withOwnNames} from '../../deployment/steps/own-names.ts';
import type {Alternative, Stage} from '../../deployment/steps/route.ts';
import {alternativesFrom, stageIn} from '../../deployment/steps/route.ts';
import {PROPERTY_NAMES, usualIn, valuesIn} from '../../deployment/steps/setting.ts';
import type {Upgrade} from '../../deployment/steps/upgrade.ts';
import {diagnose, findSuspect} from '../../explain/cause/diagnose.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {minorOf} from '../../server-core/release/release.ts';
import {eventOf} from './event.ts';
import type {Cause, Deciding, Exploration, Occurrence} from './explore.ts';
import {healthChecksIn} from './explore.ts';
import {luckOf} from './luck.ts';
import {upgradeRepeatable} from './repeatable.ts';
import {restoreAlternatives} from './restoring.ts';
import type {Failed, Runs} from './runs.ts';
import type {Problem} from './solve.ts';
import {allOf, avoidanceOf, conditionOf, problemOf} from './words.ts';

export interface SearchResult {
  readonly problems: readonly Problem[];
  /** With all workarounds; undefined: some problem remains. */
  readonly route: readonly Stage[] | undefined;
  /** The cluster fails without any upgrade. */
  readonly state?: ClusterState;
  readonly settings: Exploration['settings'];
}

interface FailedOnData extends Failed {
  readonly setting: DataSetting;
}

/** Each workaround changes the route, so the search would end without this limit, too. */
const PROBLEMS_MAX = 8;
const AFTER_SNAPSHOT = 'the members take a raft snapshot before the upgrade';

export const searchOnData = (upgrade: Upgrade, runs: Runs): Promise<SearchResult> => new Search(upgrade, runs).result();

class Search {
  private readonly upgrade: Upgrade;
  private readonly runs: Runs;
  private readonly usual: DataSetting;
  /** Only small data is tried with accidents and an examination, and a cause is proven only for it. */
  private readonly isSmall: boolean;
  /** What a route must pass. */
  private settings: readonly DataSetting[];

  constructor(upgrade: Upgrade, runs: Runs) {
    const usual = usualIn(runs.allowed);
    this.upgrade = upgrade;
    this.runs = runs;
    this.usual = usual;
    this.isSmall = valuesIn(runs.allowed, 'trouble').includes('kill');
    const later: DataSetting = {...usual, life: 'after-snapshot'};
    this.settings = this.isSmall
      ? [usual, {...usual, life: 'in-use'}, {...later, first: 'leader', trouble: 'kill'}]
      : [usual, later].map((one) => ({...one, skipsExamination: true}));
    // The user's own route must pass what a workaround with as many moves must.
    if (upgrade.route.length > 2) this.settings = [...this.settings, ...this.otherOrders()];
    // A backup does not change, and all members start together.
    if (upgrade.by === 'restoring') this.settings = this.settings.slice(0, 1);
  }

  async result(): Promise<SearchResult> {
    const {upgrade} = this;
    let {route} = upgrade;
    let failed = await this.firstFailed(upgrade);
    const {length} = this.settings;
    const ok = failed === undefined ? length : this.settings.indexOf(failed.setting);
    const settings = {all: length, run: Math.min(length, ok + 1), ok};
    const state = failed === undefined ? undefined : await this.stateBehind(failed.failure);
    if (state !== undefined) return {problems: [], route: undefined, state, settings};
    const problems: Problem[] = [];
    while (failed !== undefined) {
      this.runs.onProblem?.(eventOf(failed, route));
      const problem = await this.problemOf(route, await this.simplest(route, failed));
      const {workaround} = problem;
      problems.push(problem);
      if (workaround === undefined || workaround.by !== undefined || problems.length === PROBLEMS_MAX)
        return {problems, route: undefined, settings};
      // Advice without a route is about the order of the members.
      if (workaround.route === undefined) this.settings = this.settings.map((one) => ({...one, first: 'follower'}));
      route = workaround.route ?? route;
      failed = await this.firstFailed({...upgrade, route});
    }
    // Only the route with all workarounds has passed as a whole.
    const onRoute = (one: Problem): Problem =>
      one.workaround?.route === undefined ? one : {...one, workaround: {...one.workaround, route}};
    return {problems: problems.map(onRoute), route, settings};
  }

  private firstFailed(
    upgrade: Upgrade,
    settings = this.settings,
    counts?: (failed: Failed) => boolean,
  ): Promise<FailedOnData | undefined> {
    const {seeds, firstSeed} = this.runs;
    const attempts = settings.flatMap((setting) =>
      Array.from({length: seeds}, (_, i) => ({setting, seed: firstSeed + i})),
    );
    return this.runs.firstFailed(upgrade, attempts, counts);
  }

  /** Does the cluster fail without any upgrade, too? */
  private async stateBehind(failure: WalkFailure): Promise<ClusterState | undefined> {
    const {upgrade, usual} = this;
    if (upgrade.by === 'restoring') return undefined;
    const route = upgrade.route.slice(0, 1);
    const setting: DataSetting = {...usual, life: 'in-use', ...(failure.exit && {skipsExamination: true})};
    const before = failure.stage === 0 ? failure : await this.runs.failureOf({...upgrade, route}, setting);
    if (before === undefined || (before.exit === undefined && !isAlike(before, failure))) return undefined;
    return stateOfFailure(this.named(before), route[0]?.release ?? '');
  }

  /** With the names that the members have in the user's cluster. */
  private named(failure: WalkFailure): WalkFailure {
    return withOwnNames(failure, this.upgrade.data);
  }

  /** A run with a snapshot, another order and a crash has failed: which of them does it need? */
  private async simplest(route: readonly Stage[], failed: FailedOnData): Promise<FailedOnData> {
    const {setting, failure} = failed;
    if (setting.life !== 'after-snapshot') return failed;
    const plain: DataSetting = {...setting, ...this.usual, life: 'in-use'};
    const {life, first, trouble} = setting;
    const simpler = [plain, {...plain, life}, {...plain, first}, {...plain, trouble}];
    return (
      (await this.firstFailed({...this.upgrade, route}, simpler, (one) => isAlike(one.failure, failure))) ?? failed
    );
  }

  private async problemOf(route: readonly Stage[], failed: FailedOnData): Promise<Problem> {
    const {setting, failure} = failed;
    const changed = {...this.upgrade, route};
    const conditions = PROPERTY_NAMES.filter((name) => setting[name] !== this.usual[name]);
    const valuesOf = (name: (typeof conditions)[number]) =>
      conditions.includes(name) ? [setting[name]] : valuesIn(this.runs.allowed, name);
    const deciding = Object.fromEntries(PROPERTY_NAMES.map((name) => [name, valuesOf(name)])) as unknown as Deciding;
    const way: Occurrence = {
      ...failed,
      deciding,
      conditions,
      similar: [],
      ...(await healthChecksIn(changed, failed, this.runs)),
    };
    const known = await this.knownBugs(route, failed);
    const texts = [setting.life === 'after-snapshot' ? AFTER_SNAPSHOT : undefined, conditionOf(way, changed)];
    const advice = avoidanceOf(way, changed);
    const stage = stageIn(this.upgrade.route, route, failure.stage);
    const condition = allOf(texts.filter((text) => text !== undefined));
    const orders = this.otherOrders().map(({firstMember = 0}) => ({...setting, firstMember}));
    // An exit at the first start on the original files depends on nothing else.
    const isAtFirstStart = setting.life === undefined && failure.stage === 1 && failure.done === 0;
    const isSettled = condition !== undefined || orders.length === 0 || isAtFirstStart;
    return {
      cause: {...known, ways: [{...way, failure: {...failure, stage}}]},
      ...(isSettled ? {condition} : await luckOf(changed, failed, orders, this.runs)),
      what: problemOf({...known, ways: [way]}, changed),
      ...(route === this.upgrade.route ? {} : {foundOn: route}),
      workaround: (await this.workaround(route, failed)) ?? (advice === undefined ? undefined : {advice}),
    };
  }

  /** The first change with which every run gets beyond the failing move; or else one with which that move fails only for another problem. */
  private async workaround(route: readonly Stage[], failed: FailedOnData): Promise<Alternative | undefined> {
    const {upgrade} = this;
    const {failure, setting} = failed;
    const settings = [setting, ...this.settings, ...this.otherOrders()];
    let second: Alternative | undefined;
    for (const alternative of this.alternatives(route, failure)) {
      const changed = {...upgrade, route: alternative.route, by: alternative.by ?? upgrade.by};
      const stageOf = (other: Failed): number => stageIn(route, changed.route, other.failure.stage);
      // Another setting can have a problem of its own in an earlier move. The next round finds it.
      const counts = (other: Failed): boolean =>
        stageOf(other) === failure.stage || (stageOf(other) < failure.stage && other.setting === setting);
      const left = await this.firstFailed(changed, settings, counts);
      if (left === undefined) return alternative;
      const isOtherExit =
        (left.failure.exit !== undefined || upgrade.by === 'restoring') && !isAlike(left.failure, failure);
      if (isOtherExit && stageOf(left) === failure.stage) second ??= alternative;
    }
    return second;
  }

  /** A workaround must not depend on the order of the members, which elections and the operator choose again in each move. */
  private otherOrders(): DataSetting[] {
    const {data = [], by} = this.upgrade;
    if (data.length === 1 || by === 'restoring') return [];
    const inUse: DataSetting = {...this.usual, life: 'in-use', ...(this.isSmall ? {} : {skipsExamination: true})};
    return data.map((_, firstMember) => ({...inUse, firstMember}));
  }

  private alternatives(route: readonly Stage[], {stage, rule}: WalkFailure): Alternative[] {
    const {by} = this.upgrade;
    if (by === 'restoring') return restoreAlternatives(this.upgrade, route);
    if (rule === 'v2-api-not-served') return [servingV2(route, stage)];
    const advice = 'Keep the machines, and replace only their binaries (--by in-place)';
    // A restart of 3.6 helps only a member that has never taken a snapshot (ForceSnapshot in apply.go); one whose directory is not here can have.
    const restarts36 = ({release, again}: Stage): boolean => again === true && minorOf(release) === '3.6';
    return [
      ...alternativesFrom(this.upgrade, route, stage).filter((one) => !one.route.some(restarts36)),
      ...(by === 'in-place' ? [] : [{route, by: 'in-place', advice} as const]),
    ];
  }

  /** Repeats the run with single bugs fixed, up to the failing move. */
  private async knownBugs(route: readonly Stage[], failed: FailedOnData): Promise<Omit<Cause, 'ways'>> {
    const short = {...this.upgrade, route: route.slice(0, failed.failure.stage + 1)};
    // A fix of the present release has an effect only if that release runs, and reads its log again.
    const {life = 'in-use'} = failed.setting;
    for (const change of [{life, skipsExamination: true}, {skipsExamination: true}, {}] as const) {
      const failureOf = (fixes: readonly string[], variation: number) =>
        this.runs.failureOf(short, {...failed.setting, ...change}, {fixes, seed: failed.seed + variation});
      const first = await failureOf([], 0);
      if (first === undefined || !isAlike(first, failed.failure)) continue;
      const run = upgradeRepeatable(short.route, first, async (fixes, variation) => {
        const again = await failureOf(fixes, variation);
        return again !== undefined && isAlike(again, first);
      });
      // The dozen runs of a proof would take minutes with large data.
      const {cure, certainty} = this.isSmall
        ? (await diagnose(run, UNLIMITED)).diagnosis
        : await findSuspect(run, UNLIMITED);
      return {ids: cure?.kind === 'fixes' ? cure.ids : [], isProven: certainty === 'proven'};
    }
    return {ids: [], isProven: false};
  }
}

const isAlike = (one: WalkFailure, other: WalkFailure): boolean => symptomOf(one) === symptomOf(other);

/** Later moves keep the flag, as long as the release has it. */
function servingV2(route: readonly Stage[], stage: number): Alternative {
  const hasFlag = ({release}: Stage, i: number): boolean => i >= stage && ['3.4', '3.5'].includes(minorOf(release));
  return {
    route: route.map((one, i) => (hasFlag(one, i) ? {...one, servesV2: true} : one)),
    advice: `Add --enable-v2=true before a member starts with ${route[stage]?.release}, or move the clients of the v2 API to the v3 API first`,
  };
}
