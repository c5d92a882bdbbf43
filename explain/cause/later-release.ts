// explain/cause/later-release.ts: the last question before a cause is called unknown: does a later release still fail?
// The newest patch of the minor is tried first, then the later minors. If one passes, the search looks for the first
// release without the failure, and for the change of the ledger that is enough alone.
// Another release changes all random choices of a run, so the seeds that failed mean nothing there. A release passes
// only with as many seeds as give twelve failures on the release that failed.

import {ACT_RULES} from '../../scenarios/known-bugs/acts.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {minorOf, versionOf} from '../../server-core/release/release.ts';
import {SIMULATED} from '../../server-core/release/released.ts';
import type {Budget} from '../repeat/budget.ts';
import {BudgetSpent} from '../repeat/budget.ts';
import type {Diagnosis} from './failure.ts';
import {changeNamed, changesBetween} from './ledger-changes.ts';
import type {Move} from './other-release.ts';
import type {Sample} from './proof.ts';
import {FAILING_WANTED} from './proof.ts';
import type {Acted, Difference, Ending, Repeatable} from './repeatable.ts';

type ReleaseAnswer = Omit<Diagnosis, 'plant'>;

/** With fewer failing seeds, even hundreds of runs that pass say nothing. */
const FAILING_MIN = 3;
const RUNS_MAX = 320;

/** The later release that seems to fix the failure, or what is known about a failure that none fixes. */
export async function searchLaterReleases(run: Repeatable, sample: Sample, budget: Budget): Promise<ReleaseAnswer> {
  const search = new Search(run, sample, budget);
  try {
    return await search.answer();
  } catch (error) {
    if (!(error instanceof BudgetSpent)) throw error;
    return search.best;
  }
}

const UNKNOWN = {cure: undefined, certainty: 'unknown'} as const;

class Search {
  /** The answer if the budget is spent now. */
  best: ReleaseAnswer = {...UNKNOWN, isUndecided: true};
  private readonly run: Repeatable;
  private readonly sample: Sample;
  private readonly budget: Budget;

  constructor(run: Repeatable, sample: Sample, budget: Budget) {
    this.run = run;
    this.sample = sample;
    this.budget = budget;
  }

  async answer(): Promise<ReleaseAnswer> {
    // If the fix of an unrelated bug hides the failure, every later release with that fix would look like the answer.
    const hiddenBy = await this.hidingCode();
    if (hiddenBy !== undefined) return {...UNKNOWN, hiddenBy};
    const moves = movesFrom(this.run.releases);
    const alsoIn: string[] = [];
    for (const [at, move] of moves.entries()) {
      const ending = await this.endingOf({move});
      if (ending === 'fails') alsoIn.push(move.to);
      if (ending !== 'passes') continue;
      if (this.sample.failing.length < FAILING_MIN) return this.best;
      const fixed = await this.narrowed(move, moves.slice(at + 1));
      if (fixed !== undefined) return {...fixed, ...(fixed.cure === undefined ? {alsoIn} : {})};
    }
    return {...UNKNOWN, alsoIn};
  }

  /** `move` passes. Undefined: that release only hides the failure, which is in a later one again. */
  private async narrowed(move: Move, later: readonly Move[]): Promise<ReleaseAnswer | undefined> {
    const {from} = move;
    const fixedIn = (release: string): ReleaseAnswer => ({
      cure: {kind: 'later-release', from, release},
      certainty: 'possible',
    });
    this.best = fixedIn(move.to);
    const [before, release] = await this.firstPassing(move);
    this.best = fixedIn(release);
    const candidates = this.run.isOpaque === true ? [] : changesBetween(from, before, release);
    const changes = candidates.map((ids) => ({ids, condition: this.conditionOf(ids)}));
    const acted = changes.filter(({condition}) => condition !== undefined && condition.kind !== 'absent');
    const found = await this.firstThatCures([...new Set([...acted, ...changes])], ({ids}) => this.nameOf(ids));
    if (found === undefined) {
      for (const other of later)
        if (other.from === from && (await this.endingOf({move: other})) === 'fails') return undefined;
      return this.best;
    }
    const {ids, condition} = found;
    const change = this.nameOf(ids);
    if (condition?.kind === 'absent') return {...UNKNOWN, hiddenBy: changeNamed(change, from)?.where};
    const act = condition?.act;
    if (this.run.bugs.includes(change))
      return {cure: {kind: 'fixes', ids: [change], needs: [], evidence: 'likely'}, certainty: 'possible', act};
    return {cure: {kind: 'later-release', from, release, change}, certainty: 'possible', act};
  }

