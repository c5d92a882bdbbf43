// explain/cause/triggers.ts: whether a failed run has the bug that another minimal reproduction shows.
//
// What is left in a minimal reproduction is what its bug needs: its triggers. A trigger is a kind of fault, an RPC, or a
// field of a request. A run has the same bug if it passes without each one of these triggers, with the same seed and
// the same times. A rare race passes after any change, so the run must also fail with another seed.
// Guarantee: if anything is in doubt, the answer is no.

import {apiCallsOf, isApiCall, type PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import {passesOtherwise} from '../../history/counted-findings.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {type FailedRun, findingLike, lastPhaseOfPass} from './failure.ts';

export type Trigger =
  | {readonly fault: string}
  /** `field`: its path in the request. Absent: the RPC is needed with any fields. */
  | {readonly rpc: string; readonly field?: readonly string[]};

/** Nearly every failure needs these, so they tell no two bugs apart. */
const USUAL_RPCS: readonly string[] = [
  'KV/Put',
  'KV/Range',
  'KV/Txn',
  'KV/DeleteRange',
  'Lease/LeaseGrant',
  'Watch/Watch',
];
const USUAL_FIELDS: readonly string[] = ['key', 'value', 'range_end', 'TTL', 'ID', 'name'];
/** A plan with more was not shrunk far enough to say what its bug needs. */
const TRIGGERS_MAX = 5;

type Message = Readonly<Record<string, unknown>>;

/** An object with `$` stands for a value that the run chooses. */
const isMessage = (value: unknown): value is Message =>
  typeof value === 'object' && value !== null && !Array.isArray(value) && !('$' in value);

/** The paths of the fields that few requests have. */
export const fieldsIn = (message: Message): string[][] =>
  Object.entries(message).flatMap(([name, value]) => {
    if (USUAL_FIELDS.includes(name)) return [];
    const isNested = isMessage(value) && Object.keys(value).length > 0;
    return isNested ? fieldsIn(value).map((path) => [name, ...path]) : [[name]];
  });

const keyOf = (trigger: Trigger): string =>
  'fault' in trigger ? trigger.fault : [trigger.rpc, ...(trigger.field ?? [])].join('.');

function allIn({faults, requests}: Plan): Trigger[] {
  const ofCalls = apiCallsOf(requests).flatMap(({rpc, request = {}}): Trigger[] => [
    ...(USUAL_RPCS.includes(rpc) ? [] : [{rpc}]),
    ...fieldsIn(request).map((field) => ({rpc, field})),
  ]);
  const all = [...ofCalls, ...faults.map(({kind}) => ({fault: kind}))];
  return [...new Map(all.map((one) => [keyOf(one), one])).values()];
}

/** Its triggers, its client or proxy with its package, and the listeners that get connections of its own. */
export function traitsOf(plan: Plan): string[] {
  const {through, tls, requests = []} = plan;
  const listeners = requests
    .flatMap(({calls}) => calls)
    .flatMap((call) => (call.op === 'connect' ? call.listener : []));
  const others = [
    through?.program,
    through?.flags?.['package'],
    tls && 'tls',
    ...listeners.map((one) => `${one} listener`),
  ];
  return [...new Set([...allIn(plan).map(keyOf), ...others.filter((one) => one !== undefined)])];
}

/** Empty: the plan says too little about its bug. Steps and steady clients have triggers that no list shows. */
export function triggersOf(minimal: Plan): Trigger[] {
  const all = allIn(minimal);
  const isTelling = minimal.steps.length === 0 && all.some((one) => 'rpc' in one) && all.length <= TRIGGERS_MAX;
  return isTelling ? all : [];
}

export function hasTriggers(plan: Plan, triggers: readonly Trigger[]): boolean {
  const own = allIn(plan).map(keyOf);
  return triggers.length > 0 && triggers.every((one) => own.includes(keyOf(one)));
}

function withoutField(message: Message, [name = '', ...rest]: readonly string[]): Message {
  const {[name]: inner, ...others} = message;
  return rest.length > 0 && isMessage(inner) ? {...others, [name]: withoutField(inner, rest)} : others;
}

export function withoutTrigger(plan: Plan, trigger: Trigger): Plan {
  if ('fault' in trigger) return {...plan, faults: plan.faults.filter(({kind}) => kind !== trigger.fault)};
  const {rpc, field} = trigger;
  const changed = (call: PlannedCall): PlannedCall[] => {
    if (!('rpc' in call) || call.rpc !== rpc) return [call];
    if (field === undefined) return [];
    return [isApiCall(call) ? ({...call, request: withoutField(call.request ?? {}, field)} as PlannedCall) : call];
  };
  return {...plan, requests: plan.requests?.map((group) => ({...group, calls: group.calls.flatMap(changed)}))};
}

export function needsTriggers(run: FailedRun, triggers: readonly Trigger[]): boolean {
  if (!hasTriggers(run.plan, triggers)) return false;
  const lastPhase = lastPhaseOfPass(run);
  // Another failure can end a run before this one would show, which is no pass.
  const passesWithout = (trigger: Trigger): boolean => {
    const {record} = runExperiment({...run, plan: withoutTrigger(run.plan, trigger), lastPhase});
    return passesOtherwise(record) && findingLike(run.finding, record) === undefined;
  };
  if (!triggers.every(passesWithout)) return false;
  return findingLike(run.finding, runExperiment({...run, seed: run.seed + 1, lastPhase}).record) !== undefined;
}
