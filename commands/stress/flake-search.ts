// commands/stress/flake-search.ts: the search for the failures of one test: a run without delays, a run that finds its places,
// and then one run for each seed. Several threads can work on it at once.

import {assert, must} from '../../base/assert.ts';
import {NoAnswer} from '../../base/host/pool.ts';
import {type GoResult, kindInAnyBuild, kindOf, type TestFailure} from '../../scenarios/go-test/read-output.ts';
import {NOTHING_SLOW, type Slowness} from '../../scenarios/go-test/stress-plan.ts';
import {DelayDraws, type Draws, RecordedDraws} from './draw-delays.ts';
import {type Failing, shrinkDelays} from './shrink-delays.ts';
import type {Trial, TrialTask} from './trial.ts';

const CALM_SEED = 0;
/** More runs without delays tell a test that is broken from one that needs luck. */
const CALM_RETRIES = 4;
/** A hang costs CPU time for as long as it lasts, so delays get less time than `go test` would wait. */
const TIMEOUT = {factor: 3, addedUs: 45_000_000} as const;
/** More different failures of one test are only counted. */
const FAILURES_MAX = 8;

export interface Flake extends Failing {
  /** False: the time ended before it was shrunk. */
  readonly isShrunk: boolean;
  /** Of a failure without delays: so many of so many seeds have it. */
  readonly calm?: {readonly failedCount: number; readonly runCount: number};
}

/** A failure that is to be tried on another build. */
export interface RecordedFailure {
  readonly slowness: Slowness;
  readonly seed: number;
  readonly failure: TestFailure | undefined;
}

export interface SearchContext {
  readonly seeds: {readonly first: number; readonly last: number};
  /** A test with a failure gets only so many more seeds. */
  readonly seedsAfterFailure: number;
  readonly timeoutUs: number;
  readonly recorded: RecordedFailure | undefined;
  run(
    search: TestSearch,
    slowness: Slowness,
    seed: number,
    timeoutUs: number,
    learns?: TrialTask['learns'],
  ): Promise<Trial>;
  isShrinkingOver(): boolean;
  found(search: TestSearch, flake: Flake): void;
}

export class TestSearch {
  readonly test: string;
  /** The value of `-run` for this test alone. */
  readonly pattern: string;
  /** A subtest has failed if it has in any run. */
  readonly subtests = new Map<string, GoResult>();
  /** The runs of a test that fails without delays. */
  calmCount = 0;
  /** Undefined: its run without delays has not ended. */
  calm: Trial['result'] | undefined;
  /** Runs with delays that have ended, and those of them in which every delay has acted. */
  runCount = 0;
  completeCount = 0;
  /** By kind. */
  readonly failedCounts = new Map<string, number>();
  /** The time of threads that it has had. */
  usedMs = 0;
  private readonly context: SearchContext;
  private state: 'new' | 'busy' | 'has passed' | 'draws' | 'ended' = 'new';
  private ran: readonly number[] = [];
  private endUs = 0;
  private unsupported: readonly string[] = [];
  private draws: Draws | undefined;
  private nextSeed: number;
  private lastSeed: number;

  constructor(test: string, pattern: string, context: SearchContext) {
    this.pattern = pattern;
    this.test = test;
    this.context = context;
    this.nextSeed = context.seeds.first;
    this.lastSeed = context.seeds.last;
  }

  get isNew(): boolean {
    return this.state === 'new';
  }

  get hasWork(): boolean {
    return this.isNew || this.state === 'has passed' || (this.state === 'draws' && this.nextSeed <= this.lastSeed);
  }

  async work(): Promise<void> {
    assert(this.hasWork, 'only a search with work gets a thread');
    const {state} = this;
    if (state === 'draws') return this.trySeed(this.nextSeed++);
    this.state = 'busy';
    this.state = state === 'new' ? await this.runCalm() : await this.findPlaces();
  }

  private run(slowness: Slowness, seed: number, learns?: TrialTask['learns']): Promise<Trial> {
    const {context, endUs} = this;
    const timeoutUs = endUs === 0 ? context.timeoutUs : endUs * TIMEOUT.factor + TIMEOUT.addedUs;
    return context.run(this, slowness, seed, Math.min(timeoutUs, context.timeoutUs), learns);
  }

