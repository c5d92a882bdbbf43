// explain/shrink/subjects.ts: the changes that remove a whole subject from a plan with listed requests.
// One of them saves the many trials in which its requests would go one by one.

import {DEFAULTS} from '../../base/defaults.ts';
import {withEachField} from '../../base/nested-fields.ts';
import type {PlannedCall, RequestGroup} from '../../cluster/requests/request-schema.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {walkPlan} from '../../scenarios/plan/walk-plan.ts';
import {call} from '../../scenarios/search/space/calls.ts';
import {READS} from './likely-requests.ts';
import type {Change} from './plan-changes.ts';
import {withEachCall} from './request-changes.ts';

const PUT = call('KV/Put', {key: 'p', value: 'v'});
/** What these do is more than an entry of the log. */
const NO_PLAIN_WRITES = /^Watch\/|^Health\/|Compact$|Defragment$|MoveLeader$|KeepAlive$/;

const timesOf = (one: PlannedCall): number => (one.op === 'call' ? (one.times ?? 1) : 1);
const isWrite = (one: PlannedCall): boolean =>
  one.op === 'call' && !READS.test(one.rpc) && !NO_PLAIN_WRITES.test(one.rpc);

/** Entries after which a follower that has missed them needs a snapshot. */
const backlogOf = ({cluster}: Plan): number => cluster.snapshotCount + cluster.snapshotCatchUpEntries + 2;

/** Requests that are repeated to move the log on stay as puts when their subject goes. */
const withoutRequests = (rpcs: RegExp): Change =>
  withEachCall((one) => {
    if (!rpcs.test('rpc' in one ? one.rpc : one.op)) return one;
    return isWrite(one) && timesOf(one) > 1 ? {...PUT, times: timesOf(one)} : undefined;
  });

const withoutField =
  (name: string, rest: Change): Change =>
  (plan) =>
    rest(walkPlan(plan, {call: (one) => withEachField(one, (key, value) => (key === name ? undefined : value))}));

export const withoutFlags: Change = ({
  cluster: {binaryFlags: _flags, goVariables: _variables, ...cluster},
  ...plan
}) => {
  const {walSegmentBytes, backendBatchLimit} = DEFAULTS.cluster;
  return {...plan, cluster: {...cluster, flags: {}, walSegmentBytes, backendBatchLimit}};
};

/** By the service whose requests they remove. */
export const SUBJECTS: Readonly<Record<string, Change>> = {
  Auth: withoutField('as', withoutRequests(/^Auth\//)),
  Lease: withoutField('lease', withoutRequests(/^(?:Lease|Lock|Election)\//)),
  Watch: withoutRequests(/^Watch\//),
  Cluster: withoutRequests(/^Cluster\//),
  Maintenance: withoutRequests(/^Maintenance\/(?!MoveLeader|Defragment)|^Health\/|^http$/),
};

/** The writes of each group become one line of plain puts, with enough of them for a snapshot if they were nearly enough. */
export const withPlainPuts: Change = (plan) => ({
  ...plan,
  requests: (plan.requests ?? []).map((group): RequestGroup => {
    const {calls} = group;
    const count = calls.filter(isWrite).reduce((sum, one) => sum + timesOf(one), 0);
    if (count < 3) return group;
    const times = 2 * count >= backlogOf(plan) ? backlogOf(plan) : count;
    const last = calls.findLastIndex(isWrite);
    return {...group, calls: calls.flatMap((one, at) => (at === last ? {...PUT, times} : isWrite(one) ? [] : one))};
  }),
});
