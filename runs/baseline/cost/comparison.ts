// runs/baseline/cost/comparison.ts: compares the costs of one group of actions on two builds.
// Guarantee: each warning has shown with three seeds, and each other difference of a change with two.
import type {BothBuilds, CostCurve, CostDifference, Measure} from '../../../reports/baseline/cost-summary.ts';
import {listed} from '../../../reports/format.ts';
import type {ChangedLine} from '../change/change.ts';
import type {Action} from '../experiments/actions/action.ts';
import type {Lab} from '../experiments/lab.ts';
import {ownFilesOf} from '../experiments/places.ts';
import type {Amount, ByStack} from './amounts.ts';
import {type Attributed, placesOfExcess} from './attribution.ts';
import {
  differenceIn,
  type Found,
  isWorse,
  leakIn,
  OF_CHANGE,
  type Pair,
  ratioOf,
  type Sensitivity,
} from './differences.ts';
import {
  costsAt,
  costsOf,
  type Group,
  type GroupCosts,
  hasUsers,
  type Point,
  quickCostsOf,
  repeatedIn,
} from './measure.ts';
import {countOf, type Dimension, dimensionsOf, SIZES} from './sizes.ts';

const LEAKS = ['leakedBytes', 'leakedGoroutines'] as const;
/** Finding what a difference grows with costs as much as a seed. */
const EXPLAINED_ACTIONS_MAX = 2;
/** For each measure in a group. */
const PROFILED_KINDS_MAX = 2;
const ACTIONS_NAMED = 3;
/** The part of a difference that one dimension must cause. */
const DIMENSION_PART = 0.5;

export interface Difference extends Omit<CostDifference, 'profiles'> {
  readonly byStack?: BothBuilds<ByStack> | undefined;
}

interface Candidate extends Found {
  /** All that were repeated, for a leak. */
  readonly actions: readonly Action[];
  readonly measure: Measure;
  readonly amounts: BothBuilds<Amount>;
  /** By size. */
  readonly curve: readonly Pair[];
}

export interface Setup {
  readonly labs: BothBuilds<Lab>;
  readonly sensitivity: Sensitivity;
  readonly changed: readonly ChangedLine[];
}

const onBoth = <T, U>({baseline, build}: BothBuilds<T>, map: (one: T) => U): BothBuilds<U> => ({
  baseline: map(baseline),
  build: map(build),
});

const isLeak = ({measure}: Pick<Candidate, 'measure'>): boolean => LEAKS.some((one) => one === measure);
const keyOfPoint = ({action, memberCount, isAtLeader, bulk}: Point): string =>
  `${action.name} ${memberCount} ${isAtLeader} ${bulk?.size} ${bulk?.only}`;
const keyOf = (one: Candidate): string => `${isLeak(one) ? '' : one.actions[0]?.name} ${one.measure} ${isWorse(one)}`;

function pairedPoints({baseline, build}: BothBuilds<GroupCosts>): BothBuilds<Point>[] {
  const others = new Map(baseline.points.map((point) => [keyOfPoint(point), point]));
  return build.points.flatMap((point) => {
    const other = others.get(keyOfPoint(point));
    return other === undefined || other.errors !== point.errors ? [] : [{baseline: other, build: point}];
  });
}

/** A change on a common path differs in hundreds of actions. Each measure keeps those in which it has risen or fallen the most. */
function largestOf(all: readonly Candidate[]): Candidate[] {
  const sorted = all.toSorted((a, b) => ratioOf(b.measure, b) - ratioOf(a.measure, a));
  const firsts = [...Map.groupBy(sorted, (one) => `${one.measure} ${isWorse(one)}`).values()].flatMap((own) => {
    const kinds = [...Map.groupBy(own, ({actions}) => actions[0]?.kind).values()];
    return kinds.slice(0, PROFILED_KINDS_MAX).map(([first]) => first as Candidate);
  });
  return all.filter((one) =>
    firsts.some((first) => first === one || (!isLeak(one) && !isLeak(first) && first.actions[0] === one.actions[0])),
  );
}

export class Comparison {
  /** By the name of the action. */
  readonly skipped = new Map<string, string>();
  /** What has stopped the build where the baseline went on, such as a crash. */
  failureOfBuild: string | undefined;
  private readonly setup: Setup;
  private readonly group: Group;

