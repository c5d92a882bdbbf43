// explain/shrink/make-reliable.ts: when the shrinker tries the changes of without-chance.ts.

import {isDeepStrictEqual} from 'node:util';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Moments} from '../../cluster/evidence/moments.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isRepeated, repetitionAt} from '../../scenarios/plan/repetitions.ts';
import {mainFinding} from '../cause/failure.ts';
import type {BestPlan, Witness} from './best-plan.ts';
import {withPinnedFunctions} from './pin-functions.ts';
import {allOf, type Change, electionUsOf, SLOW_FSYNC_US, set, withoutTheRest} from './plan-changes.ts';
import {failureUsOf} from './run-size.ts';
import {
  eventOf,
  isCrash,
  singleStalls,
  stallsBefore,
  tiesOf,
  withoutIdleFaults,
  withSameLeader,
  withSameLoss,
} from './without-chance.ts';
import {withoutSteps, withTimesOfSteps} from './without-steps.ts';

/** The last faults before a failure are the likeliest to need their moment. */
const FAULTS_MAX = 2;
const PLACES_MAX = 8;
const GOROUTINES_MAX = 3;
/** A fault that follows a state within this time is tied closely enough for a start. */
const CLOSE_US = 3_000;

export interface Observed {
  readonly record: RunRecord;
  readonly moments: Moments;
  /** When the failure has shown. */
  readonly untilUs: number;
}

/** A plan is parsed after each change, so its faults are new objects. */
const inPlaceOf =
  (fault: Fault, other: Fault): Change =>
  (plan) => ({...plan, faults: plan.faults.map((one) => (isDeepStrictEqual(one, fault) ? other : one))});

function lastFaults(plan: Plan, record: RunRecord, untilUs: number): Fault[] {
  const beginOf = (fault: Fault): number => eventOf(fault, record)?.atUs ?? Number.POSITIVE_INFINITY;
  return plan.faults.filter((fault) => beginOf(fault) <= untilUs).toSorted((a, b) => beginOf(b) - beginOf(a));
}

/** For each of the last faults that can hit a narrow moment, and does not wait for it yet: its ties. */
const earlyTies = (plan: Plan, {record, moments, untilUs}: Observed): Change[][] =>
  lastFaults(plan, record, untilUs)
    .filter((fault) => isCrash(fault) || fault.kind === 'function')
    .slice(0, FAULTS_MAX)
    .filter(({kind, when}) => kind === 'function' || when === undefined || (when.afterUs ?? 0) > CLOSE_US)
    .map((fault) => tiesOf(fault, record, moments).map((tied) => inPlaceOf(fault, tied)));

/** Before anything is removed, because each removal moves the timing. The best run must still repeat the observed one. */
export function tieEarly(search: BestPlan, observed: Observed): void {
  const {record, moments, untilUs} = observed;
  const all = [withSameLoss(record, untilUs), ...earlyTies(search.best.plan, observed)];
  // A tie seldom changes the run, and each trial is still as long as the whole one.
  const isTied = search.isBinary && search.attempt(allOf(all.flatMap((choices) => choices.slice(0, 1))));
  for (const choices of isTied ? [] : all) choices.some((change) => search.attempt(change));
  if (search.best.plan.steps.length === 0) return;
  const timed = allOf([withTimesOfSteps(moments), withoutIdleFaults(record, untilUs)]);
  const tied: Change = (plan) => allOf(earlyTies(plan, observed).flatMap((choices) => choices.slice(0, 1)))(plan);
  const rest = allOf([withoutSteps(moments), (plan) => untilFailure(plan, untilUs)]);
  [
    [timed, tied, rest],
    [timed, rest],
  ].some((changes) => search.attemptLargeCut(allOf(changes)));
}

