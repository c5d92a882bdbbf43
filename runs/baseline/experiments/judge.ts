// runs/baseline/experiments/judge.ts: makes the experiments of some sets, and examines each outcome that is odd. The oracle is that of
// Line-Up (Burckhardt and others, PLDI 2010): what the same actions give in some order. With a baseline, what it gives with any
// hold is allowed too. Guarantee: a finding has repeated alone in new clusters, and the baseline has never shown it.

import {disturbs} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {isCrashText, type Outcome} from '../../../cluster/probes/experiments/outcome.ts';
import {isCrashMessage} from '../../../history/findings/crash-site.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {isExit, signatureOf} from '../../../history/findings/same-failure.ts';
import {AFTER_RESTART} from './actions/looks.ts';
import type {BaselineHolds} from './baseline-holds.ts';
import {
  type Draft,
  hasFaults,
  held,
  inOrder,
  needsOwnCluster,
  type Pair,
  type Place,
  positionsOf,
  withoutFaults,
} from './draft.ts';
import {withoutDocumented} from './exceptions.ts';
import type {Lab, Result, RunOptions} from './lab.ts';
import {type Novelty, noveltiesOf, noveltyOfProblem, PROBLEM, shows, showsAlike} from './novelty.ts';
import {type ExperimentSet, firstSequencesOf, holdsOf, pairHasEvent} from './sets.ts';

/** It must show in so many new clusters, out of so many. With the runs of the baseline, that is chance once in a thousand times. */
const REPEATS = {needed: 4, tried: 6, baseline: 18} as const;
/** A baseline that needs a new cluster for each run gets fewer, and the outcome must then show every time. */
const COSTLY_REPEATS = {needed: 5, tried: 5, baseline: 8} as const;
/** A broken guarantee is a failure even if it depends on who wins an election. So it only has to be new. */
const CHECK_REPEATS = {needed: 3, tried: 8, baseline: 18} as const;
/** The holds that are tried on the baseline for one outcome, the nearest first. */
const HOLDS_MAX = {cheap: 60, costly: 16} as const;
/** Before the many repetitions, it must show once in so many new clusters. Most odd outcomes end there. */
const FIRST_TRIES = {outcome: 2, problem: 3} as const;
/** The holds that are tried on the baseline first, because they mostly explain an outcome. */
const NEAREST_HOLDS = 3;
/** Of the baseline's repetitions, so many have a new cluster. */
const ALONE_COUNT = 2;

/** What the judge needs of a Lab. */
export type Runner = Pick<Lab, 'run' | 'alone'>;

export interface JudgeOptions {
  readonly build: Runner;
  /** Absent: the build is its own oracle. */
  readonly baseline?: Runner | undefined;
  readonly baselineHolds?: BaselineHolds | undefined;
  readonly seed: number;
}

export interface Confirmed {
  readonly draft: Draft;
  readonly pair: Pair | undefined;
  readonly seed: number;
  readonly result: Result;
  readonly novelty: Novelty;
  /** What the other experiments have shown. */
  readonly others: readonly Outcome[];
  /** The lines of the baseline at which it was held. */
  readonly baselineLineCount: number;
}

export interface Suspect {
  readonly set: ExperimentSet;
  readonly draft: Draft;
  readonly result: Result;
  /** All suspects of a set with a hold share it. */
  readonly reference: Reference;
}

/** What the same actions can do otherwise. */
interface Reference {
  readonly results: Result[];
  hasAllOrders: boolean;
  /** The places at which the baseline has been held. */
  readonly held: Set<Place>;
}

export interface SetRun {
  readonly set: ExperimentSet;
  /** Of the build. A hold that has met no goroutine has no stack. */
  readonly sequences: readonly Result[];
  readonly holds: readonly Result[];
}

const referenceOf = (results: readonly Result[]): Reference => ({
  results: [...results],
  hasAllOrders: false,
  held: new Set(),
});
const isProblem = (novelty: Novelty): boolean => Object.keys(novelty).some((name) => name.startsWith(PROBLEM));
const isCostly = (draft: Draft): boolean =>
  needsOwnCluster(draft) || (draft.site.memberCount > 1 && draft.moves.some(disturbs));

