// runs/bisect/find-commit.ts: the commit that has brought or fixed a failure. It is sought among the merges of a branch
// first, and then among the commits of one merge, because the commits of an unfinished pull request often do not work.
// Guarantee: a commit is named only if it and each of its parents were judged, and the absence of the failure twice.
import {must} from '../../base/assert.ts';
import type {Presence} from '../../explain/fix/presence.ts';
import {type NamedCommit, shortHash} from '../../reports/campaign/guilty-commit.ts';
import {counted} from '../../reports/format.ts';
import {describeCommit, pullRequestOf} from './describe-commit.ts';
import {isShallowClone, lineTo, parentsOf, requireRange, UNSHALLOW} from './history.ts';

export interface CommitQuestion {
  readonly repository: string;
  /** The caller has seen that the failure is only in `to`, or for `fixed` only in `from`. */
  readonly from: string;
  readonly to: string;
  readonly sought?: 'brought' | 'fixed';
  /**
   * A commit that does not build, or fails in another way, is `unknown`. A race can pass by luck. So the answer `absent` is
   * asked for again before anything rests on it, and needs new runs.
   */
  readonly judge: (commit: string, purpose: 'step' | 'confirmation') => Promise<Presence>;
  /** Why no further commit may be judged. */
  readonly whyOver?: () => string | undefined;
}

export type Bisection =
  | ({readonly kind: 'commit'} & NamedCommit)
  /** It is one of `from..to`. */
  | {
      readonly kind: 'range';
      readonly from: string;
      readonly to: string;
      readonly pullRequest?: number;
      readonly reason: string;
    }
  /** The builds of the two ends do not differ in the way that the caller has seen. */
  | {readonly kind: 'contradicted'; readonly reason: string};

/** `old`: like `from`. */
type Side = 'old' | 'new' | 'unknown';

/** Throws InputError if the repository lacks one of the two commits. */
export async function findCommit(question: CommitQuestion): Promise<Bisection> {
  const {repository} = question;
  const search = new CommitSearch({...question, ...requireRange(repository, question)});
  // A confirmation that changes an answer changes the way. The search then begins again with all that it knows.
  for (;;) {
    const {found, evidence} = await search.narrow();
    if (await search.confirm(evidence, found.kind === 'commit')) return found;
  }
}

interface Narrowed {
  readonly found: Bisection;
  /** The commits on whose answers it rests. */
  readonly evidence: readonly string[];
}

/** Within a line: the last commit that is not known to be new, and the first that is. */
interface Bounds {
  readonly low: string;
  readonly high: string;
  readonly skippedCount: number;
}

class CommitSearch {
  private readonly question: CommitQuestion;
  private readonly answers = new Map<string, Presence>();
  private readonly confirmed = new Set<string>();

  constructor(question: CommitQuestion) {
    this.question = question;
  }

  async narrow(): Promise<Narrowed> {
    const {repository, from, to} = this.question;
    const bounds = await this.bisect(lineTo(repository, to, [from]));
    const {low, high} = bounds;
    if ((await this.sideOf(high)) === 'old') return this.contradicted(high);
    const lowSide = await this.sideOf(low);
    if (lowSide === 'unknown') return this.range(from, high, unjudged(low));
    if (lowSide === 'new') return this.isCut(low) ? this.range(from, low, UNSHALLOW) : this.contradicted(low);
    if ((await this.sideOf(high)) === 'unknown') return this.range(low, high, unjudged(high));
    if (bounds.skippedCount > 0) return this.range(low, high, skipped(bounds));
    return this.within(high, high, [from]);
  }

  /** False: an answer has changed. A range may rest on first answers if the time is over, but a name may not. */
  async confirm(commits: readonly string[], isNamed: boolean): Promise<boolean> {
    for (const commit of commits) {
      if (this.answers.get(commit) !== 'absent' || this.confirmed.has(commit)) continue;
      const answer = this.isOver ? 'unknown' : await this.question.judge(commit, 'confirmation');
      if (answer === 'unknown' && this.isOver && !isNamed) continue;
      this.confirmed.add(commit);
      this.answers.set(commit, answer);
      if (answer !== 'absent') return false;
    }
    return true;
  }