/** After a crash, the requests that show the failure wait for an election, which takes longer with other seeds. */
export function untilFailure(plan: Plan, untilUs: number): Plan | undefined {
  const cut = withoutTheRest(plan, untilUs + 1);
  if (cut === undefined || !cut.faults.some(isCrash)) return cut;
  return {...cut, safetyUs: Math.min(plan.safetyUs, cut.safetyUs + electionUsOf(plan))};
}

/** Random stalls that the failure needs become stalls at one place. */
export function narrowStalls(search: BestPlan, untilUs: number): void {
  const {record} = search.best;
  const [fault] = lastFaults(search.best.plan, record, untilUs).filter(({kind}) => kind === 'stalls');
  if (fault !== undefined)
    singleStalls(fault, record, untilUs)
      .slice(0, PLACES_MAX)
      .some((one) => search.attempt(inPlaceOf(fault, one)));
}

/** Each adds one stall. `moments`: of that run. */
function withWiderMoment({plan, record}: Witness, moments: Moments | undefined): Change[] {
  const stalls = moments === undefined ? [] : stallsBefore(moments, mainFinding(record)?.member, failureUsOf(record));
  const {repeat} = plan;
  const isInRepetition = repeat !== undefined && plan.faults.some((fault) => isRepeated(fault, plan));
  const earlierUs = isInRepetition ? repetitionAt(plan, failureUsOf(record)) * repeat.everyUs : 0;
  return stalls.slice(0, GOROUTINES_MAX).map((stall) => {
    // The stall is repeated only together with the faults that lead to its moment.
    const atUs =
      isInRepetition || repeat === undefined ? stall.atUs - earlierUs : Math.min(stall.atUs, repeat.fromUs - 1);
    return (one) => ({...one, faults: [...one.faults, {...stall, atUs}]});
  });
}

const withLongerStalls: Change = (plan) => ({
  ...plan,
  faults: plan.faults.map((fault) =>
    fault.kind === 'function' || fault.kind === 'stalls' ? {...fault, delayUs: 4 * fault.delayUs} : fault,
  ),
});

/** A crash that must come while a member waits for its disk. */
export const withSlowDisk: Change = (plan) =>
  plan.faults.some(isCrash) && plan.world.fsyncUsMin < SLOW_FSYNC_US
    ? set('world', {fsyncUsMin: SLOW_FSYNC_US})(plan)
    : undefined;

const withMoreTime: Change = (plan) =>
  plan.faults.some(isCrash) ? {...plan, safetyUs: plan.safetyUs + 2 * electionUsOf(plan)} : undefined;

/** Every message and every sync takes the average time. */
const withEvenTimes: Change = (plan) => {
  const {linkLatencyUsMin, linkLatencyUsSpread, fsyncUsMin, fsyncUsSpread} = plan.world;
  const averages = {
    linkLatencyUsMin: linkLatencyUsMin + (linkLatencyUsSpread >> 1),
    fsyncUsMin: fsyncUsMin + (fsyncUsSpread >> 1),
  };
  return set('world', {...averages, linkLatencyUsSpread: 0, fsyncUsSpread: 0, starvedOneIn: 0, linkLossOneIn: 0})(plan);
};

/** For a small plan: keeps each change with which more seeds fail, until most do. */
export function makeReliable(search: BestPlan, untilUs: number): void {
  if (search.isCostly || search.isReliable) return;
  const {record} = search.best;
  const moments = search.observe()?.moments;
  const faults = lastFaults(search.best.plan, record, untilUs);
  const first = faults.at(-1);
  const changes = [
    ...withSameLoss(record, untilUs),
    withPinnedFunctions(record),
    ...faults.flatMap((fault) =>
      moments === undefined ? [] : tiesOf(fault, record, moments).map((tied) => inPlaceOf(fault, tied)),
    ),
    withSameLeader(record, (first && eventOf(first, record)?.atUs) ?? untilUs),
    withMoreTime,
    withLongerStalls,
    ...withWiderMoment(search.best, moments),
    withSlowDisk,
    withEvenTimes,
  ];
  for (const change of changes) if (!search.isReliable) search.attemptMoreOften(change);
}
