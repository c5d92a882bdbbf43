// explain/shrink/likely-requests.ts: guesses from a finding which of a plan's requests it needs. A right guess saves the
// many trials that halving would take, and a wrong one costs a single short run.

import {onlyReads, serviceOf} from '../../base/rpcs.ts';
import {isApiCall, type PlannedCall} from '../../cluster/clients/requests/request-schema.ts';
import {fieldsOf, textOf} from '../../cluster/protocol/generator/bindings.ts';
import type {Plain} from '../../cluster/protocol/generator/codec.ts';
import {checkNamed} from '../../history/findings/checks.ts';
import {isReadOnly} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isAboutUsers} from '../cause/failure.ts';
import {framesIn, hasCrashedIn, isOfEtcd} from '../story/go-stack.ts';

type Guess = (call: PlannedCall) => boolean;

const rpcOf = (call: PlannedCall): string => ('rpc' in call ? call.rpc : call.op);

/** Does the request, or an operation in it, name the key or a range that contains it? */
export function touches(request: Plain | undefined, key: string): boolean {
  if (typeof request !== 'object' || request === null) return false;
  const fields = fieldsOf(request) ?? {};
  const [from, end] = [fields['key'], textOf(fields['range_end'])];
  if (typeof from === 'string' && (from === key || (from < key && (end === '\0' || key < end)))) return true;
  return Object.values(request).some((part) => touches(part, key));
}

/** Each says which calls to keep. */
export interface Guesses {
  /** It changes no state, so it is nearly always right. */
  readonly isNoRead: Guess;
  readonly isOfKey: Guess;
  /** Those that the finding is about. */
  readonly services: ReadonlySet<string>;
}

/** The outer frames of a crash are those of gRPC's interceptors, which every request passes. */
const CRASH_FRAMES = 5;

/** By the functions of a crash, or by the call or the part of the database that a difference from the model names. */
const SERVICES_BY_WORDS: Readonly<Record<string, RegExp>> = {
  Watch: /watch|events/i,
  Lease: /lease/i,
  Auth: /auth|user|role/i,
  Cluster: /member/i,
  Maintenance: /Maintenance|alarm/,
};

export function guessesFor({findings, operations, calls = []}: RunRecord): Guesses {
  const found = findings.filter(({kind}) => kind === 'violation');
  const ids = found.flatMap((one) => one.operations ?? []);
  const shown = operations.filter(({id}) => ids.includes(id)).map(({request}) => request);
  const answered = calls.filter(({returnUs}) => found.some(({atUs}) => atUs === returnUs)).map(({method}) => method);
  const expectations = found.map(({expectation}) => expectation).join(' ');
  const crashed = found.flatMap(({stack = ''}) => framesIn(stack).filter(isOfEtcd).slice(0, CRASH_FRAMES));
  const words = [expectations, ...crashed.map(({name}) => name)].join(' ');
  const services = new Set([
    'KV',
    'sleep',
    ...answered.map(serviceOf),
    ...Object.keys(SERVICES_BY_WORDS).filter((name) => SERVICES_BY_WORDS[name]?.test(words)),
    ...found.flatMap(({check}) => checkNamed(check).service ?? []),
    ...(found.some(({watch}) => watch !== undefined) ? ['Watch'] : []),
    ...(found.some(({lease}) => lease !== undefined) ? ['Lease'] : []),
    ...(found.some(isAboutUsers) ? ['Auth'] : []),
  ]);
  const [key] = [...found.flatMap((one) => one.key ?? []), ...shown.flatMap((one) => ('key' in one ? one.key : []))];
  const isNeededRead = (rpc: string): boolean =>
    hasCrashedIn(rpc, found) ||
    answered.includes(rpc) ||
    expectations.includes(rpc) ||
    (rpc.startsWith('KV/Range') && shown.some(isReadOnly));
  const isNoRead: Guess = (call) =>
    rpcOf(call) === 'Watch/Watch' ? services.has('Watch') : !onlyReads(rpcOf(call)) || isNeededRead(rpcOf(call));
  const isOfKey: Guess = (call) =>
    key === undefined ||
    !isApiCall(call) ||
    serviceOf(call.rpc) !== 'KV' ||
    call.rpc === 'KV/Compact' ||
    touches(call.request, key);
  return {isNoRead, isOfKey, services};
}
