// cluster/protocol/generator/workloads.ts: workloads: the main subject of a section of a plan. Every workload also uses keys.
import type * as fc from 'fast-check';
import {type Features, odds} from './arbitraries.ts';
import {authAdminOp, authUseOp, usersOp} from './auth.ts';
import type {Op} from './call-sequence.ts';
import {clusterOp} from './cluster.ts';
import {concurrencyOp} from './concurrency.ts';
import {kvOp} from './kv.ts';
import {expiryOp, leaseOp} from './lease.ts';
import {maintenanceOp, moveLeaderOp} from './maintenance.ts';
import {quotaOp} from './quota.ts';
import {v2ExpiryOp, v2KeyOp, v2UserOp} from './v2.ts';
import {largeResponseOp, watchOp} from './watch.ts';

export interface Workload {
  readonly name: string;
  readonly weight: number;
  readonly arbitrary: fc.Arbitrary<Op>;
  /** Inserted between the others once in a while, from a separate source. */
  readonly seldom?: fc.Arbitrary<Op>;
}

/** How often an operation that takes seconds of real time occurs: one in N operations. */
const EXPIRY_ONE_IN = 1_500;
const MOVE_ONE_IN = 250;

/** The workloads of a plan, by default all but those that need a setting of their own. */
export function workloads(features: Features, names?: readonly string[]): Workload[] {
  return allWorkloads(features).filter(({name}) => names?.includes(name) ?? !OF_SETTINGS.includes(name));
}

const OF_SETTINGS = ['users', 'quota', 'v2 keys', 'v2 users'];

function allWorkloads(features: Features): Workload[] {
  const workload = (name: string, weight: number, arbitrary: fc.Arbitrary<Op>): Workload => ({
    name,
    weight,
    arbitrary: odds<Op>(
      [EXPIRY_ONE_IN * MOVE_ONE_IN, arbitrary],
      [MOVE_ONE_IN, expiryOp(features)],
      [EXPIRY_ONE_IN, moveLeaderOp(features)],
    ),
  });
  return [
    workload('keys', 10, kvOp(features)),
    {
      ...workload('watches', 10, watchOp(features)),
      ...(features.largeValues ? {seldom: largeResponseOp(features)} : {}),
    },
    workload('leases', 8, leaseOp(features)),
    workload('administration of users', 3, authAdminOp(features)),
    workload('authentication', 6, authUseOp(features)),
    workload('maintenance', 5, maintenanceOp(features)),
    workload('members', 3, clusterOp(features)),
    workload('locks and elections', 6, concurrencyOp(features)),
    workload('users', 20, usersOp(features)),
    workload('quota', 15, quotaOp(features)),
    {...workload('v2 keys', 40, v2KeyOp(features)), seldom: v2ExpiryOp(features)},
    workload('v2 users', 40, v2UserOp(features)),
  ];
}
