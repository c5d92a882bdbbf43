// runs/jobs/run-on-binaries.ts: runs a plan on real etcd binaries in real time: the phases, clients, faults and checks of a simulated run.

import {setTimeout as sleepMs} from 'node:timers/promises';
import {InputError} from '../../base/input-error.ts';
import type {Phases} from '../../cluster/control/end/phases.ts';
import {withKeyFile} from '../../cluster/engines/real/key-file.ts';
import {RealCluster} from '../../cluster/engines/real/real-cluster.ts';
import {onRealMembers} from '../../history/engine.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {Run} from '../../scenarios/plan/run.ts';
import type {RunOrigin, RunOutcome} from '../../scenarios/plan/run-plan.ts';
import {recordOf} from '../../scenarios/plan/run-plan.ts';
import {requireBinaries} from '../../scenarios/runnable.ts';

/** How often a run looks for findings. */
const LOOK_EVERY_MS = 5;
/** Real runs are never equal. */
const NO_DIGEST = '0000000000000000';

/**
 * Runs a plan on real binaries (paths by release) and judges it. Faults that only simulated members can have do
 * nothing, and the record says so. Throws InputError if a binary is missing.
 */
export async function runPlanOnBinaries(
  plan: Plan,
  etcd: Readonly<Record<string, string>>,
  origin: RunOrigin,
): Promise<Omit<RunOutcome, 'trace' | 'acts'>> {
  if (origin.plant !== undefined)
    throw new InputError('--plant and --real-time cannot be combined: plants are defects of simulated members');
  requireBinaries(plan, onRealMembers(etcd));
  return withKeyFile((directory) => runIn(directory, plan, etcd, origin));
}

async function runIn(
  directory: string,
  plan: Plan,
  etcd: Readonly<Record<string, string>>,
  origin: RunOrigin,
): Promise<Omit<RunOutcome, 'trace' | 'acts'>> {
  const port = await RealCluster.open(etcd, {seed: origin.seed, directory});
  try {
    const run = new Run(plan, port, {comparison: origin.comparison});
    await playReal(run.phases(), port, () => !run.hasFinding());
    await playReal(run.end.read(), port, () => true);
    const record = recordOf(run, plan, origin, {
      isWhole: true,
      eventCount: 0,
      marks: Object.fromEntries(port.marks),
      digest: NO_DIGEST,
    });
    return {record, operator: run.operator};
  } finally {
    port.close();
  }
}

/** Lets real time pass up to the times that the phases want. */
async function playReal(phases: Phases, port: RealCluster, mayContinue: () => boolean): Promise<void> {
  for (let next = phases.next(); next.done !== true; next = phases.next(mayContinue())) {
    const {untilUs} = next.value;
    while (port.nowUs() < untilUs && mayContinue()) {
      await sleepMs(Math.max(0, Math.min(LOOK_EVERY_MS, (untilUs - port.nowUs()) / 1000)));
    }
  }
}
