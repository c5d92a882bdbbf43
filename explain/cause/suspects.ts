// explain/cause/suspects.ts: which known bugs of etcd make a run fail. The run is repeated without single bugs, and
// with single bugs alone, so the answer comes from experiments and not from a resemblance.
// A fix that changes anything also changes all later random choices of the run, so a rare failure can disappear by
// chance. Therefore this search only names a suspect; proof.ts decides whether it is proven.
import {partsByHalves, withoutPart} from '../../base/halves.ts';
import type {Budget} from '../repeat/budget.ts';
import {BudgetSpent} from '../repeat/budget.ts';
import {FAILING_WANTED} from './proof.ts';
import type {Difference, Repeatable} from './repeatable.ts';

/** Variations that are tried until one of them fails with a part of the bugs. */
const SEARCH_MAX = 16;

export interface Suspect {
  /** Mostly one bug; several if only their fixes together help. */
  readonly ids: readonly string[];
  /** The bugs without which this one does not make the run fail. */
  readonly needs: readonly string[];
  /** `exact`: with the fix the run is identical up to the failure, and then passes. `likely`: it passes with the fix. */
  readonly evidence: 'exact' | 'likely';
}

/** `undecided`: it is not clear which bug matters, or the budget is spent. Undefined: no known bug is the cause. */
export type SuspectSearch = Suspect | 'undecided' | undefined;

/** Does this variation still fail with these bugs fixed? */
type FailsWith = (fixes: readonly string[], variation?: number) => Promise<boolean>;

/** Does the failure disappear? A run in which etcdsim itself fails does not show that. */
export async function isPreventedBy(run: Repeatable, difference: Difference, variation = 0): Promise<boolean> {
  const ending = await run.endingOf(difference, variation, true);
  return ending !== 'fails' && ending !== 'broken';
}

/** The known bugs whose buggy code the run has executed. proof.ts drops an `unlisted` one unless it is proven. */
export const candidatesIn = (run: Repeatable): string[] =>
  run.bugs.filter((id) => run.conditionOf([id]).kind !== 'absent');

/**
 * The known bug that makes the run fail. Most failures take two runs: one that passes with the fix of the bug that
 * acted last, and one that still fails with all other candidates fixed.
 */
export async function suspectedBugs(run: Repeatable, budget: Budget): Promise<SuspectSearch> {
  const failsWith: FailsWith = async (fixes, variation) => {
    budget.demand();
    return !(await isPreventedBy(run, {fixes}, variation));
  };
  const candidates = candidatesIn(run);
  const lastActOf = (id: string): number => run.conditionOf([id]).act?.atEvent ?? 0;
  const rankOf = (id: string): number => (run.conditionOf([id]).kind === 'occurred' ? 0 : 1);
  let firstThatHelps: Suspect | undefined;
  try {
    for (const id of candidates.toSorted((a, b) => rankOf(a) - rankOf(b) || lastActOf(b) - lastActOf(a))) {
      if (await failsWith([id])) continue;
      const suspect = mostSpecific([[id]], 'likely');
      firstThatHelps ??= suspect;
      const others = candidates.filter((other) => other !== id);
      if (others.length === 0 || (await failsWith(others))) return suspect;
    }
    const found = await suspectByHalving(run, candidates, failsWith);
    return found ?? (await suspectAmongAll(run, candidates, failsWith));
  } catch (error) {
    if (!(error instanceof BudgetSpent)) throw error;
    return firstThatHelps ?? 'undecided';
  }
}

/**
 * With the right fix the run takes another course, on which a bug that did not act before can cause the same symptom.
 * So before a failure is called new, the search is repeated with all those other bugs fixed.
 */
async function suspectAmongAll(
  run: Repeatable,
  candidates: readonly string[],
  failsWith: FailsWith,
): Promise<SuspectSearch> {
  const others = run.bugs.filter((id) => !candidates.includes(id));
  if (candidates.length === 0 || others.length === 0) return undefined;
  const failsAlone: FailsWith = (fixes, variation) =>
    failsWith(
      run.bugs.filter((id) => others.includes(id) || fixes.includes(id)),
      variation,
    );
  if ((await failsAlone(candidates)) || !(await failsAlone([]))) return undefined;
  return suspectByHalving({}, candidates, failsAlone);
}