  /** The last release that fails and the first one that passes, by halving the patches of its minor. */
  private async firstPassing({from, to}: Move): Promise<readonly [before: string, first: string]> {
    const patches = SIMULATED.get(minorOf(to)) ?? [];
    let [failing, passing] = [patches.indexOf(versionOf(from)), patches.indexOf(to)];
    while (passing - failing > 1) {
      const middle = Math.floor((failing + passing) / 2);
      const ending = await this.endingOf({move: {from, to: patches[middle] ?? to}}, FAILING_WANTED);
      if (ending === 'passes') passing = middle;
      else failing = middle;
    }
    return [patches[failing] ?? from, patches[passing] ?? to];
  }

  /** A fix can replace the code that is broken, although its own bug has no part in the failure. That place shows where to look. */
  private async hidingCode(): Promise<string | undefined> {
    const {bugs, conditionOf, releases} = this.run;
    const absent = bugs.filter((id) => conditionOf([id]).kind === 'absent');
    if (absent.length === 0 || this.sample.failing.length < FAILING_MIN) return undefined;
    if ((await this.endingOf({fixes: absent}, FAILING_MIN)) !== 'passes') return undefined;
    const id = await this.firstThatCures(absent, (one) => one);
    return releases.flatMap((release) => (id === undefined ? [] : (changeNamed(id, release)?.where ?? [])))[0];
  }

  private async firstThatCures<T>(all: readonly T[], idOf: (one: T) => string): Promise<T | undefined> {
    for (const one of all) if ((await this.endingOf({fixes: [idOf(one)]})) === 'passes') return one;
    return undefined;
  }

  /** `ids`: the names of one change. Undefined: it is no fix of a known bug, so nothing reports its acts. */
  private conditionOf(ids: readonly string[]): Acted | undefined {
    const all = ids.filter((id) => id in ACT_RULES).map((id) => this.run.conditionOf([id]));
    return all.find(({kind}) => kind !== 'absent') ?? all[0];
  }

  /** The id of a known bug, if the change has one. */
  private nameOf(ids: readonly string[]): string {
    return ids.find((id) => this.run.bugs.includes(id)) ?? ids.find((id) => KNOWN_BUGS.has(id)) ?? ids[0] ?? '';
  }

  /**
   * Runs as many variations as give that number of `failures` without the difference. A single failure decides, so the
   * variations that failed before come first.
   */
  private async endingOf(difference: Difference, failures = 2 * FAILING_WANTED): Promise<Ending> {
    const {runs, failing} = this.sample;
    const wanted = Math.min(RUNS_MAX, Math.ceil((failures * runs) / Math.max(1, failing.length)));
    const variations = [...new Set([...failing, ...Array(2 * wanted).keys()])];
    let passed = 0;
    let hasReached = false;
    for (const [at, variation] of variations.entries()) {
      this.budget.demand();
      const ending = await this.run.endingOf(difference, variation);
      if (ending === 'fails' || ending === 'impossible') return ending;
      // Single seeds miss the place on the release that fails, too.
      hasReached ||= ending === 'passes' || ending === 'fails-otherwise';
      const isWhole = ending !== 'cut-short' && ending !== 'broken';
      if (isWhole && ++passed === wanted) return hasReached ? 'passes' : 'misses';
      if (at + 1 - passed > Math.max(FAILING_MIN, passed)) break;
    }
    return 'cut-short';
  }
}

/** The newest patch of each release; for a cluster that never changes its release, also those of the later minors. */
function movesFrom(releases: readonly string[]): Move[] {
  const minors = [...SIMULATED.keys()];
  return releases.flatMap((from) => {
    const own = minors.indexOf(minorOf(from));
    const newest = minors
      .slice(own, releases.length === 1 ? undefined : own + 1)
      .flatMap((minor) => SIMULATED.get(minor)?.at(-1) ?? []);
    return newest.filter((to) => to !== versionOf(from)).map((to) => ({from, to}));
  });
}
