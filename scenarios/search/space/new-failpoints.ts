// scenarios/search/space/new-failpoints.ts: moves some faults of a complete plan to failpoints that only the binary has. No situation
// knows the way to those. But etcd names a failpoint after its work, so a known one with a word in common is mostly near.
import type {Random} from '../../../base/random.ts';
import {locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import type {Engine} from '../../../history/engine.ts';
import {FAILPOINT_NAMES} from '../../../server-core/release/failpoints.ts';
import {failpointsOf} from '../../../sim/linux/traps/gofail.ts';
import type {Plan} from '../../plan/plan-schema.ts';
import {oneIn} from './odds.ts';

/** Those that the binaries have, and the model lacks. */
export function newFailpointsOf(engine: Engine): string[] {
  const builds = engine.program === 'binary' && engine.clock === 'virtual' ? Object.values(engine.binaries) : [];
  // As for its API, a build without flags has not been examined.
  const examined = builds.filter(({hasFailpoints, flags}) => hasFailpoints === true && flags !== undefined);
  const names = examined.flatMap((build) => failpointsOf(locateBuild(build)));
  return [...new Set(names).difference(new Set(FAILPOINT_NAMES))];
}

const wordsOf = (name: string): Set<string> =>
  new Set(name.split(/(?=[A-Z][a-z])/).map((word) => word.toLowerCase())).difference(new Set(['before', 'after']));

export function withNewFailpoints(plan: Plan, names: readonly string[], random: Random): Plan {
  if (names.length === 0) return plan;
  const faults = plan.faults.map((fault) => {
    if (fault.kind !== 'failpoint' || fault.how === 'error') return fault;
    const near = names.filter((name) => !wordsOf(name).isDisjointFrom(wordsOf(fault.name)));
    if (near.length > 0 && oneIn(random, 3)) return {...fault, name: random.pick(near)};
    return oneIn(random, 10) ? {...fault, name: random.pick(names)} : fault;
  });
  return {...plan, faults};
}