const isMemberCrash = (one: Finding): boolean => isExit(one) && isCrashMessage(one.error ?? '');

/**
 * The part of a result that can be new, given these results of the baseline. One exit can have other last words in
 * another build, so it excuses them all. But only a crash excuses a crash. Other experiments can still show a new one.
 */
function judgedPartOf(result: Result, {failsOnlyByCrash = false}: Draft, others: readonly Result[]): Result {
  const exits = others.flatMap(({problems}) => problems.filter(isExit));
  const isIntermediaryCrash = ({rule, error = ''}: Finding): boolean =>
    rule === 'intermediary-exited' && isCrashMessage(error);
  const problems = result.problems.filter((one) => {
    if (isIntermediaryCrash(one)) return !others.some((other) => other.problems.some(isIntermediaryCrash));
    return isMemberCrash(one) ? !exits.some(isMemberCrash) : !failsOnlyByCrash && !(isExit(one) && exits.length > 0);
  });
  if (!failsOnlyByCrash) return {...result, problems};
  const crashes = Object.entries(result.outcome).filter(
    ([name, text]) => isCrashText(text) && !others.some(({outcome}) => isCrashText(outcome[name] ?? '')),
  );
  return {...result, problems, outcome: Object.fromEntries(crashes)};
}

export class Judge {
  /** The signatures of what the checks have found on the baseline. */
  readonly old = new Set<string>();
  private readonly build: Runner;
  private readonly baseline: Runner | undefined;
  private readonly baselineHolds: BaselineHolds | undefined;
  private seed: number;

  constructor({build, baseline, baselineHolds, seed}: JudgeOptions) {
    this.build = build;
    this.baseline = baseline;
    this.baselineHolds = baselineHolds;
    this.seed = seed;
  }

  /** `lines`: those to trace on the build. The likeliest regressions come first: findings of checks, and then single results without a fault. */
  make(
    sets: readonly ExperimentSet[],
    lines: readonly string[],
  ): {readonly runs: SetRun[]; readonly suspects: Suspect[]} {
    const holds = sets.map(holdsOf);
    const isDeferred = (set: ExperimentSet): boolean => this.baseline !== undefined && pairHasEvent(set);
    const ownOf = (set: ExperimentSet): readonly Draft[] => (isDeferred(set) ? [] : set.sequences);
    const own = this.run(
      this.build,
      sets.flatMap((set, at) => [...ownOf(set), ...(holds[at] ?? [])]),
      {lines},
    );
    const other = this.baseline && this.run(this.baseline, sets.flatMap(firstSequencesOf));
    const suspects: Suspect[] = [];
    const runs = sets.map((set, at) => {
      const [early, withHolds] = [own.splice(0, ownOf(set).length), own.splice(0, set.places.length)];
      const before = other?.splice(0, firstSequencesOf(set).length);
      const reference = referenceOf(before ?? []);
      const ofHolds = withHolds.flatMap((result, index) =>
        result.stack === undefined ? [] : [{set, result, draft: holds[at]?.[index] as Draft, reference}],
      );
      const isDue = (): boolean => isDeferred(set) && ofHolds.some((one) => this.noveltiesIn(one).length > 0);
      if (this.baseline !== undefined && before !== undefined && isDue()) {
        const rest = this.run(this.baseline, set.sequences.slice(before.length));
        for (const results of [before, reference.results]) results.push(...rest);
      }
      // If the build differs without a hold too, that is the simpler finding, and it can be intended.
      const sequences = isDue() ? this.run(this.build, set.sequences) : early;
      reference.results.unshift(...this.withoutNewProblems(sequences));
      for (const [index, result] of sequences.entries()) {
        const compared = before?.[index] ?? {...result, problems: []};
        suspects.push({set, result, draft: set.sequences[index] as Draft, reference: referenceOf([compared])});
      }
      suspects.push(...ofHolds);
      return {set, sequences: pairHasEvent(set) ? [] : sequences, holds: withHolds};
    });
    const odd = suspects.flatMap((suspect) =>
      this.noveltiesIn(suspect)
        .slice(0, 1)
        .map((first) => ({suspect, first})),
    );
    odd.sort(
      (a, b) =>
        Number(isProblem(b.first)) - Number(isProblem(a.first)) ||
        Object.keys(a.first).length - Object.keys(b.first).length ||
        Number(hasFaults(a.suspect.draft)) - Number(hasFaults(b.suspect.draft)),
    );
    return {runs, suspects: odd.map(({suspect}) => suspect)};
  }

