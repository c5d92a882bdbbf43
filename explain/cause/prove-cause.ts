// explain/cause/prove-cause.ts: which known bugs of etcd make a run fail. The run is repeated without single bugs, and with single bugs alone, so the answer
// is an experiment and not a resemblance.
// A fix that changes anything moves the random draws of a run, so a rare failure can disappear by chance. Therefore a run that passes with a fix makes the bug
// a suspect, and no more. Proof is a run that is the same until the failure, or many variations.
import {partsByHalves, withoutPart} from '../../base/halves.ts';

/** Variations that are tried until one of them fails with a part of the bugs. */
const SEARCH_MAX = 16;
/** Variations that are tried until enough of them fail. */
const VARIATIONS_MAX = 60;
/** This number of variations must fail with the bug, and none of the same ones without it: by chance that happens in fewer than 1 of 100 cases. */
export const FAILING_WANTED = 6;

export interface KnownCause {
  /** Mostly one bug; several if only their fixes together help. */
  readonly ids: readonly string[];
  /** How many variations were run, and how many of them fail in the same way. */
  readonly variations: number;
  readonly failing: number;
  /** Enough of them fail, and none without the bug. */
  readonly isProven: boolean;
}

/**
 * Repeats a run with these bugs fixed. `variation`: 0 for the same run, or the number of another one. Returns how it fails, without what differs
 * between two runs; undefined: it passes.
 */
export type Repeat = (fixes: readonly string[], variation: number) => Promise<string | undefined>;

/** Is the run the same with these bugs fixed, event by event, until shortly before its failure? */
export type IsSameBefore = (fixes: readonly string[]) => Promise<boolean>;

/** Shall another variation follow this number of them, although they are enough for a proof? */
export type WantsMore = (variations: number) => boolean;

export interface FoundCause {
  /** Mostly one bug; several if only their fixes together help. */
  readonly ids: readonly string[];
  /** The bugs without which this one does not make the run fail. */
  readonly needs: readonly string[];
  /**
   * `exact`: with the fix the run is the same until it fails, and then it does not fail, which leaves no room for chance. `likely`: it passes with the fix.
   * `open`: it passes without all of these bugs, and it is not clear which of them matters.
   */
  readonly evidence: 'exact' | 'likely' | 'open';
}

/**
 * The known bugs that make a run fail; undefined: it is none of these. `failure`: how it fails with all of them. With the bug fixed it passes, or fails in
 * another way because of other bugs. `candidates`: those that fewer releases have come first. If the run fails only with several of them together, the
 * failure belongs to the first one: releases that have the others alone do not fail in this way.
 */
export async function causeAmong(
  candidates: readonly string[],
  failure: string,
  repeat: Repeat,
  isSameBefore?: IsSameBefore,
): Promise<FoundCause | undefined> {
  const suspects = await suspectsAmong(candidates, async (fixes) => (await repeat(fixes, 0)) !== failure);
  const [first] = suspects;
  if (first === undefined) return undefined;
  const exact: string[][] = [];
  for (const ids of suspects) if ((await isSameBefore?.(ids)) === true) exact.push(ids);
  if (exact.length > 0) return mostSpecific(exact, 'exact');
  if (suspects.length === 1) return {ids: first, needs: [], evidence: 'likely'};
  return enoughAmong(suspects.flat(), async (fixes, variation) => (await repeat(fixes, variation)) === failure);
}

/** Of bugs that are all needed, the first one is the cause. */
function mostSpecific([ids = [], ...needs]: readonly (readonly string[])[], evidence: 'exact' | 'likely'): FoundCause {
  return {ids, needs: needs.flat(), evidence};
}

/**
 * The bugs whose fix alone prevents the failure, found by halving; several together if only all their fixes do. Bugs that have nothing to do with it can be
 * among them, but most others are not.
 */
async function suspectsAmong(
  bugs: readonly string[],
  prevent: (fixes: readonly string[]) => Promise<boolean>,
): Promise<string[][]> {
  if (bugs.length === 0 || !(await prevent(bugs))) return [];
  if (bugs.length === 1) return [[...bugs]];
  const half = Math.ceil(bugs.length / 2);
  const parts = [
    ...(await suspectsAmong(bugs.slice(0, half), prevent)),
    ...(await suspectsAmong(bugs.slice(half), prevent)),
  ];
  return parts.length > 0 ? parts : [await smallest(bugs, prevent)];
}

/**
 * The suspects that are enough for the failure if the others are fixed, found by halving, and then one by one. Undefined: it also happens without all of
 * them.
 */
async function enoughAmong(
  suspects: readonly string[],
  failsAlike: (fixes: readonly string[], variation: number) => Promise<boolean>,
): Promise<FoundCause | undefined> {
  let left = suspects;
  const isEnough = (part: readonly string[], variation: number): Promise<boolean> =>
    failsAlike(
      suspects.filter((id) => !part.includes(id)),
      variation,
    );
  while (left.length > 1) {
    const half = Math.ceil(left.length / 2);
    const ones = left.length > 2 ? left.map((id) => left.filter((other) => other !== id)) : [];
    const parts = [left.slice(0, half), left.slice(half), [], ...ones];
    const enough = await firstThatFails(parts, isEnough);
    if (enough === undefined) break;
    if (enough.length === 0) return undefined;
    left = enough;
  }
  if (left.length === 1) return mostSpecific([left], 'likely');
  // Each of them is needed, if the run fails often enough to show it.
  let failing = 0;
  for (let variation = 0; variation < SEARCH_MAX; variation++) if (await isEnough(left, variation)) failing++;
  if (failing < FAILING_WANTED) return {ids: left, needs: [], evidence: 'open'};
  return mostSpecific(
    left.map((id) => [id]),
    'likely',
  );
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

/**
 * Confirms a cause with variations of the run: some fail in this way with the bugs, and none without them. Returns undefined if they also fail with all
 * candidates fixed: then the failure is a new one. Without time, the cause is not proven.
 */
export async function confirmCause(
  ids: readonly string[],
  {candidates, failure}: {readonly candidates: readonly string[]; readonly failure: string},
  repeat: Repeat,
  hasTime: () => boolean = () => true,
  wantsMore: WantsMore = () => false,
): Promise<KnownCause | undefined> {
  let failing = 0;
  let variations = 0;
  while ((failing < FAILING_WANTED || wantsMore(variations)) && variations < VARIATIONS_MAX && hasTime())
    if ((await repeat([], ++variations)) === failure) failing++;
  if (!hasTime()) return {ids, variations, failing, isProven: false};
  const remains = async (fixes: readonly string[]): Promise<boolean> => {
    for (let variation = 1; variation <= variations; variation++)
      if ((await repeat(fixes, variation)) === failure) return true;
    return false;
  };
  if (!(await remains(ids))) return {ids, variations, failing, isProven: failing >= FAILING_WANTED};
  return (await remains(candidates)) ? undefined : {ids, variations, failing, isProven: false};
}
