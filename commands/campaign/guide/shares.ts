// commands/campaign/guide/shares.ts: which scenario runs next on a binary. Each gets a share of the work, counted in
// events, so a cheap one runs early and often. The share grows with what its runs have reached and found, and with the
// changed functions that it reaches. This is weighted fair queueing; no list of scenarios is involved.
import {must} from '../../../base/assert.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import type {Plan} from '../../../scenarios/plan.ts';

/** What a member does in one second with clients. */
const EVENTS_PER_MEMBER_SECOND = 1_000;
const STEP_SECONDS = 0.5;
const AUDIT_SECONDS = 30;
/** So even the longest scenario has its first run after a few runs of each other one. */
const GUESS_MAX = 150_000;
/** A run that has ended at once has still cost a start. */
const WORK_MIN = 5_000;
/** A failure is worth as much as this number of doublings of new functions. */
const FAILURE_GAIN = 3;
/** A scenario that alone reaches a changed function gets this many shares. One that reaches none gets the fraction. */
const AIMED_SHARES = 8;
const MISSED_SHARES = 0.2;

/** Before any run of a scenario, its plan shows roughly what it costs. */
export function guessedWork({cluster, safetyUs, steps}: Plan): number {
  const stepSeconds = steps.reduce((sum, {kind}) => sum + (kind === 'audit' ? AUDIT_SECONDS : STEP_SECONDS), 0);
  return Math.min(GUESS_MAX, cluster.memberCount * (safetyUs / SECOND_US + stepSeconds) * EVENTS_PER_MEMBER_SECOND);
}

export interface RunYield {
  /** Events. */
  readonly work: number;
  readonly newFunctionCount: number;
  /** It failed in a way in which no earlier run has. */
  readonly hasNewFailure: boolean;
  /** The changed functions that it reached. */
  readonly changed: readonly string[];
}

interface Account {
  readonly guess: number;
  readonly changed: Set<string>;
  startedCount: number;
  endedCount: number;
  work: number;
  /** Recent runs count more. */
  gain: number;
}

export class Shares {
  private readonly accounts = new Map<string, Account>();
  /** For each changed function, the number of scenarios that reach it. */
  private readonly reachCounts = new Map<string, number>();
  private hasYield = false;

  /** `changed`: those that it has reached in an earlier campaign. */
  add(name: string, guess: number, changed: readonly string[] = []): void {
    this.accounts.set(name, {guess, changed: new Set(), startedCount: 0, endedCount: 0, work: 0, gain: 0});
    this.noteChanged(name, changed);
  }

  /** It has no more runs. */
  remove(name: string): void {
    this.accounts.delete(name);
  }

  /** The scenario that would have used the least of its share after one more run. Undefined: none is left. */
  next(): string | undefined {
    let best: {readonly name: string; readonly account: Account; readonly used: number} | undefined;
    for (const [name, account] of this.accounts) {
      const perRun = account.endedCount === 0 ? account.guess : account.work / account.endedCount;
      const used = ((account.startedCount + 1) * perRun) / this.sharesOf(account);
      if (best === undefined || used < best.used) best = {name, account, used};
    }
    if (best !== undefined) best.account.startedCount++;
    return best?.name;
  }

  learn(name: string, {work, newFunctionCount, hasNewFailure, changed}: RunYield): void {
    const account = this.accounts.get(name);
    if (account === undefined) return;
    // To the first run, everything is new.
    const reached = this.hasYield ? Math.log2(1 + newFunctionCount) : 0;
    this.hasYield = true;
    account.endedCount++;
    account.work += Math.max(WORK_MIN, work);
    account.gain = (account.gain + reached + (hasNewFailure ? FAILURE_GAIN : 0)) / 2;
    this.noteChanged(name, changed);
  }

  private noteChanged(name: string, changed: readonly string[]): void {
    const account = must(this.accounts.get(name), 'it was added');
    for (const one of changed.filter((other) => !account.changed.has(other))) {
      account.changed.add(one);
      this.reachCounts.set(one, (this.reachCounts.get(one) ?? 0) + 1);
    }
  }

  private sharesOf({changed, endedCount, gain}: Account): number {
    const rarity = Math.max(0, ...[...changed].map((name) => 1 / (this.reachCounts.get(name) ?? 1)));
    const isMiss = rarity === 0 && endedCount > 0 && this.reachCounts.size > 0;
    return (1 + gain / 2) * (isMiss ? MISSED_SHARES : Math.max(1, AIMED_SHARES * rarity));
  }
}