  /** Empty: what has been made since explains it. */
  noveltiesIn({draft, result, reference}: Pick<Suspect, 'draft' | 'result' | 'reference'>): Novelty[] {
    const own = this.outcomeOf(judgedPartOf(result, draft, this.baseline === undefined ? [] : reference.results));
    const others = reference.results.filter(({obstacle}) => obstacle === undefined).map((one) => this.outcomeOf(one));
    const judged = this.baseline === undefined ? withoutDocumented(own, draft) : own;
    return noveltiesOf(judged, others.length === 0 && this.baseline === undefined ? [{}] : others);
  }

  /** The cheapest ways to explain it come first. Undefined: it is no finding. */
  examine(suspect: Suspect): Confirmed | undefined {
    const {set, draft, reference} = suspect;
    const pair = draft.hold && set.pair;
    const isOdd = (): boolean => this.noveltiesIn(suspect).length > 0;
    const oracle = this.baseline ?? this.build;
    const learn = (drafts: readonly Draft[], novelties = this.noveltiesIn(suspect)): void => {
      const isEnough = (outcome: Outcome): boolean => novelties.every((novelty) => shows(outcome, novelty));
      const results = this.run(oracle, drafts, {isEnough});
      reference.results.push(...(oracle === this.build ? this.withoutNewProblems(results) : results));
    };
    if (pair !== undefined && !reference.hasAllOrders && isOdd()) {
      reference.hasAllOrders = true;
      reference.results.push(
        ...this.run(oracle, [
          ...positionsOf(pair).map((at) => inOrder(pair, at, true)),
          ...(draft.moves.some(disturbs) ? [inOrder(pair, undefined)] : []),
        ]),
      );
    }
    if (!isOdd()) return undefined;
    const places = (pair && this.baselineHolds?.(pair, draft, suspect.result.stack ?? [])) ?? [];
    const alike = pair === undefined ? [draft] : places.slice(0, NEAREST_HOLDS).map((place) => held(pair, place));
    if (this.baseline !== undefined) learn(alike);
    if (!isOdd()) return undefined;
    const odd = this.noveltiesIn(suspect);
    const first = this.repeated(suspect, odd, {
      needed: 1,
      tried: FIRST_TRIES[odd.some(isProblem) ? 'problem' : 'outcome'],
    });
    if (first === undefined) return undefined;
    const isOfProblems = first.novelties.some(isProblem);
    const repeats = isOfProblems ? CHECK_REPEATS : isCostly(draft) ? COSTLY_REPEATS : REPEATS;
    const plain = this.examineWithoutFaults(suspect, first.novelties);
    if (plain !== undefined) return plain;
    if (pair !== undefined && this.baseline !== undefined) {
      const untried = places
        .filter((place) => !reference.held.has(place))
        .slice(0, HOLDS_MAX[isCostly(draft) ? 'costly' : 'cheap']);
      for (const place of untried) reference.held.add(place);
      learn(untried.map((place) => held(pair, place)));
    }
    const isOfCheck = this.baseline === undefined && isOfProblems;
    const stillNew = (novelties: readonly Novelty[]): Novelty[] => {
      const open = this.noveltiesIn({...suspect, result: first.result});
      return novelties.filter((novelty) => open.some((one) => shows(one, novelty)));
    };
    const controls = alike.length > 0 || pair === undefined ? alike : set.sequences;
    const times = (count: number, change: Partial<Draft>): Draft[] =>
      Array.from({length: count}, (_, at) => ({...(controls[at % controls.length] as Draft), ...change}));
    // Those of the run that becomes the record.
    const shown = this.outcomeOf(first.result);
    let novelties = (isOfProblems ? first.novelties.filter(isProblem) : first.novelties).map((one) =>
      Object.fromEntries(Object.keys(one).map((name) => [name, shown[name] ?? ''])),
    );
    // A finding of a check needs no other outcome.
    for (const control of isOfCheck
      ? []
      : [times(ALONE_COUNT, {isAlone: true}), times(repeats.baseline - ALONE_COUNT, {})]) {
      novelties = stillNew(novelties);
      if (novelties.length > 0) learn(control, novelties);
    }
    const last = this.repeated(
      suspect,
      stillNew(novelties),
      isOfCheck ? {needed: 0, tried: 0} : {needed: repeats.needed - 1, tried: repeats.tried - 1},
    );
    const [novelty] = last?.novelties ?? [];
    if (novelty === undefined) return undefined;
    const others = reference.results.map((one) => this.outcomeOf(one));
    const baselineLineCount = new Set([...reference.held].map(({line}) => line)).size;
    return {draft, pair, seed: first.seed, result: first.result, novelty, others, baselineLineCount};
  }

