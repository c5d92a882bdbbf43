// explain/shrink/repeat-end.ts: for a failure that needs a narrow moment. Each removal moves all that follows it, so such a
// failure is lost at nearly every step of shrinking. A plan that repeats its last moves with other gaps hits the moment with
// most seeds, and can then be shrunk like any other. This file chooses such a plan, and the number of its repetitions.

import {repetitionAt, repetitionCountOf} from '../../scenarios/plan/repetitions.ts';
import type {BestPlan, Witness} from './best-plan.ts';
import {withSlowDisk} from './make-reliable.ts';
import type {Change} from './plan-changes.ts';
import {withRepetitionCount} from './plan-moves.ts';
import {repeatingPlans} from './repeating-plans.ts';
import {failureUsOf} from './run-size.ts';
import {eventOf} from './without-chance.ts';

/** So many failures are expected in all repetitions of one run. Then 19 of 20 seeds fail. */
const FAILURES_WANTED = 3;
const REPETITIONS_MAX = 400;
/** From here, fitRepetitions() gets further than another guess would. */
const USABLE_RATE = 0.3;

/** Takes the first plan that fails with most seeds, or else the one that fails most often. `rate`: what it must exceed. */
export function repeatEnd(search: BestPlan, endUs: number, rate: number): void {
  const run = search.best;
  const untilUs = shownUsOf(run, endUs);
  const transcript = search.observe()?.transcript;
  let bestRate = rate;
  for (const plan of transcript === undefined ? [] : repeatingPlans(run, transcript, untilUs)) {
    if (search.attemptMoreOften(() => plan, bestRate)) bestRate = search.sample.rate;
    if (search.best !== run && bestRate >= USABLE_RATE) break;
  }
  if (search.best !== run) dropUselessRepetitions(search);
}

/**
 * If seeds fail only in the first repetition, the guess has helped by what it has removed. Without repetitions, runs cost less,
 * and faults can be tied to their moments.
 */
function dropUselessRepetitions(search: BestPlan): void {
  const {witnesses, rate} = search.sample;
  const isEarly = ({plan, record}: Witness): boolean => repetitionAt(plan, failureUsOf(record)) === 0;
  if (witnesses.length > 1 && witnesses.every(isEarly)) search.attemptMoreOften(withCount(1), rate / 2);
}

/** A finding about a lost write has the time of that write. The fault that loses it comes later. */
function shownUsOf({plan, record}: Witness, endUs: number): number {
  if (!record.findings.some(({check, atUs = 0}) => check === 'durability' && atUs <= endUs)) return endUs;
  const laterTimes = record.findings.flatMap(({atUs = 0}) => (atUs > endUs ? [atUs] : []));
  const faultTimes = plan.faults.flatMap((fault) => eventOf(fault, record)?.atUs ?? []);
  return laterTimes.length > 0 ? Math.min(...laterTimes) : Math.max(endUs, ...faultTimes);
}

/** How many repetitions the seeds of the best plan need on average. The time of a failure tells which one it was. */
function repetitionsPerFailure({best: {plan}, sample: {witnesses, passedCount}}: BestPlan): number {
  const failed = witnesses.reduce((sum, {record}) => sum + 1 + repetitionAt(plan, failureUsOf(record)), 0);
  return (failed + passedCount * repetitionCountOf(plan)) / Math.max(1, witnesses.length);
}

const withCount =
  (count: number): Change =>
  (plan) =>
    withRepetitionCount(plan, Math.min(REPETITIONS_MAX, count));

/** For requests that must hit a moment after a fault: the same time has more of them, or fewer. */
const withIntervalsTimes =
  (factor: number): Change =>
  (plan) => {
    const {repeat, faults} = plan;
    const followsFaults = repeat !== undefined && faults.length > 0 && faults.every(({atUs}) => atUs < repeat.fromUs);
    if (!followsFaults || repetitionCountOf(plan) / factor > REPETITIONS_MAX) return undefined;
    return {...plan, repeat: {...repeat, everyUs: Math.ceil(repeat.everyUs * factor)}};
  };

/** As many repetitions as most seeds need, and no more. */
export function fitRepetitions(search: BestPlan): void {
  dropUselessRepetitions(search);
  const {plan} = search.best;
  if (plan.repeat === undefined) return;
  const count = repetitionCountOf(plan);
  const wanted = Math.ceil(FAILURES_WANTED * repetitionsPerFailure(search));
  if (search.isReliable) {
    const fewer = [...(2 * wanted <= count ? [withCount(wanted)] : []), withIntervalsTimes(2)];
    search.withNewSeeds(() => fewer.some((change) => search.attempt(change)));
    return;
  }
  // The test that a slow disk shows no other bug takes a dozen runs, which only a lone member can afford.
  const slower = plan.cluster.memberCount === 1 ? [withSlowDisk] : [];
  [...slower, withIntervalsTimes(0.5), withCount(Math.max(wanted, 2 * count))].some((change) =>
    search.attemptMoreOften(change),
  );
}