  /** `commit` is new, and its first parent is old. `merge`: where it has entered the branch. */
  private async within(commit: string, merge: string, known: readonly string[]): Promise<Narrowed> {
    const {repository} = this.question;
    const parents = parentsOf(repository, commit);
    const first = must(parents[0], 'it follows an old commit');
    const old = [...known, first];
    for (const parent of parents.slice(1)) {
      // The merge itself ends the line: two changes can be harmless alone.
      const bounds = await this.bisect([...lineTo(repository, parent, old), commit]);
      const {low, high} = bounds;
      const lowSide = await this.sideOf(low);
      if (lowSide === 'unknown') return this.range(first, high, unjudged(low), merge);
      if (lowSide === 'new')
        return {...this.range(first, commit, this.whyBranchIsNew(low), merge), evidence: [first, commit, low]};
      if (bounds.skippedCount > 0) return this.range(high === commit ? first : low, high, skipped(bounds), merge);
      if (high !== commit) return this.within(high, merge, old);
    }
    return {found: {kind: 'commit', ...describeCommit(repository, commit, merge)}, evidence: [commit, ...parents]};
  }

  /** It takes the first commit for old and the last for new, because judging them is needed only if the result touches them. */
  private async bisect(line: readonly string[]): Promise<Bounds> {
    const at = (index: number): string => must(line[index], 'it is in the line');
    let [low, high] = [0, line.length - 1];
    const unknown = new Set<number>();
    for (let next = nextBetween(low, high, unknown); next !== undefined; next = nextBetween(low, high, unknown)) {
      const side = await this.sideOf(at(next));
      if (side === 'old') low = next;
      else if (side === 'new') high = next;
      else unknown.add(next);
    }
    return {low: at(low), high: at(high), skippedCount: Math.max(0, high - low - 1)};
  }

  private get isOver(): boolean {
    return this.question.whyOver?.() !== undefined;
  }

  private async sideOf(commit: string): Promise<Side> {
    const {judge, sought = 'brought'} = this.question;
    const answer = this.answers.get(commit) ?? (this.isOver ? 'unknown' : await judge(commit, 'step'));
    this.answers.set(commit, answer);
    if (answer === 'unknown') return answer;
    return (answer === 'present') === (sought === 'brought') ? 'new' : 'old';
  }

  private isCut(commit: string): boolean {
    const {repository} = this.question;
    return parentsOf(repository, commit).length === 0 && isShallowClone(repository);
  }

  private whyBranchIsNew(start: string): string {
    return this.isCut(start) ? UNSHALLOW : `${this.finding(start)} already, and the merged branch begins there`;
  }

  private finding(commit: string): string {
    return `the build of ${shortHash(commit)} ${this.answers.get(commit) === 'present' ? 'has' : 'lacks'} the failure`;
  }

  private contradicted(end: string): Narrowed {
    const reason = `${this.finding(end)} too, so something else than the commits may make the difference`;
    return {found: {kind: 'contradicted', reason}, evidence: [end]};
  }

  private range(from: string, to: string, why: string, merge?: string): Narrowed {
    const {repository, whyOver} = this.question;
    const request = merge === undefined ? {} : pullRequestOf(repository, merge);
    return {found: {kind: 'range', from, to, ...request, reason: whyOver?.() ?? why}, evidence: [from, to]};
  }
}

const unjudged = (commit: string): string => `${shortHash(commit)} does not build, or its runs give no answer`;

const skipped = ({skippedCount}: Bounds): string =>
  `${counted(skippedCount, 'commit between them does not build, or gives', 'commits between them do not build, or give')} no answer`;

/**
 * The middle of the widest stretch that was not tried. Commits that do not build lie together, so the stretches at the
 * two ends come before those between such commits.
 */
function nextBetween(low: number, high: number, unknown: ReadonlySet<number>): number | undefined {
  const edges = [low, ...[...unknown].filter((index) => low < index && index < high).sort((a, b) => a - b), high];
  const stretches = edges.slice(1).map((end, index) => {
    const start = must(edges[index], 'it is the edge before');
    return {start, width: end - start, isAtEnd: start === low || end === high};
  });
  const [best] = stretches
    .filter(({width}) => width > 1)
    .sort((a, b) => Number(b.isAtEnd) - Number(a.isAtEnd) || b.width - a.width);
  return best && best.start + Math.floor(best.width / 2);
}
