// explain/repeat/observed-run.ts: one replay of a plan that notes all that an explanation wants to know of it. A replay of
// binaries takes seconds, and the check of the record, the shrinker and the page of the run would each need one.

import {Transcript} from '../../cluster/control/members/transcript.ts';
import {Moments} from '../../cluster/evidence/moments.ts';
import {StepRecording} from '../../cluster/evidence/step-recording.ts';
import {engineOf} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {isTestPlan} from '../../scenarios/go-test/stress-plan.ts';
import {costOf, spend} from './budget.ts';
import {loggingTo, type MemberLogs} from './member-logs.ts';
import {type Played, playRecord} from './repeat-record.ts';

export interface ObservedRun {
  readonly played: Played;
  readonly transcript: Transcript;
  readonly moments: Moments;
  /** Both are empty unless isWorthObserving(). */
  readonly steps: StepRecording;
  readonly logs: MemberLogs;
}

/** The steps of a longer run would take too much memory. */
const EVENT_COUNT_MAX = 200_000;

const OBSERVED = new WeakMap<RunRecord, ObservedRun>();
const OF_TRIALS = new WeakMap<RunRecord, Pick<ObservedRun, 'transcript' | 'moments'>>();

/** The model is replayed fastest if it notes only what is wanted. */
export const isWorthObserving = (record: RunRecord): boolean =>
  engineOf(record).program === 'binary' &&
  record.statistics.eventCount <= EVENT_COUNT_MAX &&
  !isCasePlan(record.plan) &&
  !isTestPlan(record.plan);

/** Throws InputError if this version cannot run the record. */
export const observedRun = (record: RunRecord, place: string): ObservedRun =>
  OBSERVED.getOrInsertComputed(record, () => {
    const [transcript, moments, steps] = [new Transcript(), new Moments(), new StepRecording()];
    const logs: MemberLogs = new Map();
    const forPage = isWorthObserving(record) && {steps, log: loggingTo(logs)};
    return {played: playRecord(record, place, {transcript, moments, ...forPage}), transcript, moments, steps, logs};
  });

/**
 * For a search. It pays for the replay even if that was made before, so that its result does not depend on that.
 * `isShown`: a page wants the same replay. Otherwise it has no examination, which can cost twenty times as much as the run.
 */
export function observationOf(record: RunRecord, isShown = false): Pick<ObservedRun, 'transcript' | 'moments'> {
  spend(costOf(record));
  if (isShown) return observedRun(record, 'the record');
  return OF_TRIALS.getOrInsertComputed(record, () => {
    const seen = {transcript: new Transcript(), moments: new Moments()};
    playRecord(record, 'the record', {...seen, lastPhase: 'history'});
    return seen;
  });
}
