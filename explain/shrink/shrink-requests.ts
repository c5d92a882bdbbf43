// explain/shrink/shrink-requests.ts: the part of shrinking a plan that is about the requests which it lists.
// Removals go from the end to the beginning: the same seed gives the same run up to the first move that is removed.

import {isDeepStrictEqual} from 'node:util';
import {partsByHalves, withoutPart} from '../../base/halves.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isOfStep} from '../cause/failure.ts';
import type {BestPlan} from './best-plan.ts';
import {guessesFor} from './likely-requests.ts';
import {tieEarly, untilFailure} from './make-reliable.ts';
import {withNearestFaults} from './nearest-faults.ts';
import {allOf, type Change} from './plan-changes.ts';
import {plansInSequence} from './plan-in-sequence.ts';
import {withMemberCount} from './plan-moves.ts';
import {
  callsOf,
  joinedWithEarlier,
  onlyCalls,
  simplerCalls,
  simplerGroups,
  withEachCall,
  withoutCalls,
  withoutOptions,
  withSilentClients,
} from './request-changes.ts';
import {unlikelySubjects, withoutFlags, withPlainPuts} from './subjects.ts';
import {fromTime, quietTimes} from './without-beginning.ts';
import {withoutIdleFaults} from './without-chance.ts';
import {withoutStepsAfter} from './without-steps.ts';

/** With more calls, single fields are not worth their trials. */
const FEW_CALLS = 25;

const withoutFaults: Change = (plan) => ({...plan, faults: []});
const withoutSteps: Change = (plan) => ({...plan, steps: []});
const alone: Change = (plan) => withMemberCount(plan, 1);

export class RequestShrinker {
  private readonly search: BestPlan;

  constructor(search: BestPlan) {
    this.search = search;
  }

  private get plan(): Plan {
    return this.search.best.plan;
  }

  /** Most failures need no fault and no peer, and one member costs a fraction of three. Each trial is made together with `safe`. */
  removeCluster(safe: Change, endUs: () => number): void {
    const {search} = this;
    const attempt = (...changes: readonly Change[]): boolean => search.attempt(allOf([safe, ...changes]));
    const calm = [withoutFaults, withoutSteps];
    const noReads = onlyCalls(guessesFor(search.best.record).isNoRead);
    if (!attempt(...calm, alone, ...unlikelySubjects(search.best.record), withoutOptions))
      attempt(...calm, alone, noReads);
    const cutEnd = (...more: readonly Change[]): boolean =>
      attempt(withoutIdleFaults(search.best.record, endUs()), ...more);
    // A run of binaries is observed as it is, because its page needs that replay anyway.
    if (!search.isBinary && !cutEnd()) attempt();
    const {record} = search.best;
    const {transcript, moments} = search.observe() ?? {};
    const hasFailedStep = record.findings.slice(0, 1).some(isOfStep);
    const stepsAlone = [withoutStepsAfter(moments, endUs()), onlyCalls(() => false), withSilentClients];
    if (search.isBinary && hasFailedStep && (attempt(...stepsAlone, withoutFaults) || attempt(...stepsAlone))) return;
    const sequences = transcript === undefined ? [] : plansInSequence(record, transcript, endUs());
    const guessed = sequences.slice(0, 1).map((sequence) => allOf([sequence, noReads]));
    if ([...guessed, ...sequences].some((change) => attempt(change))) return;
    if (search.isBinary && withNearestFaults(search.best, endUs()).some((change) => attempt(change))) return;
    if (search.isBinary && !cutEnd(withoutStepsAfter(moments, endUs())) && !cutEnd()) attempt();
    if (moments !== undefined) tieEarly(search, {record, moments, untilUs: endUs()});
    if (!search.attemptLargeCut(allOf([withoutSteps, alone]))) attempt(...calm);
  }

  /**
   * A wrong state can show long after the fault that has caused it. The run is the same up to a cut, so even a narrow
   * failure survives this search for the last fault that it needs.
   */
  removeEnd(): void {
    const {search} = this;
    const times = [...new Set(this.plan.faults.map(({atUs}) => atUs))].toSorted((a, b) => a - b);
    const endsBefore = (at: number): boolean => search.attempt((plan) => untilFailure(plan, (times[at] ?? 0) - 1));
    if (this.plan.steps.length > 0 || times.length < 2 || !endsBefore(times.length - 1)) return;
    for (let [needed, enough] = [1, times.length - 1]; needed < enough;) {
      const half = Math.floor((needed + enough) / 2);
      if (endsBefore(half)) enough = half;
      else needed = half + 1;
    }
  }

  removeBeginning(): void {
    const times = this.plan.steps.length > 0 ? [] : quietTimes(this.search.best);
    const lastFaultUs = Math.max(...this.plan.faults.map(({atUs}) => atUs));
    const before = times.filter((us) => us <= lastFaultUs || this.plan.faults.length === 0);
    [1, 3, 7, 15, 31]
      .flatMap((at) => before[at] ?? [])
      .some((us) => this.search.attemptLargeCut(fromTime(this.search.best, us)));
  }

  /** All that the finding is not about at once, or else by halves. */
  removeSubjects(): void {
    const {search} = this;
    const remove = (all: readonly Change[]): void => {
      const changes = all.filter((change) => !isDeepStrictEqual(change(this.plan), this.plan));
      if (changes.length === 0 || search.attempt(allOf(changes)) || changes.length === 1) return;
      const half = Math.ceil(changes.length / 2);
      remove(changes.slice(0, half));
      remove(changes.slice(half));
    };
    remove(unlikelySubjects(search.best.record));
    if (!search.attempt(withPlainPuts)) search.attempt(onlyCalls(guessesFor(search.best.record).isOfKey));
    search.attempt(withoutFlags);
  }

  /** Whole groups, and then their calls. */
  remove(): void {
    const {search} = this;
    const options = {isOver: () => search.isEarly, isOnePass: true};
    for (const part of partsByHalves(() => this.plan.requests?.length ?? 0, options))
      search.attempt((plan) => ({...plan, requests: withoutPart(plan.requests ?? [], part)}));
    for (const part of partsByHalves(() => callsOf(this.plan).length, options)) search.attempt(withoutCalls(part));
  }

  /** What the remaining groups wait for, and the options and fields of their calls. */
  simplify(): void {
    if (callsOf(this.plan).length > FEW_CALLS) return;
    const groupCount = this.plan.requests?.length ?? 0;
    for (let index = groupCount - 1; index >= 0; index--) this.repeat(() => this.changesOfGroup(index));
    for (let index = groupCount - 1; index > 0; index--) this.search.attempt(joinedWithEarlier(index));
    for (let place = callsOf(this.plan).length - 1; place >= 0; place--) this.repeat(() => this.changesOfCall(place));
  }

  private changesOfGroup(index: number): Change[] {
    const {requests = []} = this.plan;
    const group = requests[index];
    const simpler = group === undefined ? [] : simplerGroups(group, this.search.best.record.members);
    return simpler.map((one) => (plan) => ({...plan, requests: requests.with(index, one)}));
  }

  private changesOfCall(place: number): Change[] {
    const call = callsOf(this.plan)[place];
    const simpler = call === undefined ? [] : simplerCalls(call);
    return simpler.map((one) => withEachCall((other, at) => (at === place ? one : other)));
  }

  /** After a change that works, the list is made again. It continues at the same place, because the earlier ones have failed. */
  private repeat(changes: () => readonly Change[]): void {
    for (let at = 0; !this.search.isEarly;) {
      const change = changes()[at];
      if (change === undefined) return;
      if (!this.search.attempt(change)) at++;
    }
  }
}
