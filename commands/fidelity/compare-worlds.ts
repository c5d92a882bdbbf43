// commands/fidelity/compare-worlds.ts: runs the steps of a plan on real binaries and in the simulation, and compares what the members report after each
// step. Faults are left to each world's own run: their moments would never be the same.
import {InputError} from '../../base/input-error.ts';
import type {SeenStep} from '../../cluster/operator/look.ts';
import {LOOK_FIELDS} from '../../cluster/operator/look.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runPlanOnBinaries} from '../../runs/jobs/run-on-binaries.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {RunOutcome} from '../../scenarios/plan/run-plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';

/** Something that the two worlds report differently. */
export interface WorldDifference {
  /** Number of the step, from 0. */
  readonly step: number;
  readonly text: string;
  /** Empty: about the step itself. */
  readonly member: string;
  readonly field: string;
  readonly real: string;
  readonly simulated: string;
}

/** The same steps in both worlds. */
export interface WorldComparison {
  readonly real: RunRecord;
  readonly simulated: RunRecord;
  /** As the real members reported them. */
  readonly steps: readonly SeenStep[];
  readonly differences: readonly WorldDifference[];
}

/** Runs the plan without its faults in both worlds. `etcd`: paths of binaries by release. Throws InputError. */
export async function compareWorlds(
  drawn: Plan,
  etcd: Readonly<Record<string, string>>,
  seed: number,
): Promise<WorldComparison> {
  if (drawn.steps.length === 0) {
    throw new InputError(
      `--compare compares what members report after each step, and ${drawn.scenario} has no steps; rolling-upgrade has some`,
    );
  }
  return comparisonOf(await runInBothWorlds({...drawn, faults: []}, etcd, seed));
}

export type WorldRun = Pick<RunOutcome, 'record' | 'operator'>;
export type BothWorlds = Readonly<Record<'real' | 'simulated', WorldRun>>;

/** Runs the plan on real members, and then on simulated ones, whose steps are about the same members. */
async function runInBothWorlds(plan: Plan, etcd: Readonly<Record<string, string>>, seed: number): Promise<BothWorlds> {
  const real = await runPlanOnBinaries(plan, etcd, {seed, comparison: {}});
  const simulated = runPlan(plan, {seed, comparison: {targets: real.operator.targets}});
  return {real, simulated};
}

function comparisonOf({real, simulated}: BothWorlds): WorldComparison {
  const steps = real.operator.seen;
  const differences = differencesOf(steps, simulated.operator.seen);
  return {real: real.record, simulated: simulated.record, steps, differences};
}

const NOT_REACHED = 'not reached';

/** All differences in the order of the steps; if one world stopped, the first step that it did not reach. */
export function differencesOf(real: readonly SeenStep[], simulated: readonly SeenStep[]): WorldDifference[] {
  const differences: WorldDifference[] = [];
  for (let step = 0; step < Math.max(real.length, simulated.length); step++) {
    const [a, b] = [real[step], simulated[step]];
    const text = a?.text ?? b?.text ?? '';
    const add = (member: string, field: string, left = '', right = ''): void => {
      if (left !== right) differences.push({step, text, member, field, real: left, simulated: right});
    };
    add('', 'outcome', a?.outcome ?? NOT_REACHED, b?.outcome ?? NOT_REACHED);
    if (a === undefined || b === undefined) break;
    for (const {name} of a.members) {
      const [left, right] = [a, b].map((seen) => seen.members.find((member) => member.name === name));
      for (const field of LOOK_FIELDS) add(name, field, left?.[field], right?.[field]);
    }
  }
  return differences;
}
