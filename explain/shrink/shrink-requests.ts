// explain/shrink/shrink-requests.ts: the part of shrinking a plan that is about the requests which it lists.
// Removals go from the end to the beginning: the same seed gives the same run up to the first move that is removed.

import {partsByHalves, withoutPart} from '../../base/halves.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {BestPlan} from './best-plan.ts';
import {guessesFor} from './likely-requests.ts';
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

  /** Few trials that can remove much, each together with `safe`. One member costs a fraction of three, so it comes first. */
  guess(safe: Change, endUs: () => number): void {
    const {search} = this;
    const attempt = (...changes: readonly Change[]): boolean => search.attempt(allOf([safe, ...changes]));
    const calm = [withoutFaults, withoutSteps];
    const {isNoRead, all} = guessesFor(search.best.record);
    const guesses = [withSilentClients, ...all.map(onlyCalls), withoutOptions];
    if (!attempt(...calm, alone, ...guesses)) attempt(...calm, alone, onlyCalls(isNoRead));
    const transcript = search.transcript();
    const sequences = transcript === undefined ? [] : plansInSequence(search.best.record, transcript, endUs());
    const guessed = sequences.slice(0, 1).map((sequence) => allOf([sequence, onlyCalls(isNoRead)]));
    if (![...guessed, ...sequences].some((change) => search.attempt(allOf([safe, change]))))
      [[withoutSteps, alone], calm].some((changes) => attempt(...changes));
    if (!attempt(...guesses)) for (const guess of guesses) attempt(guess);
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
    for (let at = 0; !this.search.isEarly; ) {
      const change = changes()[at];
      if (change === undefined) return;
      if (!this.search.attempt(change)) at++;
    }
  }
}