  constructor(setup: Setup, group: Group) {
    this.setup = setup;
    this.group = group;
  }

  differences(seed: number): Difference[] {
    const {group, setup} = this;
    const isOfChange = setup.sensitivity === OF_CHANGE;
    const costs = onBoth(setup.labs, (lab) => (isOfChange ? quickCostsOf : costsOf)(lab, group, seed));
    this.noteSkipped(group, costs);
    let found = this.candidatesIn(group, costs);
    if (isOfChange) found = this.confirmed(largestOf(found), () => true, seed + 1, 'takes-new');
    found = this.confirmed(found, ({isWarning}) => isWarning, seed + 2);
    if (!isOfChange) found = this.confirmed(found, ({isWarning}) => isWarning, seed + 1);
    const dimensions = this.dimensionsOf(found, seed);
    return found.map((one) => this.described(one, dimensions.get(one)));
  }

  private noteSkipped({actions}: Group, costs: BothBuilds<GroupCosts>): void {
    const compared = new Set(pairedPoints(costs).map(({build}) => build.action));
    const obstacle = costs.build.obstacle ?? costs.baseline.obstacle;
    if (costs.baseline.obstacle === undefined) this.failureOfBuild ??= obstacle;
    for (const action of actions)
      if (obstacle !== undefined || !compared.has(action))
        this.skipped.set(action.name, obstacle ?? 'the builds respond with different errors');
  }

  private candidatesIn(group: Group, costs: BothBuilds<GroupCosts>): Candidate[] {
    const {sensitivity} = this.setup;
    const byAction = Map.groupBy(pairedPoints(costs), ({build}) => build.action.name);
    const ofActions = [...byAction.values()].flatMap((points) => {
      const [{build: first}] = points as [BothBuilds<Point>];
      return (Object.keys(first.cost) as Measure[]).flatMap((measure): Candidate[] => {
        const pairs = points.flatMap(({baseline: {cost: before}, build: {cost, memberCount, isAtLeader, bulk}}) => {
          const [baseline, build] = [before[measure], cost[measure]];
          if (baseline === undefined || build === undefined) return [];
          return [
            {
              baseline: baseline.total,
              build: build.total,
              memberCount,
              isAtLeader,
              size: bulk?.size,
              noise: Math.max(baseline.noise ?? 0, build.noise ?? 0),
              amounts: {baseline, build},
            },
          ];
        });
        const found = differenceIn(measure, pairs, sensitivity);
        const {amounts} =
          pairs.find(
            ({size, memberCount, isAtLeader}) =>
              size === found?.size && memberCount === found?.memberCount && isAtLeader === found?.isAtLeader,
          ) ?? {};
        const curve = pairs.filter(({size}) => size !== undefined);
        return found && amounts ? [{...found, actions: [first.action], measure, amounts, curve}] : [];
      });
    });
    return [...ofActions, ...LEAKS.flatMap((measure) => this.leakOf(measure, group, costs) ?? [])];
  }

  private leakOf(measure: Measure, group: Group, costs: BothBuilds<GroupCosts>): Candidate | undefined {
    const {baseline, build} = onBoth(costs, ({leak}) => leak?.[measure]);
    if (baseline === undefined || build === undefined) return undefined;
    const amounts = {baseline, build};
    const pair = {...onBoth(amounts, ({total}) => total), memberCount: 3};
    const found = leakIn(measure, pair);
    return found && {...found, actions: repeatedIn(group), measure, amounts, curve: []};
  }

  /**
   * Those that need it are measured again. One that shows but is no warning any more stays as a plain difference. `takes-new`:
   * the earlier counts had only one size.
   */
  private confirmed(
    all: readonly Candidate[],
    needs: (one: Candidate) => boolean,
    seed: number,
    mode?: 'takes-new',
  ): Candidate[] {
    const wanted = all.filter(needs);
    if (wanted.length === 0) return [...all];
    const group = {
      ...this.group,
      isChained: this.group.isChained && wanted.some(isLeak),
      actions: this.group.actions.filter((action) => wanted.some((one) => one.actions.includes(action))),
    };
    const parts = {
      hasSizes: wanted.some(({size}) => size !== undefined),
      hasPeers: wanted.some((one) => one.size === undefined && !isLeak(one)),
      hasLeak: wanted.some(isLeak),
    };
    const costs = onBoth(this.setup.labs, (lab) => costsOf(lab, group, seed, parts));
    // A difference must not vanish unseen because it could not be measured again.
    if ((costs.build.obstacle ?? costs.baseline.obstacle) !== undefined) this.noteSkipped(group, costs);
    const again = new Map(this.candidatesIn(group, costs).map((one) => [keyOf(one), one]));
    return all.flatMap((one) => {
      const other = needs(one) ? again.get(keyOf(one)) : one;
      if (other === undefined) return [];
      return [mode === 'takes-new' || (one.isWarning && !other.isWarning) ? other : one];
    });
  }

