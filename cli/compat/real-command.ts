// cli/compat/real-command.ts: `etcdsim real …`: the comparison of `run … --compare`, with the options and the JSON document of etcdsim 0.1.
import {randomInt} from 'node:crypto';
import {InputError} from '../../base/input-error.ts';
import {joiningNames} from '../../cluster/setup/steps/steps.ts';
import type {BothWorlds, WorldRun} from '../../commands/fidelity/compare-worlds.ts';
import {comparisonOf, runInBothWorlds} from '../../commands/fidelity/compare-worlds.ts';
import {readPlan} from '../../runs/jobs/plan-file.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {initialNames, releasesOf} from '../../scenarios/plan/plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {comparisonLines, exitCodeOfComparison} from '../compare/compare-run.ts';
import {parseBinary, parseSeed} from '../options/values.ts';
import type {Direction} from './real-plans.ts';
import {rollingPlan, withKillsAsSteps} from './real-plans.ts';

/** Options as typed by the user. */
export interface RealGiven {
  readonly etcd: readonly string[];
  readonly seed?: string;
  readonly json?: boolean;
  readonly members?: string;
  readonly kill?: boolean;
  readonly plan?: string;
}

/** `real rolling-upgrade` and `real rolling-downgrade`; returns the exit code. */
export async function realRolling(direction: Direction, given: RealGiven): Promise<number> {
  const {members = '3', kill = false} = given;
  const path = Object.keys(binariesOf(given));
  if (path.length < 2) {
    const order = direction === 'upgrade' ? 'oldest' : 'newest';
    throw new InputError(
      `--real-time: give at least two releases, the ${order} first, each as in --real-time 3.5.16=PATH`,
    );
  }
  if (!['1', '3', '5'].includes(members)) throw new InputError(`--members ${members}: takes 1, 3 or 5`);
  const seed = seedOf(given);
  const plan = rollingPlan(direction, {path, memberCount: Number(members), seed, how: kill ? 'kill' : 'stop'});
  return compare(`rolling ${direction}`, plan, seed, given);
}

/** `real run`; returns the exit code. */
export async function realRun(given: RealGiven): Promise<number> {
  if (given.plan === undefined) throw new InputError('real run: no plan given: add --plan FILE');
  const seed = seedOf(given);
  const {scenario, override} = readPlan(given.plan);
  const plan = withKillsAsSteps(planOf(scenario, {seed, overrides: [override]}), seed, given.plan);
  return compare(`plan of ${scenario}`, plan, seed, given);
}

const seedOf = ({seed}: RealGiven): number => (seed === undefined ? randomInt(2 ** 31) : parseSeed(seed));

/** Paths by release, in the given order. */
function binariesOf({etcd}: RealGiven): Record<string, string> {
  const binaries: Record<string, string> = {};
  for (const text of etcd) {
    const {release, path} = parseBinary(text);
    if (release in binaries) throw new InputError(`--real-time ${text}: ${release} is named twice`);
    binaries[release] = path;
  }
  return binaries;
}

async function compare(title: string, plan: Plan, seed: number, given: RealGiven): Promise<number> {
  const worlds = await runInBothWorlds(plan, binariesOf(given), seed);
  const comparison = comparisonOf(worlds);
  if (given.json === true) console.log(JSON.stringify(documentOf(title, plan, worlds), undefined, 2));
  else for (const line of comparisonLines(plan, seed, comparison)) console.log(line);
  return exitCodeOfComparison(comparison);
}

function documentOf(title: string, plan: Plan, worlds: BothWorlds): object {
  const {steps, cluster} = plan;
  const founders = initialNames(plan);
  return {
    plan: {
      title,
      seed: worlds.real.record.seed,
      path: releasesOf(plan),
      founders,
      joiners: joiningNames(steps, founders),
      steps,
      snapshotCount: cluster.snapshotCount,
      flags: cluster.flags,
    },
    runs: [runOf('real', worlds.real), runOf('simulated', worlds.simulated)],
    differences: comparisonOf(worlds).differences,
  };
}

function runOf(world: string, {record, operator}: WorldRun): object {
  const {operations, watches = [], timeline, settled, statistics, verdict, findings} = record;
  const run = {
    world,
    steps: operator.seen.map((step) => ({
      ...step,
      members: step.members.map((look) => ({...look, memberList: look.members})),
    })),
    operations,
    watches,
    // If the cluster never became idle, no watch is known to have received anything.
    restRevision: settled?.revision ?? 0,
    refusals: timeline.flatMap((event) =>
      event.kind === 'stop' && event.how === 'panic' ? (event.message ?? []) : [],
    ),
    leaders: operator.targets,
    tookMs: Math.round(statistics.simulatedUs / 1000),
  };
  return {run, verdict, findings};
}