  private async runCalm(): Promise<'has passed' | 'ended'> {
    const trial = await this.run(NOTHING_SLOW, CALM_SEED, 'functions');
    const {result, record, ran} = trial;
    const [lacked] = record.program?.unsupported ?? [];
    if (result.kind === 'failed' && lacked !== undefined) {
      this.calm = {kind: 'not-tested', why: `it fails, and etcdsim does not emulate ${lacked}`};
      return 'ended';
    }
    this.calm = result;
    for (const [name, own] of trial.subtests) this.subtests.set(name, own);
    if (result.kind === 'failed') await this.report({slowness: NOTHING_SLOW, seed: CALM_SEED, trial, ...result});
    if (result.kind !== 'passed') return 'ended';
    this.ran = ran;
    this.endUs = record.statistics.simulatedUs;
    this.unsupported = record.program?.unsupported ?? [];
    return 'has passed';
  }

  private async findPlaces(): Promise<'draws'> {
    const {recorded, seeds} = this.context;
    const {places, record} = await this.run(NOTHING_SLOW, CALM_SEED, {placesIn: this.ran, endUs: this.endUs});
    this.draws =
      recorded === undefined
        ? new DelayDraws(places, record.statistics.eventCount)
        : new RecordedDraws(recorded.slowness, seeds.first, places);
    return 'draws';
  }

  private async trySeed(seed: number): Promise<void> {
    const {context, draws, unsupported} = this;
    const slowness = must(draws, 'the places are known').slownessOf(seed);
    const trial = await this.run(slowness, seed);
    const {result, record, made} = trial;
    // What follows from a call that is not emulated says nothing about the test.
    const isEmulated = (record.program?.unsupported ?? []).every((what) => unsupported.includes(what));
    if (result.kind === 'not-tested' || result.kind === 'skipped' || (result.kind === 'failed' && !isEmulated)) return;
    this.runCount++;
    if (result.kind === 'passed') {
      if (made.length === slowness.delays.length) this.completeCount++;
      return;
    }
    const {failure} = result;
    // At another place, the delay is another question, unless it gives the recorded answer.
    const recorded = context.recorded?.failure;
    const isMoved = draws instanceof RecordedDraws && draws.isMoved(seed);
    if (isMoved && (recorded === undefined || kindInAnyBuild(recorded) !== kindInAnyBuild(failure))) return;
    await this.report({slowness, seed, trial, failure});
  }

  private async report(failing: Failing): Promise<void> {
    const {context, failedCounts} = this;
    const kind = kindOf(failing.failure);
    this.markFailedSubtests(failing.trial);
    const isKnown = failedCounts.has(kind);
    failedCounts.set(kind, (failedCounts.get(kind) ?? 0) + 1);
    if (isKnown || failedCounts.size > FAILURES_MAX) return;
    this.lastSeed = Math.min(this.lastSeed, this.nextSeed + context.seedsAfterFailure);
    const shrinking = {
      run: (slowness: Slowness, seed: number) => this.run(slowness, seed).catch(unlessEnding),
      isOver: context.isShrinkingOver,
    };
    const isSmall = context.recorded !== undefined || isCalm(failing.slowness);
    const small = isSmall ? failing : await shrinkDelays(failing, shrinking);
    const isShrunk = isSmall || !context.isShrinkingOver();
    this.draws?.explained(isShrunk ? small.slowness.delays : []);
    const calm = isCalm(small.slowness) ? {calm: await this.countCalm(small)} : {};
    if (this.calm?.kind === 'failed') this.calmCount = calm.calm?.runCount ?? 1;
    this.markFailedSubtests(small.trial);
    context.found(this, {...small, isShrunk, ...calm});
  }

  private markFailedSubtests({subtests}: Trial): void {
    for (const [name, result] of subtests) if (result === 'FAIL') this.subtests.set(name, result);
  }

  private async countCalm({seed}: Failing): Promise<NonNullable<Flake['calm']>> {
    const counts = {failedCount: 1, runCount: 1};
    for (; counts.runCount <= CALM_RETRIES && !this.context.isShrinkingOver(); counts.runCount++) {
      const trial = await this.run(NOTHING_SLOW, seed + counts.runCount).catch(unlessEnding);
      if (trial === undefined) break;
      if (trial.result.kind === 'failed') counts.failedCount++;
    }
    return counts;
  }
}

/** Ctrl-C and the end of the time abandon the runs that are under way. What was found until then is still reported. */
export function unlessEnding(error: unknown): undefined {
  if (error instanceof NoAnswer && error.why !== 'crashed') return undefined;
  throw error;
}

const isCalm = ({delays, syncUs, socketUs}: Slowness): boolean => delays.length === 0 && syncUs + socketUs === 0;
