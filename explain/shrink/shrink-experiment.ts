// explain/shrink/shrink-experiment.ts: removes the hold, the moves and the calls that the failure of an experiment does not need.
// A broken guarantee is wrong whatever is removed. An unexpected outcome is not: without the put, "not found" is right. So
// it keeps all that changes something, unless it still shows only with the hold, and in neither order without it.

import {isDeepStrictEqual} from 'node:util';
import {partsByHalves} from '../../base/halves.ts';
import {onlyReads} from '../../base/rpcs.ts';
import type {PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import {allMovesOf, type Experiment, type Move} from '../../cluster/probes/experiments/experiment-schema.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {signatureOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {membersIn, walkMove} from '../../scenarios/plan/walk-plan.ts';
import type {FailedRun} from '../cause/failure.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {BestPlan, type ShrinkLimits} from './best-plan.ts';
import {type Change, SIMPLER} from './plan-changes.ts';
import {simplerCalls} from './request-changes.ts';

/** Without its hold, a race can still happen by chance. */
const SEEDS_WITHOUT_HOLD = 3;
/** With more calls, single fields are not worth their trials. */
const FEW_CALLS = 12;

/** The finding of the record that is the same failure as `like`. */
export const sameFailureIn = (like: Finding, {findings, differences = []}: RunRecord): Finding | undefined =>
  [...findings, ...differences].find((one) => signatureOf(one) === signatureOf(like));

const movesIn = ({experiments}: Plan): Move[] => [
  ...(experiments?.opening ?? []),
  ...(experiments?.list ?? []).flatMap(allMovesOf),
];
const callsIn = (plan: Plan): PlannedCall[] =>
  movesIn(plan).flatMap((move) => (move.do === 'requests' ? move.calls : []));
const isRead = (call: PlannedCall): boolean => call.op === 'http' || (call.op === 'call' && onlyReads(call.rpc));

const withEach =
  (change: (experiment: Experiment) => Experiment): Change =>
  ({experiments, ...plan}) =>
    experiments && {...plan, experiments: {...experiments, list: experiments.list.map(change)}};

/** `change` returns undefined for a move that is removed. A hold or a failed call goes with its move. */
const withEachMove =
  (change: (move: Move) => Move | undefined): Change =>
  (plan) => {
    const changed = (moves: readonly Move[]): Move[] => moves.flatMap((move) => change(move) ?? []);
    const {experiments} = plan;
    const opened = experiments && {...plan, experiments: {...experiments, opening: changed(experiments.opening)}};
    const inExperiment = ({hold, failedCall, ...one}: Experiment): Experiment => {
      const countBefore = (end: number): number => changed(one.moves.slice(0, end)).length;
      const stays = (at: number): boolean => countBefore(at + 1) > countBefore(at);
      const during = hold && countBefore(hold.move + hold.during + 1) - countBefore(hold.move + 1);
      return {
        ...one,
        past: changed(one.past),
        moves: changed(one.moves),
        looks: changed(one.looks),
        ...(hold && stays(hold.move) && {hold: {...hold, move: countBefore(hold.move), during: during ?? 0}}),
        ...(failedCall && stays(failedCall.move) && {failedCall: {...failedCall, move: countBefore(failedCall.move)}}),
      };
    };
    return opened && withEach(inExperiment)(opened);
  };

const withEachCall = (change: (call: PlannedCall) => PlannedCall | undefined): Change =>
  withEachMove((move) => {
    if (move.do !== 'requests') return move;
    const calls = move.calls.flatMap((call) => change(call) ?? []);
    return calls.length === 0 ? undefined : {...move, calls};
  });

const withoutHold: Change = withEach(({hold: _, ...experiment}) => experiment);

/** The moves during the hold come before the one that was held. */
const inOtherOrder: Change = withEach(({hold, ...experiment}) => {
  const {moves} = experiment;
  const held = hold && moves[hold.move];
  if (hold === undefined || held === undefined) return experiment;
  return {...experiment, moves: moves.toSpliced(hold.move, 1).toSpliced(hold.move + hold.during, 0, held)};
});

const hasHold = ({experiments}: Plan): boolean => experiments?.list.some(({hold}) => hold !== undefined) === true;

const alone: Change = (plan) =>
  membersIn(movesIn(plan), walkMove).some((name) => name !== 'm1')
    ? undefined
    : withEach(({hold, ...one}) => ({...one, member: 'm1', ...(hold && {hold: {...hold, member: 'm1'}})}))({
        ...plan,
        cluster: {...plan.cluster, memberCount: 1},
      });

/** `run.record` must have `run.finding`. */
export function shrinkExperiment(run: FailedRun, limits: ShrinkLimits): BestPlan {
  const {engine, plant, finding, seed} = run;
  const trial = (plan: Plan, one: number): RunRecord | undefined => {
    const {record} = runExperiment({engine, plan, seed: one, plant});
    return sameFailureIn(finding, record) === undefined ? undefined : record;
  };
  const fails = (plan: Plan | undefined, one = seed): boolean => plan !== undefined && trial(plan, one) !== undefined;
  const isOutcome = run.plan.experiments?.list.some(({unexpected}) => unexpected?.rule === finding.rule) === true;
  const seeds = Array.from({length: SEEDS_WITHOUT_HOLD}, (_, at) => seed + at);
  const isNeedless = hasHold(run.plan) && seeds.every((one) => fails(withoutHold(run.plan), one));
  const changesOf = (plan: Plan): unknown[] =>
    movesIn(plan).flatMap((move): unknown[] =>
      move.do === 'requests' ? move.calls.filter((one) => !isRead(one)) : [move],
    );
  const hasCause = (plan: Plan): boolean => {
    if (hasHold(run.plan) && !isNeedless && !hasHold(plan)) return false;
    if (!isOutcome) return true;
    const {best} = search;
    const isSame = isDeepStrictEqual([changesOf(plan), plan.cluster], [changesOf(best.plan), best.plan.cluster]);
    const keepsReads = callsIn(plan).every((call) => callsIn(best.plan).some((one) => isDeepStrictEqual(one, call)));
    return (isSame && keepsReads) || (hasHold(plan) && !fails(withoutHold(plan)) && !fails(inOtherOrder(plan)));
  };
  const search: BestPlan = new BestPlan({plan: run.plan, seed, record: run.record}, trial, {...limits, hasCause});
  search.withOneSeed(() => {
    if (isNeedless) search.attempt(withoutHold);
    search.attempt(alone);
    const mayChange = !isOutcome || hasHold(search.best.plan);
    removeMoves(search, mayChange);
    if (!mayChange) return;
    search.attempt(alone);
    for (const choices of SIMPLER) choices.some((change) => search.attempt(change));
    simplifyCalls(search);
    // A field that has gone can have been the only use of a lease or a user.
    removeMoves(search, true);
  });
  return search;
}

/** `mayChange` false: only reads are removed. */
function removeMoves(search: BestPlan, mayChange: boolean): void {
  const options = {isOnePass: true, isOver: () => search.isEarly};
  const isMoveOfReads = (move: Move): boolean => move.do === 'requests' && move.calls.every(isRead);
  const moves = (): Move[] => movesIn(search.best.plan).filter((move) => mayChange || isMoveOfReads(move));
  for (const {start, end} of partsByHalves(() => moves().length, options)) {
    const removed = moves().slice(start, end);
    search.attempt(withEachMove((move) => (removed.includes(move) ? undefined : move)));
  }
  const calls = (): PlannedCall[] =>
    moves().flatMap((move) => (move.do === 'requests' && move.calls.length > 1 ? move.calls : []));
  for (const {start, end} of partsByHalves(() => calls().length, options)) {
    const removed = calls().slice(start, end);
    search.attempt(withEachCall((call) => (removed.includes(call) ? undefined : call)));
  }
}

/** From the last call, which has the wrong result most often. */
function simplifyCalls(search: BestPlan): void {
  const count = callsIn(search.best.plan).length;
  for (let place = count > FEW_CALLS ? -1 : count - 1; place >= 0; place--) {
    for (let at = 0; !search.isEarly;) {
      const call = callsIn(search.best.plan)[place];
      const simpler = call && simplerCalls(call)[at];
      if (simpler === undefined) break;
      if (!search.attempt(withEachCall((one) => (one === call ? simpler : one)))) at++;
    }
  }
}
