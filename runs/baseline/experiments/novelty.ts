// runs/baseline/experiments/novelty.ts: what an outcome has that none of some others has: one result, or two that never come together.

import {INTERRUPTED, type Outcome} from '../../../cluster/probes/experiments/outcome.ts';
import {RECOVERY} from '../../../cluster/probes/experiments/trial.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {signatureOf} from '../../../history/findings/same-failure.ts';

/** One or two results of an outcome. */
export type Novelty = Outcome;

/** Before the signature of a finding, which counts as one more result. */
export const PROBLEM = 'problem: ';
const OPEN = JSON.stringify(INTERRUPTED);

export const noveltyOfProblem = (problem: Finding): Novelty => ({[`${PROBLEM}${signatureOf(problem)}`]: 'found'});

/** Its absence says something too. */
const isOccurrence = (name: string): boolean => name === RECOVERY || name.startsWith(PROBLEM);
const isKnown = (outcome: Outcome, name: string): boolean => isOccurrence(name) || (outcome[name] ?? OPEN) !== OPEN;

export const shows = (outcome: Outcome, novelty: Novelty): boolean =>
  Object.entries(novelty).every(([name, text]) => outcome[name] === text);

/** If the others all agree about a result, every other value is the same novelty: a mistake can hit another key each time. */
export function showsAlike(outcome: Outcome, novelty: Novelty, others: readonly Outcome[]): boolean {
  const [name = '', second] = Object.keys(novelty);
  if (shows(outcome, novelty)) return true;
  if (second !== undefined || isOccurrence(name) || !isKnown(outcome, name)) return false;
  const texts = new Set(others.filter((other) => isKnown(other, name)).map((other) => other[name]));
  return texts.size === 1 && !texts.has(outcome[name]);
}

/** Could the results of `other` that are not known be these? */
const mayShow = (other: Outcome, novelty: Novelty): boolean =>
  Object.entries(novelty).every(([name, text]) => other[name] === text || !isKnown(other, name));

/** Findings come first, and then results in the order in which they arrived. Empty: the others explain it. */
export function noveltiesOf(outcome: Outcome, others: readonly Outcome[]): Novelty[] {
  const results = Object.entries(outcome)
    .filter(([name]) => isKnown(outcome, name) && others.some((other) => isKnown(other, name)))
    .sort(([a], [b]) => Number(b.startsWith(PROBLEM)) - Number(a.startsWith(PROBLEM)));
  const singles = results.filter(([name, text]) => !others.some((other) => other[name] === text));
  if (singles.length > 0) return singles.map(([name, text]) => ({[name]: text}));
  const varying = results.filter(([name, text]) => others.some((other) => other[name] !== text));
  // A run that has ended early has no results at all, and must not excuse every combination.
  const whole = others.filter((other) => results.some(([name]) => !isOccurrence(name) && name in other));
  return varying.flatMap((one, at) =>
    varying
      .slice(at + 1)
      .map((other) => Object.fromEntries([one, other]))
      .filter((both) => !whole.some((other) => mayShow(other, both))),
  );
}

/** The one with the most equal results. */
export function nearestOf(outcome: Outcome, others: readonly Outcome[], name: string): Outcome | undefined {
  const agreement = (other: Outcome): number =>
    Object.keys(outcome).filter((one) => other[one] === outcome[one]).length;
  const differing = others.filter((other) => isKnown(other, name) && other[name] !== outcome[name]);
  return differing.toSorted((a, b) => agreement(b) - agreement(a))[0];
}
