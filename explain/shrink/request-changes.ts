// explain/shrink/request-changes.ts: the changes that remove or simplify the requests that a plan lists. shrink-requests.ts has their order.

import {isDeepStrictEqual} from 'node:util';
import type {Part} from '../../base/halves.ts';
import {isApiCall, type PlannedCall, type RequestGroup} from '../../cluster/clients/requests/request-schema.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {Change} from './plan-changes.ts';
import {bareMessage, operationsIn, simplerMessages} from './simpler-message.ts';

export const callsOf = ({requests = []}: Plan): PlannedCall[] => requests.flatMap(({calls}) => calls);

/** `place` counts through the calls of all groups. `change` returns undefined for a call that is removed. */
export const withEachCall =
  (change: (call: PlannedCall, place: number) => PlannedCall | undefined): Change =>
  (plan) => {
    let place = 0;
    const groups = (plan.requests ?? []).map((group) => {
      const calls = group.calls.flatMap((call) => change(call, place++) ?? []);
      return {...group, calls: calls.slice(0, calls.findLastIndex(({op}) => op !== 'sleep') + 1)};
    });
    return {...plan, requests: groups.filter(({calls}) => calls.length > 0)};
  };

export const onlyCalls = (isKept: (call: PlannedCall) => boolean): Change =>
  withEachCall((call) => (isKept(call) ? call : undefined));

export const withoutCalls = ({start, end}: Part): Change =>
  withEachCall((call, place) => (place >= start && place < end ? undefined : call));

/** The other clients send nothing until they must show progress at the end. */
export const withSilentClients: Change = (plan) => {
  const none = {workloads: {}, watcherCount: 0, leaseHolderCount: 0};
  return {...plan, traffic: {...plan.traffic, ...none, clientCount: 1, keyCount: 1, operationsPerSecond: 0.001}};
};

/** Each request is sent once, and its client waits for the response. */
export const withoutOptions: Change = withEachCall((call) => {
  if (call.op !== 'call') return call;
  const {times: _times, timeoutUs: _timeoutUs, requireLeader: _requireLeader, ...plain} = call;
  return plain;
});

const FEW_TIMES = 6;
const OPTIONS: readonly string[] = ['times', 'timeoutUs', 'detached', 'requireLeader', 'as', 'windowBytes'];

/** Each has one change, except the first ones, which try to do without most of the call. */
export function simplerCalls(call: PlannedCall): PlannedCall[] {
  if (call.op === 'sleep') return call.us > 2_000 ? [{...call, us: Math.round(call.us / 4)}] : [];
  if (call.op === 'connect') return call.sends.map((_, at) => ({...call, sends: call.sends.toSpliced(at, 1)}));
  if (!isApiCall(call)) return [];
  const {request = {}, rpc} = call;
  const entries = Object.entries(call);
  const withoutOne = OPTIONS.filter((name) => name in call).map(
    (name) => Object.fromEntries(entries.filter(([other]) => other !== name)) as PlannedCall,
  );
  const {times = 1} = call;
  // The least number that fills a log or a batch with one seed is too small for others.
  const fewer = [2, Math.ceil(times / 2), ...(times <= FEW_TIMES ? [times - 1] : [])].filter(
    (count) => count > 1 && count < times,
  );
  const bare = bareMessage(request);
  const isWorthBare = Object.keys(request).length > Object.keys(bare).length + 1 && rpc !== 'KV/Txn';
  return [
    ...(rpc === 'KV/Txn' ? operationsIn(request).map((operation) => ({...call, ...operation})) : []),
    ...(isWorthBare ? [{...call, request: bare}] : []),
    ...withoutOne,
    // Equal requests are one line in the list of actions.
    ...(times > 2 && typeof request['value'] === 'object' ? [{...call, request: {...request, value: 'v'}}] : []),
    ...fewer.map((count) => ({...call, times: count})),
    ...simplerMessages(request).map((simpler) => ({...call, request: simpler})),
  ];
}

/** `members`: the names of the run's members. */
export function simplerGroups(group: RequestGroup, members: readonly string[]): RequestGroup[] {
  const {when, repeats, ...timed} = group;
  const {roams, ...settled} = group;
  const {target} = group;
  const alone = members.map((name) => ({who: 'named' as const, names: [name]}));
  const isSeveral = target.who === 'all' || (target.who === 'named' && target.names.length > 1);
  return [
    ...(when === undefined ? [] : target.who === 'same' ? alone.map((one) => ({...timed, target: one})) : [timed]),
    ...(repeats === undefined || when === undefined ? [] : [{...timed, when}]),
    ...(roams === undefined ? [] : [settled]),
    ...(isSeveral ? alone.map((one) => ({...group, target: one})) : []),
  ];
}

/** The calls of the group follow those of the one before it, so that no timing decides their order. */
export const joinedWithEarlier =
  (index: number): Change =>
  (plan) => {
    const {requests = [], faults} = plan;
    const [earlier, group] = [requests[index - 1], requests[index]];
    if (earlier === undefined || group === undefined || earlier.when !== undefined || group.when !== undefined)
      return undefined;
    const hasFaultBetween = faults.some(({atUs}) => atUs >= earlier.atUs && atUs <= group.atUs);
    if (hasFaultBetween || !isDeepStrictEqual(earlier.target, group.target)) return undefined;
    return {
      ...plan,
      requests: requests.toSpliced(index - 1, 2, {...earlier, calls: [...earlier.calls, ...group.calls]}),
    };
  };
