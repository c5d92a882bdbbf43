// runs/all.ts: what `all` means for `run` and `campaign`.

import {listedName} from '../base/case-path.ts';
import {type Engine, MODEL} from '../history/engine.ts';
import {buildsIn, choiceOf, type PlanOverride} from '../history/overrides.ts';
import {isInRange} from '../library/file/release-range.ts';
import {caseNames, namedCase} from '../library/file/run-file.ts';
import {releasesFor, whyNotSimulated} from '../library/run/define-case.ts';
import {scenariosOfAll} from '../scenarios/catalog.ts';
import {modelOf} from '../server-core/release/released.ts';
import {usualWorkOf} from './baseline/change/rare-functions.ts';
import {shippedCaseFiles} from './shipped-cases.ts';
import {SEARCH} from './spec.ts';

/** The scenarios of `all` and these shipped cases. The search finds the most, and after it the cheapest comes first. */
export function allInOrder(cases: readonly string[] = [], engine: Engine = MODEL): string[] {
  const rankOf = (name: string): number => (name === SEARCH ? 0 : usualWorkOf('scenarios', name));
  return [...cases, ...scenariosOfAll(engine).map(({name}) => name)].sort((a, b) => rankOf(a) - rankOf(b));
}

export interface CasesOfAll {
  /** The shipped cases that the release must pass. */
  readonly names: readonly string[];
  /** How many others there are, and lines that name them. */
  readonly skippedCount: number;
  readonly notes: readonly string[];
}

/** `isModel`: false for binaries, which also have what the model of their release lacks. */
export async function casesOfAll(release: string, isModel = true): Promise<CasesOfAll> {
  const names: string[] = [];
  const broken: string[] = [];
  const unfit: string[] = [];
  for (const name of (await Promise.all(shippedCaseFiles().map((path) => caseNames(path)))).flat()) {
    const one = await namedCase(name);
    const {brokenIn} = one.options;
    if (!releasesFor(one).includes(modelOf(release)) || (isModel && whyNotSimulated(one, release) !== undefined))
      unfit.push(name);
    else if (brokenIn !== undefined && isInRange(release, brokenIn, name)) broken.push(name);
    else names.push(name);
  }
  const note = (reason: string, leftOut: readonly string[]): string[] =>
    leftOut.length === 0 ? [] : [`skipped cases, because ${reason}: ${leftOut.map(listedName).join(', ')}`];
  return {
    names,
    skippedCount: broken.length + unfit.length,
    notes: [...note(`${release} has their bugs`, broken), ...note(`they cannot run on ${release}`, unfit)],
  };
}

/** One line for each skipped case. `reasons`: by the name of the case. */
export const skippedLines = (reasons: ReadonlyMap<string, string>): string[] =>
  [...reasons].map(([name, reason]) => `${listedName(name)}: ${reason}`).sort();

/**
 * The releases on which `all` runs the shipped cases: the chosen ones, or else those of the binaries. Undefined: the
 * options are not for cases, which have their own clusters; or the cases would take hours in real time.
 */
export function releasesForCases(
  chosen: readonly string[],
  overrides: readonly PlanOverride[],
): readonly string[] | undefined {
  const releases = chosen.length > 0 ? chosen : Object.keys(buildsIn(overrides) ?? {});
  return releases.length === 0 || overrides.every((one) => choiceOf(one).kind === 'build') ? releases : undefined;
}

/** Why `all` has no cases although it has a release. */
export const NO_CASES_NOTE =
  "the shipped cases are not part of 'all' with these options: they have their own clusters, which are simulated";
