// explain/bug-report/wrong-result.ts: the first action of a script at which a run does not get what every correct run gets.

import {isDeepStrictEqual} from 'node:util';
import {type Fact, pathText} from './facts.ts';
import type {Result} from './play-script.ts';

/** More would bury what is wrong. */
const FACTS_MAX = 12;

export interface WrongResult {
  /** Of the action. */
  readonly index: number;
  /** If it is `ok`, it has only the facts to assert: the wrong ones, and the lists and messages that contain them. */
  readonly expected: Result;
  readonly got: Result;
}

/** What all these results agree on; undefined: not even whether the action succeeds. */
export function commonResult([first, ...others]: readonly (Result | undefined)[]): Result | undefined {
  if (first?.kind !== 'ok') return others.every((other) => isDeepStrictEqual(other, first)) ? first : undefined;
  if (others.some((other) => other?.kind !== 'ok')) return undefined;
  const varying = first.facts.filter((fact) => others.some((other) => !hasFact(other, fact)));
  return {kind: 'ok', facts: first.facts.filter((fact) => !varying.some((one) => isWithin(fact, one)))};
}

const hasFact = (result: Result | undefined, fact: Fact): boolean =>
  result?.kind === 'ok' && result.facts.some((one) => isDeepStrictEqual(one, fact));

const isWithin = (fact: Fact, outer: Fact): boolean => outer.path.every((part, at) => fact.path[at] === part);

export const factLike = (result: Result, fact: Fact): Fact | undefined =>
  result.kind === 'ok' ? result.facts.find((one) => pathText(one) === pathText(fact)) : undefined;

/**
 * A timeout can be bad luck, and so can all that follows from it. After one, only an exit is wrong, unless the failure
 * is an outage.
 */
export function firstWrongResult(
  correct: readonly (Result | undefined)[],
  results: readonly Result[],
  isOutage: boolean,
): WrongResult | undefined {
  let isInStep = true;
  for (const [index, got] of results.entries()) {
    const expected = correct[index];
    if (expected?.kind !== 'ok' && expected?.kind !== 'rejected') continue;
    if (got.kind === 'exited' || (got.kind === 'unavailable' && isOutage))
      return {index, got, expected: expected.kind === 'ok' ? {kind: 'ok', facts: []} : expected};
    isInStep &&= got.kind !== 'unavailable';
    if (!isInStep) continue;
    if (expected.kind !== 'ok') {
      if (isDeepStrictEqual(got, expected)) continue;
      return {index, got, expected};
    }
    if (got.kind !== 'ok') return {index, got, expected: {kind: 'ok', facts: []}};
    const wrong = expected.facts.filter((fact) => !hasFact(got, fact)).slice(0, FACTS_MAX);
    const facts = expected.facts.filter((fact) => wrong.some((one) => isWithin(one, fact)));
    if (facts.length > 0) return {index, got, expected: {kind: 'ok', facts}};
  }
  return undefined;
}
