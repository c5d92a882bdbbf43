// explain/cause/later-release.ts: the last question before a cause is called unknown: does a later release still fail? The newest patch of the minor is tried
// first, then the later minors; then the first release without the failure, and the change of the ledger that is enough alone.
// Another release moves all random draws. So it passes only with as many seeds as give twelve failures on the release that failed.

import {checkNamed} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {minorOf, versionOf} from '../../server-core/release/release.ts';
import {SIMULATED} from '../../server-core/release/released.ts';
import type {Diagnosis} from './failure.ts';
import {findingLike} from './failure.ts';
import {changeNamed, changesBetween} from './ledger-changes.ts';
import type {Move} from './other-release.ts';
import type {OwnCondition} from './own-condition.ts';
import {FAILING_WANTED} from './prove-cause.ts';
import type {Result} from './reach.ts';

/** What differs from the run that failed. */
export interface Difference {
  readonly move?: Move | undefined;
  readonly fixes?: readonly string[] | undefined;
}

/** `open`: something else ended the run, so it shows nothing. `misses`: it passes, but has not reached the place of the failure. `impossible`: there is no such run. */
export type Ending = 'fails' | 'passes' | 'misses' | 'open' | 'impossible';

/** How a run ends that may have the failure of `like`. `needs`: see needsOf(). */
export function endingIn(like: Finding, found: Result, needs: readonly string[]): Ending {
  if (findingLike(like, found) !== undefined) return 'fails';
  // What is found in the history afterwards has not cut the run short.
  const isCut = ({kind, check, atEvent}: Finding): boolean =>
    kind === 'error' || (kind === 'violation' && (atEvent !== undefined || checkNamed(check).endsRun === true));
  if (found.findings.some(isCut)) return 'open';
  return needs.every((one) => found.reached.includes(one)) ? 'passes' : 'misses';
}

/** A failed run of a plan or a case. Variation 0 is the run itself; the others have other seeds. */
export interface Repeatable {
  readonly releases: readonly string[];
  /** The known bugs of these releases. */
  readonly bugs: readonly string[];
  readonly endingOf: (difference: Difference, variation: number) => Promise<Ending>;
  /** A hint that these runs follow. */
  readonly expect?: (runs: readonly (readonly [Difference, variation: number])[]) => void;
  /** Did the bug with one of these ids take its wrong branch in the run? */
  readonly conditionOf: (ids: readonly string[]) => OwnCondition;
}

/** The unchanged run with other seeds. */
export interface Sample {
  readonly runs: number;
  /** The variations that fail. */
  readonly failing: readonly number[];
}

export type LastAnswer = Omit<Diagnosis, 'plant'>;

/** With fewer failing seeds, even hundreds of runs that pass say nothing. */
const FAILING_MIN = 3;
const RUNS_MAX = 320;

class TimeIsUp extends Error {}

/** The later release that fixes the failure, or what is known about a failure that none fixes. Without time, it is undecided. */
export async function lastAnswer(run: Repeatable, sample: Sample, hasTime: () => boolean): Promise<LastAnswer> {
  const search = new Search(run, sample, hasTime);
  try {
    return await search.answer();
  } catch (error) {
    if (!(error instanceof TimeIsUp)) throw error;
    return search.best;
  }
}

const UNKNOWN = {cure: undefined, certainty: 'unknown'} as const;

class Search {
  /** The answer if the time ends now. */
  best: LastAnswer = {...UNKNOWN, isUndecided: true};
  private readonly run: Repeatable;
  private readonly sample: Sample;
  private readonly hasTime: () => boolean;

  constructor(run: Repeatable, sample: Sample, hasTime: () => boolean) {
    [this.run, this.sample, this.hasTime] = [run, sample, hasTime];
  }

  async answer(): Promise<LastAnswer> {
    // A later release has that fix too, and would look like the answer.
    const hiddenBy = await this.hidingCode();
    if (hiddenBy !== undefined) return {...UNKNOWN, hiddenBy};
    const moves = movesFrom(this.run.releases);
    const alsoIn: string[] = [];
    this.expectEach(moves.map((move) => ({move})));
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
  private async narrowed(move: Move, later: readonly Move[]): Promise<LastAnswer | undefined> {
    const {from} = move;
    const fixedIn = (release: string): LastAnswer => ({
      cure: {kind: 'later-release', from, release},
      certainty: 'possible',
    });
    this.best = fixedIn(move.to);
    const [before, release] = await this.firstPassing(move);
    this.best = fixedIn(release);
    const changes = changesBetween(from, before, release).map((ids) => ({ids, condition: this.run.conditionOf(ids)}));
    const acted = changes.filter(({condition}) => condition.kind === 'occurred');
    const found = await this.firstThatCures([...new Set([...acted, ...changes])], ({ids}) => this.nameOf(ids));
    if (found === undefined) {
      for (const other of later)
        if (other.from === from && (await this.endingOf({move: other})) === 'fails') return undefined;
      return this.best;
    }
    const {ids, condition} = found;
    const change = this.nameOf(ids);
    if (condition.kind === 'absent') return {...UNKNOWN, hiddenBy: changeNamed(change, from)?.where};
    const act = condition.kind === 'occurred' ? condition.act : undefined;
    if (this.run.bugs.includes(change))
      return {cure: {kind: 'fixes', ids: [change], needs: [], evidence: 'likely'}, certainty: 'possible', act};
    const certainty = this.sample.failing.length >= FAILING_WANTED ? 'proven' : 'possible';
    return {cure: {kind: 'later-release', from, release, change}, certainty, act};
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
    this.expectEach(all.map((one) => ({fixes: [idOf(one)]})));
    for (const one of all) if ((await this.endingOf({fixes: [idOf(one)]})) === 'passes') return one;
    return undefined;
  }

  /** The id of a known bug, if the change has one. */
  private nameOf(ids: readonly string[]): string {
    return ids.find((id) => this.run.bugs.includes(id)) ?? ids.find((id) => KNOWN_BUGS.has(id)) ?? ids[0] ?? '';
  }

  private expectEach(differences: readonly Difference[]): void {
    this.run.expect?.(differences.map((difference) => [difference, 0]));
  }

  /** Of as many variations as give `failures` without the difference. The first one that fails decides, so those that failed before come first. */
  private async endingOf(difference: Difference, failures = 2 * FAILING_WANTED): Promise<Ending> {
    const {runs, failing} = this.sample;
    const wanted = Math.min(RUNS_MAX, Math.ceil((failures * runs) / Math.max(1, failing.length)));
    const variations = [...new Set([...failing, ...Array(2 * wanted).keys()])];
    let [passed, hasReached] = [0, false];
    for (const [at, variation] of variations.entries()) {
      if (!this.hasTime()) throw new TimeIsUp();
      if (at === 1) this.run.expect?.(variations.slice(1, wanted).map((one) => [difference, one]));
      const ending = await this.run.endingOf(difference, variation);
      if (ending === 'fails' || ending === 'impossible') return ending;
      // Single seeds miss the place on the release that fails, too.
      hasReached ||= ending === 'passes';
      if (ending !== 'open' && ++passed === wanted) return hasReached ? 'passes' : 'misses';
      if (at + 1 - passed > Math.max(FAILING_MIN, passed)) break;
    }
    return 'open';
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
