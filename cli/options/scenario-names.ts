// cli/options/scenario-names.ts: the scenarios and cases that the arguments of `run` name.
import {statSync} from 'node:fs';
import {basename} from 'node:path';
import {isCasePath} from '../../base/case-path.ts';
import {InputError} from '../../base/input-error.ts';
import {engineOf} from '../../history/engine.ts';
import {namedCase, releaseOn} from '../../library/file/run-file.ts';
import {counted} from '../../reports/format.ts';
import {allInOrder, type CasesOfAll, casesOfAll, NO_CASES_NOTE, releasesForCases} from '../../runs/all.ts';
import {ALL_SCENARIOS, KNOWN_PROBLEMS, scenariosOfAll} from '../../scenarios/catalog.ts';
import type {RunScenarioOptions} from '../../scenarios/run-scenario.ts';
import {requireRunnable} from '../../scenarios/runnable.ts';
import {findScenario} from '../../scenarios/scenario.ts';
import {isVerbose} from '../output/verbose.ts';

export const namesAll = (names: readonly string[]): boolean => names.some((name) => name.split(',').includes('all'));

/** Is this word the name of scenarios, the number of a known bug, or a file or folder of cases? Then it is no program. */
export const namesRuns = (word: string): boolean =>
  word.split(',').every((name) => name === 'all' || ALL_SCENARIOS.some((one) => one.name === name)) ||
  /^#?\d+$/.test(word) ||
  isCasePath(basename(word)) ||
  statSync(word, {throwIfNoEntry: false})?.isDirectory() === true;

/** The shipped cases that `all` has with `--release` or `--binary`; the others are printed. */
export async function shippedCasesIn(
  names: readonly string[],
  {overrides = []}: Pick<RunScenarioOptions, 'overrides'>,
): Promise<readonly string[]> {
  if (!namesAll(names)) return [];
  const chosen = overrides.filter(({path}) => path === 'cluster.release');
  const releases = releasesForCases(
    chosen.map(({value}) => String(value)),
    overrides.filter((one) => !chosen.includes(one)),
  );
  if (releases === undefined) console.error(NO_CASES_NOTE);
  const engine = engineOf({overrides});
  const found: string[] = [];
  for (const release of releases ?? []) {
    const cases = await casesOfAll(release, engine.program === 'model');
    for (const note of skippedCaseNotes([cases])) console.error(note);
    // With several binaries, a case runs on only one of them.
    for (const name of cases.names)
      if (chosen.length > 0 || releaseOn(await namedCase(name), engine) === release) found.push(name);
  }
  return found;
}

/**
 * `all` means `cases`, and the scenarios that can run with the options, such as --release; the others are printed. Throws InputError for an unknown
 * name.
 */
export function scenarioNames(
  names: readonly string[],
  options: RunScenarioOptions,
  cases: readonly string[] = [],
): string[] {
  const given = names.flatMap((name) => name.split(','));
  const namesOf = (name: string) => {
    if (isCasePath(name) && !name.endsWith('.json'))
      throw new InputError(`${name}: run takes either scenarios or files; run them apart, or use etcdsim campaign`);
    if (name !== 'all') return [findScenario(ALL_SCENARIOS, name).name];
    const possible = [...allWith(options, given), ...cases];
    return allInOrder(cases, engineOf(options)).filter((one) => possible.includes(one));
  };
  return [...new Set(given.flatMap(namesOf))];
}

function allWith(options: RunScenarioOptions, given: readonly string[]): string[] {
  const all = scenariosOfAll(engineOf(options)).map(({name}) => name);
  const possible = all.filter((name) => takes(name, options));
  // Then the options are wrong, and the first scenario says why.
  if (possible.length === 0) return all;
  const isSkipped = (name: string): boolean => !given.includes(name) && !possible.includes(name);
  const problems = KNOWN_PROBLEMS.map(({name}) => name).filter(isSkipped);
  const unfit = all.filter(isSkipped);
  const print = (reason: string, names: readonly string[]) => {
    if (names.length > 0) console.error(`skipped, because they ${reason}: ${names.join(', ')}`);
  };
  if (isVerbose()) {
    print('show known problems of etcd', problems);
    print('cannot run with these options (run one alone to see why)', unfit);
  } else if (unfit.length > 0) {
    console.error(
      `Skipping ${counted(unfit.length, 'scenario')} that cannot run with these options (--verbose lists them).`,
    );
  }
  return possible;
}

function takes(scenario: string, {seed, overrides = []}: RunScenarioOptions): boolean {
  try {
    requireRunnable(scenario, overrides, seed);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** What the user is told about the shipped cases that `all` omits on these releases. */
export function skippedCaseNotes(byRelease: readonly CasesOfAll[]): string[] {
  if (isVerbose()) return byRelease.flatMap(({notes}) => notes);
  const count = Math.max(0, ...byRelease.map(({skippedCount}) => skippedCount));
  if (count === 0) return [];
  const cases = `${byRelease.length > 1 ? 'up to ' : ''}${counted(count, 'shipped case')}`;
  return [`Skipping ${cases} that test a known bug of the release, or need another release (--verbose lists them).`];
}
