// runs/baseline/cost/part.ts: one run of the comparison of costs, as plain data for its line.
// Guarantee: it is a function of its task and its seed.
import {must} from '../../../base/assert.ts';
import type {BothBuilds, CostDifference} from '../../../reports/baseline/cost-summary.ts';
import {labsOf} from '../experiments/lab.ts';
import type {ExperimentsTask} from '../experiments/task.ts';
import {Comparison, type Difference} from './comparison.ts';
import {isWorse, OF_CHANGE, OF_RELEASES, ratioOf} from './differences.ts';
import {areReleases, groupsOf} from './groups.ts';
import {profileOf} from './pprof.ts';

/** Each has some kilobytes. */
const PROFILES_MAX = 6;

export interface StoredDifference extends Omit<CostDifference, 'profiles'> {
  /** The larger amount for each unit of the smaller. */
  readonly ratio: number;
  /** In base64. */
  readonly profiles?: BothBuilds<string> | undefined;
}

export interface CostPart {
  /** Over all shards. One beyond the last has compared nothing. */
  readonly index: number;
  readonly partCount: number;
  /** Of all parts. */
  readonly actionCount: number;
  readonly comparedCount: number;
  readonly skipped: readonly {readonly action: string; readonly why: string}[];
  /** What has stopped only the build. */
  readonly failure?: string | undefined;
  readonly differences: readonly StoredDifference[];
}

function stored(all: readonly Difference[]): StoredDifference[] {
  const ratioIn = (one: Difference): number => Math.round(ratioOf(one.measure, one) * 100) / 100;
  const sorted = all.toSorted(
    (a, b) =>
      Number(b.isWarning) - Number(a.isWarning) || Number(isWorse(b)) - Number(isWorse(a)) || ratioIn(b) - ratioIn(a),
  );
  const withStacks = sorted.filter(({byStack}) => byStack !== undefined);
  return sorted.map((one) => {
    const {byStack, ...rest} = one;
    const encoded = (side: keyof BothBuilds<string>): string =>
      profileOf(one.measure, must(byStack, 'it has stacks')[side]).toString('base64');
    const hasProfiles = byStack !== undefined && (one.isWarning || withStacks.indexOf(one) < PROFILES_MAX);
    return {
      ...rest,
      ratio: ratioIn(one),
      ...(hasProfiles && {profiles: {baseline: encoded('baseline'), build: encoded('build')}}),
    };
  });
}

/** The task must have a baseline. Throws InputError. */
export function compareCosts(task: ExperimentsTask, seed: number): CostPart {
  const groups = groupsOf(task);
  const {index} = task;
  const all = {index, partCount: groups.length, actionCount: groups.flatMap(({actions}) => actions).length};
  const group = groups[index];
  if (group === undefined) return {...all, comparedCount: 0, skipped: [], differences: []};
  const {build, baseline} = labsOf(task);
  const labs = {build, baseline: must(baseline, 'costs are compared with a baseline')};
  const sensitivity = areReleases(task) || task.change?.isTooDifferent === true ? OF_RELEASES : OF_CHANGE;
  const comparison = new Comparison({labs, sensitivity, changed: task.change?.diff?.lines ?? []}, group);
  const differences = stored(comparison.differences(seed));
  const skipped = [...comparison.skipped].map(([action, why]) => ({action, why}));
  const comparedCount = group.actions.length - skipped.length;
  return {...all, comparedCount, skipped, failure: comparison.failureOfBuild, differences};
}
