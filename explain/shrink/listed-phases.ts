// explain/shrink/listed-phases.ts: the order in which a plan with listed requests is made smaller and more reliable, with
// which seeds each phase runs, and which share of the limits it gets.

import type {Plan} from '../../scenarios/plan/plan.ts';
import type {BestPlan} from './best-plan.ts';
import {makeReliable} from './make-reliable.ts';
import {shrinkOnTrust} from './on-trust.ts';
import {fitRepetitions, repeatEnd} from './repeat-end.ts';
import {callsOf} from './request-changes.ts';

/** Each attempts changes of the best plan. */
export interface Removals {
  readonly cutLargeParts: () => void;
  readonly removeSubjects: () => void;
  readonly removeFaults: () => void;
  readonly removeRequests: () => void;
  /** Every kind of change, in rounds, until none works. */
  readonly removeAll: () => void;
  /** When the failure has shown. */
  readonly endUs: () => number;
}

interface Turn {
  readonly reliable: number;
  readonly removal: number;
}

/** The shares of the limits at which the phases of a listed plan end. */
const LARGE_PARTS_SHARE = 0.4;
const TURNS: readonly Turn[] = [
  {reliable: 0.45, removal: 0.7},
  {reliable: 0.8, removal: 0.92},
];
/** The first leaves enough for the other phases, if its changes are undone. */
const SHARES_ON_TRUST = [0.6, 0.9];
const REPEATING_SHARE = 0.6;
const REPEATED_CUTS_SHARE = 0.7;
const TURNS_OF_REPEATED: readonly Turn[] = [
  {reliable: 0.75, removal: 0.87},
  {reliable: 0.9, removal: 0.95},
];
/** With more than these, a plan is large. */
const FEW_FAULTS = 3;
const MANY_CALLS = 60;

export class ListedPhases {
  private readonly search: BestPlan;
  private readonly removals: Removals;

  constructor(search: BestPlan, removals: Removals) {
    this.search = search;
    this.removals = removals;
  }

  private get plan(): Plan {
    return this.search.best.plan;
  }

  run(): void {
    const {search, removals} = this;
    if (!this.repeats) search.within(LARGE_PARTS_SHARE, () => search.withOneSeed(removals.cutLargeParts));
    if (search.isBinary && !this.repeats && search.failsTwice && this.finishOnTrust()) return;
    // A plan that is still large has lost its failure with each cut, and would lose it with most other removals too.
    if (!this.repeats && this.isLarge && search.seemsNarrow)
      search.within(REPEATING_SHARE, () => repeatEnd(search, this.removals.endUs(), 0));
    if (this.repeats) this.finishWithRepetitions();
    else this.finishWithoutRepetitions();
  }

  private get repeats(): boolean {
    return this.plan.repeat !== undefined;
  }

  private get isLarge(): boolean {
    return this.plan.faults.length > FEW_FAULTS || callsOf(this.plan).length > MANY_CALLS;
  }

  /** False: a result has failed with too few seeds, so each change must be confirmed. */
  private finishOnTrust(): boolean {
    const {search, removals} = this;
    const remove = (): void => {
      removals.removeSubjects();
      removals.removeAll();
    };
    for (const share of SHARES_ON_TRUST) {
      const end = shrinkOnTrust(search, share, remove);
      if (end !== 'unfinished') return end === 'finished';
    }
    search.isEarly = true;
    return true;
  }

  private finishWithoutRepetitions(): void {
    const {search, removals} = this;
    search.within(LARGE_PARTS_SHARE, () => search.withOneSeed(removals.removeSubjects));
    if (search.isBinary) {
      search.within(LARGE_PARTS_SHARE, () => search.withOneSeed(removals.removeFaults));
      this.takeTurns();
      return;
    }
    if (this.plan.faults.length > 0) makeReliable(search, this.removals.endUs());
    const isFinished = search.within(REPEATING_SHARE, removals.removeAll);
    this.repeatIfRare();
    if (this.repeats) this.takeTurns(TURNS_OF_REPEATED);
    else if (!isFinished) removals.removeAll();
  }

  /** With repetitions, the failure survives most removals. One seed is enough to get to a cheap plan. */
  private finishWithRepetitions(): void {
    const {search, removals} = this;
    const cut = (): void => {
      removals.removeSubjects();
      removals.removeFaults();
      removals.removeRequests();
    };
    search.within(REPEATED_CUTS_SHARE, () => search.withOneSeed(cut));
    this.takeTurns(TURNS_OF_REPEATED);
  }

  /** A reliable failure shrinks in fewer runs, and a small one is easier to make reliable. So the two take turns. */
  private takeTurns(turns: readonly Turn[] = TURNS): void {
    const {search, removals} = this;
    const {removeAll} = removals;
    let finished: Plan | undefined;
    for (const shares of turns) {
      search.within(shares.reliable, () => this.makeReliable());
      if (this.plan === finished) return;
      const work = (): void => (search.isFrequent ? search.withNewSeeds(removeAll) : search.withOneSeed(removeAll));
      finished = search.within(shares.removal, work) ? this.plan : undefined;
    }
    this.makeReliable();
    search.isEarly = finished === undefined;
  }

  private makeReliable(): void {
    if (this.repeats) fitRepetitions(this.search);
    makeReliable(this.search, this.removals.endUs());
    this.repeatIfRare();
  }

  private repeatIfRare(): void {
    const {search} = this;
    if (this.repeats || this.isLarge || search.isCostly || search.isFrequent) return;
    repeatEnd(search, this.removals.endUs(), search.sample.rate);
  }
}
