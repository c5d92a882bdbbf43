// library/journal/expected-endpoints.ts: what a case that waits for its members expects of each of them.
import type {Endpoint} from '../../cluster/operator/health.ts';
import type {ClusterPort, StartSpec} from '../../cluster/port.ts';
import type {Releases} from './inputs.ts';

/** As a flag or a variable, for whichever release. */
const ENABLE_V2 = /enable[-_]v2$/i;

/** `specs`: how each member was last started. */
export const expectedEndpoints = (
  port: ClusterPort,
  releases: Releases,
  specs: ReadonlyMap<string, StartSpec>,
): Endpoint[] =>
  Object.entries(releases).map(([name, release]) => ({
    name,
    release,
    version: port.versionOf(release),
    isVoter: true,
    servesV2: Object.keys(specs.get(name)?.flags ?? {}).some((flag) => ENABLE_V2.test(flag)),
  }));
