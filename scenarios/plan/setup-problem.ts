// scenarios/plan/setup-problem.ts: what keeps a plan from running on the user's binaries: a tool that is not next to them, or
// a flag that they lack. That is never a verdict about etcd.

import {SetupProblem} from '../../base/input-error.ts';
import {similarNames} from '../../base/nearest.ts';
import {needsBinaryFor} from '../../cluster/clients/intermediary/intermediary.ts';
import {locateBuild, noDriverIn} from '../../cluster/engines/binary/build-file.ts';
import {restoreTools, toolNextTo} from '../../cluster/engines/binary/tool-commands.ts';
import type {Engine} from '../../history/engine.ts';
import type {Build} from '../../history/overrides.ts';
import {usesDriver} from '../../history/uses-driver.ts';
import {FAILPOINT_NAMES} from '../../server-core/release/failpoints.ts';
import {hasRaceDetector} from '../../sim/linux/executable/go-build.ts';
import {requireFlags} from './binary-flags.ts';
import {newestReleaseOf, type Plan} from './plan-schema.ts';

function problemIn(check: () => unknown): SetupProblem | undefined {
  try {
    check();
    return undefined;
  } catch (error) {
    if (error instanceof SetupProblem) return error;
    throw error;
  }
}

/** The error that a restore with this binary would give; undefined: it has the tool. */
export const missingRestoreTool = (release: string, build: Build): SetupProblem | undefined =>
  problemIn(() => toolNextTo(locateBuild(build), {name: 'snapshot-restore', release, tools: restoreTools(release)}));

export function missingTool({steps}: Plan, builds: Readonly<Record<string, Build>>): SetupProblem | undefined {
  const restoring = steps.flatMap((step) => (step.kind === 'snapshot-restore' ? [step.release] : []));
  return restoring.map((release) => builds[release] && missingRestoreTool(release, builds[release])).find(Boolean);
}

/** Why this engine cannot start the client or proxy that the plan needs; undefined: it can. */
export function missingIntermediary(plan: Plan, engine: Engine): SetupProblem | undefined {
  if (engine.program === 'model' || engine.clock === 'real')
    return plan.through && needsBinaryFor(plan.through.program);
  const build = engine.binaries[newestReleaseOf(plan)];
  return usesDriver(plan) && build !== undefined && build.driver === undefined ? noDriverIn(build) : undefined;
}

/** A plan is also run on binaries that lack its failpoint, such as a baseline. Its record then says that the fault was idle. */
function unknownFailpoint({faults}: Plan, engine: Engine): SetupProblem | undefined {
  const names = faults.flatMap((fault) => (fault.kind === 'failpoint' ? fault.name : []));
  const [unknown] = new Set(names).difference(new Set(FAILPOINT_NAMES));
  if (unknown === undefined || engine.program === 'binary') return undefined;
  const near = similarNames(unknown, FAILPOINT_NAMES, 3).join(', ');
  return new SetupProblem(
    `faults: the model has no failpoint '${unknown}'; ${near ? `nearest: ${near}` : 'see docs/plans.md'}`,
  );
}

export function setupProblemOf(plan: Plan, engine: Engine): SetupProblem | undefined {
  const missing = missingIntermediary(plan, engine) ?? unknownFailpoint(plan, engine);
  if (missing !== undefined || engine.program === 'model' || engine.clock === 'real') return missing;
  const hasDetector = (): boolean => Object.values(engine.binaries).some((one) => hasRaceDetector(locateBuild(one)));
  const needsDetector = engine.only?.some(({as}) => as === 'race') === true;
  if (needsDetector && engine.client === undefined && !hasDetector())
    return new SetupProblem('--fail-on race: no binary was built with -race, so none can show a data race');
  if (plan.tls !== undefined && engine.client?.tls !== undefined)
    return new SetupProblem("tls: the members already have the certificates for your program; remove the plan's `tls`");
  return missingTool(plan, engine.binaries) ?? problemIn(() => requireFlags(plan, engine.binaries));
}