async function suspectByHalving(
  run: Pick<Repeatable, 'isSameBefore'>,
  candidates: readonly string[],
  failsWith: FailsWith,
): Promise<SuspectSearch> {
  const helpful = await helpfulAmong(candidates, async (fixes) => !(await failsWith(fixes)));
  if (helpful.length === 0) return undefined;
  const exact: string[][] = [];
  for (const fixes of helpful) if ((await run.isSameBefore?.({fixes})) === true) exact.push(fixes);
  if (exact.length > 0) return mostSpecific(exact, 'exact');
  return helpful.length === 1 ? mostSpecific(helpful, 'likely') : enoughAmong(helpful.flat(), failsWith);
}

/**
 * If a failure needs several bugs, it belongs to the first one, which the fewest releases have: releases that have
 * only the others do not fail in this way.
 */
function mostSpecific([ids = [], ...needs]: readonly (readonly string[])[], evidence: Suspect['evidence']): Suspect {
  return {ids, needs: needs.flat(), evidence};
}

/**
 * The bugs whose fix alone prevents the failure, found by halving; several together if only all their fixes do. A bug
 * whose fix helps by chance can be among them.
 */
async function helpfulAmong(
  bugs: readonly string[],
  prevents: (fixes: readonly string[]) => Promise<boolean>,
): Promise<string[][]> {
  if (bugs.length === 0 || !(await prevents(bugs))) return [];
  if (bugs.length === 1) return [[...bugs]];
  const half = Math.ceil(bugs.length / 2);
  const parts = [
    ...(await helpfulAmong(bugs.slice(0, half), prevents)),
    ...(await helpfulAmong(bugs.slice(half), prevents)),
  ];
  return parts.length > 0 ? parts : [await smallest(bugs, prevents)];
}

/**
 * The suspects that are enough for the failure if the others are fixed, found by halving, and then one by one.
 * Undefined: the failure also occurs without all of them.
 */
async function enoughAmong(suspects: readonly string[], failsWith: FailsWith): Promise<SuspectSearch> {
  let left = suspects;
  const isEnough = (part: readonly string[], variation: number): Promise<boolean> =>
    failsWith(
      suspects.filter((id) => !part.includes(id)),
      variation,
    );
  while (left.length > 1) {
    const half = Math.ceil(left.length / 2);
    const allButOne = left.length > 2 ? left.map((id) => left.filter((other) => other !== id)) : [];
    const enough = await firstThatFails([left.slice(0, half), left.slice(half), [], ...allButOne], isEnough);
    if (enough === undefined) break;
    if (enough.length === 0) return undefined;
    left = enough;
  }
  if (left.length === 1) return mostSpecific([left], 'likely');
  // No part was enough. That shows that each bug is needed only if the run fails often with all of them.
  let failing = 0;
  for (let variation = 0; variation < SEARCH_MAX; variation++) if (await isEnough(left, variation)) failing++;
  const singly = left.map((id) => [id]);
  return failing < FAILING_WANTED ? 'undecided' : mostSpecific(singly, 'likely');
}

async function firstThatFails(
  parts: readonly (readonly string[])[],
  fails: (part: readonly string[], variation: number) => Promise<boolean>,
): Promise<readonly string[] | undefined> {
  for (let variation = 0; variation < SEARCH_MAX; variation++)
    for (const part of parts) if (await fails(part, variation)) return part;
  return undefined;
}

/** The smallest part of the list that still helps: parts are omitted as long as the rest is enough. */
async function smallest(
  all: readonly string[],
  helps: (some: readonly string[]) => Promise<boolean>,
): Promise<string[]> {
  let best = [...all];
  for (const part of partsByHalves(() => best.length, {isOnePass: true})) {
    const rest = withoutPart(best, part);
    if (rest.length > 0 && (await helps(rest))) best = rest;
  }
  return best;
}
