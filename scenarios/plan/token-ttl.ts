// scenarios/plan/token-ttl.ts: how long the members of a plan keep a token that is not used.

import {apiCallsOf} from '../../cluster/clients/requests/request-schema.ts';
import {hasUsers} from '../../cluster/clients/traffic/users.ts';
import {commonTokenTtlUs} from '../../cluster/control/end/promised-settings.ts';
import type {Plan} from './plan-schema.ts';
import {releasesOf} from './plan-schema.ts';

/** In microseconds. Undefined: the plan has no users, or not all members have simple tokens that end after the same time. */
export function tokenTtlOf({
  cluster,
  steps,
  traffic,
  requests,
}: Pick<Plan, 'cluster' | 'steps' | 'traffic' | 'requests'>): number | undefined {
  if (!hasUsers(traffic) && !apiCallsOf(requests).some(({rpc}) => rpc === 'Auth/AuthEnable')) return undefined;
  return commonTokenTtlUs(releasesOf({cluster, steps}).map((release) => ({release, flags: cluster.flags})));
}
