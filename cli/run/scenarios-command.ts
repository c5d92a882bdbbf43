// cli/run/scenarios-command.ts: `etcdsim scenarios [show <name>]`: what there is to run, and the plan that a seed draws.

import {describeStep} from '../../history/operator-step.ts';
import {
  ALL_SCENARIOS,
  BINARY_SCENARIOS,
  KNOWN_PROBLEMS,
  PROGRAM_SCENARIOS,
  SCENARIOS,
} from '../../scenarios/catalog.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import type {Scenario} from '../../scenarios/scenario.ts';
import {findScenario} from '../../scenarios/scenario.ts';
import type {PathGiven} from '../options/release-path.ts';
import {withPath} from '../options/release-path.ts';
import {parseSeed} from '../options/values.ts';
import {tableLines} from '../output/table.ts';

/** Lists the scenarios; known problems of etcd are a group of their own. */
export function scenariosCommand({json = false}: {readonly json?: boolean}): number {
  if (json) {
    const list = ALL_SCENARIOS.map(({name, summary, promise, knownProblem}) => ({
      name,
      summary,
      promise,
      knownProblem,
    }));
    console.log(JSON.stringify(list));
    return 0;
  }
  const width = Math.max(...ALL_SCENARIOS.map(({name}) => name.length)) + 2;
  const print = (scenario: Scenario) => {
    const [first = '', ...others] = linesOf(scenario);
    console.log(`${scenario.name.padEnd(width)}${first}`);
    for (const line of others) console.log(`${' '.repeat(width)}${line}`);
  };
  for (const scenario of SCENARIOS) print(scenario);
  console.log('\nOnly with --binary:\n');
  for (const scenario of BINARY_SCENARIOS) print(scenario);
  console.log('\nOnly with your program:\n');
  for (const scenario of PROGRAM_SCENARIOS) print(scenario);
  console.log("\nKnown problems of etcd (not part of 'all'):\n");
  for (const scenario of KNOWN_PROBLEMS) print(scenario);
  return 0;
}

function linesOf({summary, promise, knownProblem}: Scenario): string[] {
  const lines = [summary, `must hold: ${promise}`];
  if (knownProblem === undefined) return lines;
  const {problem, workaround, workaroundScenario} = knownProblem;
  return [...lines, `problem: ${problem}`, `workaround: ${workaround}; scenario ${workaroundScenario} does that`];
}

/** Options of `show`, as they are typed. */
interface ShowOptions extends PathGiven {
  readonly seed?: string;
  readonly json?: boolean;
  readonly clusterHistory?: string;
}

/** Shows one scenario with the plan of a seed. */
export function scenarioShowCommand(name: string, given: ShowOptions): number {
  const {seed = '1', json = false, path, clusterHistory} = withPath(given);
  const scenario = findScenario(ALL_SCENARIOS, name);
  const {summary, promise, knownProblem} = scenario;
  const choice = Object.entries({path, history: clusterHistory}).flatMap(([what, value]) =>
    value === undefined ? [] : [{path: what, value}],
  );
  const plan = planOf(name, {seed: parseSeed(seed), overrides: choice});
  if (json) {
    console.log(JSON.stringify({name, summary, promise, knownProblem, plan}));
    return 0;
  }
  console.log(`${name}: ${linesOf(scenario).join('\n')}\n`);
  const {memberCount, release} = plan.cluster;
  const {clientCount, keyCount, operationsPerSecond} = plan.traffic;
  console.log(
    `seed ${seed} generates ${memberCount} members of ${release}, ${clientCount} clients on ${keyCount} keys at ${operationsPerSecond} operations/s for ${plan.safetyUs / 1e6} s:`,
  );
  const rows = plan.faults.map(({kind, atUs, durationUs, target, ...rest}) => [
    kind,
    `${(atUs / 1e6).toFixed(3)} s`,
    `${(durationUs / 1e6).toFixed(3)} s`,
    'count' in target ? `${target.count} ${target.who}` : target.who,
    Object.entries(rest)
      .map(([key, value]) => `${key}=${String(value)}`)
      .join(' '),
  ]);
  for (const line of tableLines(['fault', 'at', 'for', 'target', ''], rows)) console.log(line);
  if (plan.steps.length > 0) console.log(`\nhistory ${plan.history}; steps, each when the one before is done:`);
  for (const [index, step] of plan.steps.entries()) console.log(`${String(index).padStart(3)}. ${describeStep(step)}`);
  console.log('\nThe whole plan as JSON: add --json');
  return 0;
}