  /** Makes each dimension large alone, for the actions with the largest differences that grow. */
  private dimensionsOf(all: readonly Candidate[], seed: number): Map<Candidate, Dimension> {
    const gapOf = (pair: BothBuilds<number> | undefined): number =>
      pair === undefined ? 0 : pair.build - pair.baseline;
    const growing = all
      .filter(
        ({curve, growth}) => growth !== undefined || Math.abs(gapOf(curve.at(-1))) > 4 * Math.abs(gapOf(curve[0])),
      )
      .filter(({isWarning}) => isWarning || this.setup.sensitivity === OF_CHANGE)
      .sort((a, b) => Number(b.isWarning) - Number(a.isWarning) || ratioOf(b.measure, b) - ratioOf(a.measure, a));
    const actions = [...new Set(growing.flatMap((one) => one.actions))].slice(0, EXPLAINED_ACTIONS_MAX);
    if (actions.length === 0) return new Map();
    const group = {...this.group, actions, isChained: false};
    const bulks = dimensionsOf(hasUsers(group)).map((only) => ({size: 2, only}) as const);
    const points = pairedPoints(onBoth(this.setup.labs, (lab) => costsAt(lab, group, bulks, seed)));
    return new Map(
      growing.flatMap((one) => {
        const [small, large] = [gapOf(one.curve[0]), gapOf(one.curve.at(-1))];
        const partOf = (point: BothBuilds<Point>): number =>
          (gapOf(onBoth(point, ({cost}) => cost[one.measure]?.total ?? 0)) - small) / (large - small);
        const [best] = points
          .filter(({build}) => build.action === one.actions[0])
          .sort((a, b) => partOf(b) - partOf(a));
        const dimension = best !== undefined && partOf(best) >= DIMENSION_PART ? best.build.bulk?.only : undefined;
        return dimension === undefined ? [] : [[one, dimension] as const];
      }),
    );
  }

  private placesOf({amounts}: Candidate): Difference['places'] {
    const {labs, changed} = this.setup;
    const sideOf = (side: keyof BothBuilds<Lab>): Attributed => ({
      byStack: amounts[side].byStack ?? new Map(),
      ownFiles: ownFilesOf(labs[side].side.build),
      changed: side === 'build' ? changed : [],
    });
    const [build, baseline] = [sideOf('build'), sideOf('baseline')];
    return amounts.build.total > amounts.baseline.total
      ? placesOfExcess(build, baseline)
      : placesOfExcess(baseline, build);
  }

  private described(one: Candidate, dimension: Dimension | undefined): Difference {
    const {actions, measure, amounts, memberCount, isAtLeader, size, growth, isWarning} = one;
    const names = actions.map(({name}) => name);
    const more =
      names.length > ACTIONS_NAMED + 1 ? [`${names.length - ACTIONS_NAMED} other actions`] : names.slice(ACTIONS_NAMED);
    const curve: CostCurve = {
      dimension,
      sizes: SIZES.map((at) => countOf(dimension ?? 'keys', at)),
      baseline: one.curve.map(({baseline}) => baseline),
      build: one.curve.map(({build}) => build),
    };
    const {baseline, build} = onBoth(amounts, ({byStack}) => byStack);
    return {
      action: listed([...names.slice(0, ACTIONS_NAMED), ...more]),
      measure,
      ...onBoth(amounts, ({total}) => Math.round(total * 10) / 10),
      memberCount,
      isAtLeader,
      size,
      curve: one.curve.length === SIZES.length ? curve : undefined,
      growth,
      isWarning,
      places: this.placesOf(one).map((place) => ({...place, amount: Math.round(place.amount * 10) / 10})),
      byStack: baseline && build && {baseline, build},
    };
  }
}
