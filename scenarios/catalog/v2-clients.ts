// Clients of the v2 API, which releases up to 3.5 have, while members fail.

import * as fc from 'fast-check';
import {InputError} from '../../base/input-error.ts';
import {SECOND_US} from '../../base/time-units.ts';
import {isSince} from '../../server-core/release/release.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {scenario} from '../scenario.ts';
import {planArbitrary} from '../search/draw.ts';
import {steadyFaults} from '../search/steady-faults.ts';
import {SWARM} from './steady-presets.ts';

const name = 'v2-clients';
const safetyUs = 10 * SECOND_US;
const RELEASES = ['3.0.17', '3.2.32', '3.3.27', newestOf('3.4'), newestOf('3.5')];

/** The API is off by default from 3.4 on. With any other stage, a member of 3.5 exits when it reads keys of this API from a snapshot. */
export function flagsForV2(release: string): Readonly<Record<string, string>> {
  const enabled = isSince(release, '3.4.0') ? {'enable-v2': 'true'} : {};
  return isSince(release, '3.5.0') ? {...enabled, 'v2-deprecation': 'not-yet'} : enabled;
}

export const v2Clients = scenario({
  name,
  summary: 'clients of the v2 API, in releases from 3.0 to 3.5, during the faults of swarm',
  promise: 'writes and quorum reads are linearizable, and watches omit no event',
  hasPlainTraffic: true,
  plansFor: (choice) => {
    if (choice.release !== undefined && isSince(choice.release, '3.6.0'))
      throw new InputError(`--release ${choice.release}: has no v2 API; ${name} takes 3.0 to 3.5`);
    const releases = choice.release === undefined ? RELEASES : [choice.release];
    // A single member of most of these releases acknowledges writes before they are stored (#14370).
    const parts = {scenario: name, memberCounts: [3, 3, 5], safetyUs, faults: steadyFaults(SWARM, safetyUs)};
    return fc
      .constantFrom(...releases.map((release) => planArbitrary(parts, {...choice, release})))
      .chain((plans) => plans)
      .map(({cluster, traffic, ...plan}) => ({
        ...plan,
        cluster: {...cluster, flags: flagsForV2(cluster.release)},
        // Old releases lose events of v3 watches, which other scenarios show.
        traffic: {...traffic, watcherCount: 0, workloads: {v2Users: 3}},
      }));
  },
});
