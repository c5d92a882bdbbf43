// cli/scenario-names.ts: the scenarios that the arguments of `run` name.
import {InputError} from '../base/input-error.ts';
import {ALL_SCENARIOS, KNOWN_PROBLEMS, SCENARIOS} from '../scenarios/catalog.ts';
import type {RunScenarioOptions} from '../scenarios/run-scenario.ts';
import {planOf} from '../scenarios/run-scenario.ts';
import {findScenario} from '../scenarios/scenario.ts';

/** `all` means those that can run with the options, such as --release; the others are printed. Throws InputError for an unknown name. */
export function scenarioNames(names: readonly string[], options: RunScenarioOptions): string[] {
  const given = names.flatMap((name) => name.split(','));
  const namesOf = (name: string) =>
    name === 'all' ? allWith(options, given) : [findScenario(ALL_SCENARIOS, name).name];
  return [...new Set(given.flatMap(namesOf))];
}

function allWith(options: RunScenarioOptions, given: readonly string[]): string[] {
  const all = SCENARIOS.map(({name}) => name);
  const possible = all.filter((name) => takes(name, options));
  // Then the options are wrong, and the first scenario says why.
  if (possible.length === 0) return all;
  const print = (reason: string, names: readonly string[]) => {
    const leftOut = names.filter((name) => !given.includes(name) && !possible.includes(name));
    if (leftOut.length > 0) console.error(`not part of 'all', because they ${reason}: ${leftOut.join(', ')}`);
  };
  print(
    'show known problems of etcd',
    KNOWN_PROBLEMS.map(({name}) => name),
  );
  print('cannot run with these options (run one alone to see why)', all);
  return possible;
}

function takes(scenario: string, options: RunScenarioOptions): boolean {
  try {
    planOf(scenario, options);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}
