// runs/trials/age.ts: what the trials of one bug say in a night: it is a regression, it is old, or that is undecided.
// Guarantee: a regression stays one until a later row shows its fix. A bug is old only if the horizon, or an older build, has it.
import {must} from '../../base/assert.ts';
import type {Presence} from '../../explain/fix/presence.ts';
import type {BaselineComparison, ReportedRegression} from '../../reports/campaign/campaign-report.ts';
import {BUILD_NAME} from '../baseline/change/change.ts';
import {comparisonIn, hasRun, presence, presenceIn} from './presence.ts';
import type {Timeline} from './timeline.ts';
import {isInTimeline, LONG_AGO, REPLAYED, type Trial} from './trial.ts';

export type Age =
  | {readonly verdict: 'regression'; readonly regression: ReportedRegression; readonly trial: Trial}
  | {readonly verdict: 'old'}
  | {
      readonly verdict: 'undecided';
      readonly comparison: BaselineComparison | undefined;
      /** A build that is older than all those with the bug has made its run. */
      readonly isTried: boolean;
      /** A build before tonight's has it. */
      readonly isEarlier: boolean;
    };

/** What fails after a fix can be another bug with the same name, so the rows before it say nothing about that. */
export const sinceLastFix = (trials: readonly Trial[]): Trial[] =>
  trials.slice(trials.findLastIndex((one) => one.reproduction === REPLAYED && presenceIn(one) === 'absent') + 1);

const shows = (wanted: Presence) => (trial: Trial) => presenceIn(trial) === wanted;

const oldestFirst = (trials: readonly Trial[], timeline: Timeline): Trial[] =>
  trials.toSorted((a, b) => timeline.positionOf(a.build) - timeline.positionOf(b.build));

/** The rows of the first reproduction that a build has passed: the last build without the bug, and the first one with it. */
function boundsOf(trials: readonly Trial[], timeline: Timeline): [without: Trial, first?: Trial | undefined] | [] {
  const {reproduction} = trials.find(shows('absent')) ?? {};
  const own = oldestFirst(
    trials.filter((one) => one.reproduction === reproduction),
    timeline,
  );
  const {build} = own.findLast(shows('absent')) ?? {};
  const without = own.filter(shows('absent')).find((one) => one.build === build);
  if (without === undefined) return [];
  return [without, own.filter(shows('present')).find((one) => timeline.isBefore(without.build, one.build))];
}

/** The rows that say whether an older release has the failure of this one. */
const ofReleases = (trials: readonly Trial[], without: Trial | undefined): Trial[] =>
  trials.filter(
    (one) => !isInTimeline(one) && one.reproduction === without?.reproduction && presenceIn(one) !== 'unknown',
  );

function regressionIn(
  trials: readonly Trial[],
  without: Trial,
  first: Trial | undefined,
  timeline: Timeline,
): ReportedRegression {
  const releases = ofReleases(trials, without).map((one) => [one.release, presenceIn(one) === 'present']);
  const named = (build: string) =>
    BUILD_NAME.parse(must(timeline.nameOf(build), 'the timeline has the builds of the table'));
  return {
    without: named(without.build),
    first: named(first?.build ?? without.witness ?? timeline.tonight),
    functions: without.executed ?? [],
    comparison: comparisonIn(without),
    ...(releases.length > 0 && {inReleases: Object.fromEntries(releases)}),
  };
}

/** Undefined: it is no regression, and there is no earlier build, or no build is known to have it. */
export function ageOf(all: readonly Trial[], timeline: Timeline): Age | undefined {
  const open = sinceLastFix(all);
  const trials = open.filter(isInTimeline);
  const [without, first] = boundsOf(trials, timeline);
  if (without !== undefined)
    return {verdict: 'regression', regression: regressionIn(open, without, first, timeline), trial: without};
  const {horizon, tonight} = timeline;
  const oldest = oldestFirst(trials, timeline).find(({build}) => presence(trials, build) === 'present');
  if (horizon === undefined || oldest === undefined) return undefined;
  if (!timeline.isBefore(horizon, oldest.build)) return {verdict: 'old'};
  const last = trials.findLast((one) => one.pairs !== undefined && presenceIn(one) === 'unknown');
  return {
    verdict: 'undecided',
    comparison: last && comparisonIn(last),
    isTried: trials.some((one) => hasRun(one) && timeline.isBefore(one.build, oldest.build)),
    isEarlier: timeline.isBefore(oldest.build, tonight),
  };
}

/**
 * The rows that a later night needs, so that the table does not grow with the nights: the bounds and releases of a regression, the
 * oldest build with the bug, and the last trial that an older build has left undecided.
 */
export function rowsToKeep(all: readonly Trial[], timeline: Timeline): Trial[] {
  const open = sinceLastFix(all);
  const trials = open.filter(isInTimeline);
  const oldest = oldestFirst(trials, timeline).find(shows('present'));
  const isOlder = ({build}: Trial): boolean => oldest === undefined || timeline.isBefore(build, oldest.build);
  const [without, first] = boundsOf(trials, timeline);
  const needed = [
    without,
    first,
    ...ofReleases(open, without),
    oldest,
    trials.findLast((one) => hasRun(one) && isOlder(one)),
  ];
  return open
    .filter((one) => needed.includes(one))
    .map(({changed: _, ...one}) => (one.pairs === undefined ? one : {witness: timeline.tonight, ...one}));
}

/** The builds that these rows name. */
export const buildsNamedIn = (trials: readonly Trial[]): string[] =>
  trials.flatMap(({build, witness = LONG_AGO}) => [build, witness]);
