// runs/results/client-evidence.ts: whether a search may pass without etcd's Go client. A binary that comes without its
// source has no client to test. A checkout whose client does not compile has one, and nothing is known about it.
import {canHaveDriver} from '../../cluster/engines/binary/driver/find-driver.ts';
import type {Evidence} from '../../history/conclusion.ts';
import {type Build, buildsIn, type PlanOverride} from '../../history/overrides.ts';

/** The search takes the client of the newest build. Undefined: that has a driver, or its release cannot have one. */
function buildWithUntestedClient(overrides: readonly PlanOverride[]): Build | undefined {
  const build = Object.values(buildsIn(overrides) ?? {}).at(-1);
  return build?.withoutDriver !== undefined && canHaveDriver(build.version) ? build : undefined;
}

export function evidenceOfClient(overrides: readonly PlanOverride[], {requiresAll = false} = {}): Evidence[] {
  const build = buildWithUntestedClient(overrides);
  if (build === undefined || !(requiresAll || build.isClientBroken === true)) return [];
  const advice = build.isClientBroken === true ? 'make its driver compile' : 'give it a driver, or drop --require-all';
  return [{count: 0, lack: 'the Go client and TLS were not tested', advice}];
}
