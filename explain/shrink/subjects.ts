// explain/shrink/subjects.ts: the changes that remove a whole subject from a plan with listed requests.
// One of them saves the many trials in which its requests would go one by one.

import {DEFAULTS} from '../../base/defaults.ts';
import {withEachField} from '../../base/nested-fields.ts';
import {canChange, onlyReads, serviceOf} from '../../base/rpcs.ts';
import {
  type ApiCall,
  apiCallsOf,
  isApiCall,
  type PlannedCall,
  type RequestGroup,
} from '../../cluster/clients/requests/request-schema.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isRepeated} from '../../scenarios/plan/repetitions.ts';
import {walkPlan} from '../../scenarios/plan/walk-plan.ts';
import {call} from '../../scenarios/search/space/calls.ts';
import {isAboutUsers} from '../cause/failure.ts';
import {guessesFor} from './likely-requests.ts';
import type {Change} from './plan-changes.ts';
import {onlyCalls, withEachCall, withSilentClients} from './request-changes.ts';

const PUT = call('KV/Put', {key: 'p', value: 'v'});
/** What these do is more than an entry of the log. */
const isMoreThanEntry = (rpc: string): boolean => canChange(rpc, 'history', 'file', 'leader', 'timers');

const timesOf = (one: PlannedCall): number => (one.op === 'call' ? (one.times ?? 1) : 1);
const isWrite = (one: PlannedCall): boolean => one.op === 'call' && !onlyReads(one.rpc) && !isMoreThanEntry(one.rpc);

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
  cluster: {binaryFlags: _flags, goVariables: _variables, loweredLimits: _limits, ...cluster},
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

const namesRoot = ({request = {}}: ApiCall): boolean =>
  [request['name'], request['user'], request['role']].every((name) => name === undefined || name === 'root');

/** Authentication stays on, and root sends everything. */
const withoutOtherUsers: Change = withEachCall((one) => {
  if (!isApiCall(one)) return one;
  if (one.rpc.startsWith('Auth/')) return namesRoot(one) ? one : undefined;
  const {as: _as, ...ofRoot} = one;
  return ofRoot;
});

/**
 * For a plan whose racing requests are repeated. Of the other requests, only those stay that bring the cluster into its
 * situation: the choice of the leader, writes that move the log on, and calls of the services that the finding is about.
 */
export function withBareSituation(record: RunRecord): Change {
  const {services} = guessesFor(record);
  const keptOf = (one: PlannedCall): PlannedCall[] => {
    if (!isApiCall(one)) return [];
    if (serviceOf(one.rpc) === 'KV') return isWrite(one) && timesOf(one) > 1 ? [{...PUT, times: timesOf(one)}] : [];
    return one.rpc === 'Maintenance/MoveLeader' || services.has(serviceOf(one.rpc)) ? [one] : [];
  };
  return (plan) => {
    const groups = (plan.requests ?? []).flatMap((group) => {
      if (isRepeated(group, plan)) return [group];
      return group.when?.state === undefined ? [{...group, calls: group.calls.flatMap(keptOf)}] : [];
    });
    return {...plan, requests: groups.filter(({calls}) => calls.length > 0)};
  };
}

/** Each removes something that the finding of the run is not about. */
export function unlikelySubjects(record: RunRecord): Change[] {
  const {isNoRead, services} = guessesFor(record);
  const others = Object.entries(SUBJECTS).flatMap(([service, change]) => (services.has(service) ? [] : [change]));
  const users = record.findings.some(isAboutUsers) ? [] : [withoutOtherUsers];
  return [...others, ...users, onlyCalls(isNoRead), withSilentClients];
}

/** The writes of each group become one line of plain puts, with enough of them for a snapshot if they were nearly enough. */
export const withPlainPuts: Change = (plan) => ({
  ...plan,
  requests: (plan.requests ?? []).map((group): RequestGroup => {
    const {calls} = group;
    const count = calls.filter(isWrite).reduce((sum, one) => sum + timesOf(one), 0);
    // Without its users, the rest of the plan would be another one.
    if (count < 3 || apiCallsOf([group]).some(({rpc}) => rpc === 'Auth/AuthEnable')) return group;
    const times = 2 * count >= backlogOf(plan) ? backlogOf(plan) : count;
    const last = calls.findLastIndex(isWrite);
    return {...group, calls: calls.flatMap((one, at) => (at === last ? {...PUT, times} : isWrite(one) ? [] : one))};
  }),
});