  /** If the same result differs without the faults too, it is changed behaviour, which can be intended. */
  private examineWithoutFaults(
    {set, draft: given}: Suspect,
    [novelty = {}]: readonly Novelty[],
  ): Confirmed | undefined {
    const names = Object.keys(novelty).map((name) => name.replace(AFTER_RESTART, ''));
    const {baseline} = this;
    if (baseline === undefined || given.hold !== undefined || !hasFaults(given)) return undefined;
    if (isProblem(novelty)) return undefined;
    const draft = withoutFaults(given);
    const result = this.build.alone(draft, {seed: ++this.seed});
    const suspect = {set, draft, result, reference: referenceOf(this.run(baseline, [draft]))};
    const differs = this.noveltiesIn(suspect).some((one) => names.some((name) => name in one));
    return differs ? this.examine(suspect) : undefined;
  }

  /** With the findings that the baseline has not had. */
  outcomeOf({outcome, problems}: Result): Outcome {
    return Object.assign(
      {...outcome},
      ...problems.filter((one) => !this.old.has(signatureOf(one))).map(noveltyOfProblem),
    );
  }

  /** A result of the build that fails a check excuses nothing. */
  private withoutNewProblems(results: readonly Result[]): Result[] {
    return results.filter((result) => !isProblem(this.outcomeOf(result)));
  }

  /** The novelties that show often enough in new clusters, with the last run that has shown one. */
  private repeated(
    suspect: Suspect,
    novelties: readonly Novelty[],
    {needed, tried}: {readonly needed: number; readonly tried: number},
  ): {readonly novelties: Novelty[]; readonly seed: number; readonly result: Result} | undefined {
    const {draft, reference} = suspect;
    let open = novelties.map((novelty) => ({novelty, count: 0}));
    let last = {seed: this.seed, result: suspect.result};
    const others = reference.results.filter(({obstacle}) => obstacle === undefined).map((one) => this.outcomeOf(one));
    for (let left = tried; open.length > 0; left--) {
      const enough = open.filter(({count}) => count >= needed).map(({novelty}) => novelty);
      if (enough.length > 0) return {...last, novelties: enough};
      const seed = ++this.seed;
      last = {seed, result: this.build.alone(draft, {seed})};
      const outcome = this.outcomeOf(last.result);
      for (const one of open) one.count += Number(showsAlike(outcome, one.novelty, others));
      open = open.filter(({count}) => count + left - 1 >= needed);
    }
    return undefined;
  }

  /** Without those that `isEnough` has saved. */
  private run(lab: Runner, drafts: readonly Draft[], options: Pick<RunOptions, 'lines' | 'isEnough'> = {}): Result[] {
    const results = lab.run(drafts, {...options, seed: ++this.seed}).filter((result) => result !== undefined);
    if (lab === this.baseline)
      for (const {problems} of results) for (const one of problems) this.old.add(signatureOf(one));
    return results;
  }
}
