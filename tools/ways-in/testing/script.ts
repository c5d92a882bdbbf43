// tools/ways-in/testing/script.ts: requests that are written once, and sent through each way in. They have the form in which a plan
// lists them. One member gets them, one after the other, so each revision is known beforehand.

import type {ApiCall, CallOf} from '../../../cluster/clients/requests/request-schema.ts';
import {type Plain, sharedCodec} from '../../../cluster/protocol/generator/codec.ts';
import {isMethod, type Method, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';

/** A request for a key of the v2 API. */
export interface V2Step {
  readonly op: 'v2';
  readonly method: 'GET' | 'PUT' | 'DELETE';
  readonly key: string;
  readonly form: Readonly<Record<string, string>>;
}

export type Step = ApiCall | CallOf<'sleep'> | V2Step;

export interface Script {
  readonly name: string;
  readonly steps: readonly Step[];
  /** After these steps, the operator restores the cluster from a snapshot. Then the new member gets `steps`. */
  readonly beforeRestore?: readonly Step[];
  /** A Go program sends it in the run of a plan. Default: in a case. */
  readonly needsPlan?: true;
  readonly flags?: Readonly<Record<string, string>>;
  /** Default: the newest one. */
  readonly release?: string;
}

type Fields = Readonly<Record<string, Plain>>;
export type User = 'nobody' | 'root' | 'alice' | 'bob';

export const call = (rpc: string, request: Fields = {}, as: User = 'nobody'): CallOf<'call'> => ({
  op: 'call',
  rpc,
  request,
  as,
});

/** All messages of one RPC are sent on one stream. */
const send = (rpc: string, request: Fields): CallOf<'send'> => ({op: 'send', rpc, request, stream: 0, as: 'nobody'});

export const sleep = (ms: number): Step => ({op: 'sleep', us: ms * 1_000});
export const put = (key: string, value: string, more: Fields = {}, as?: User): ApiCall =>
  call('KV/Put', {key, value, ...more}, as);
export const get = (key: string, more: Fields = {}, as?: User): ApiCall => call('KV/Range', {key, ...more}, as);
export const remove = (key: string, more: Fields = {}): ApiCall => call('KV/DeleteRange', {key, ...more});
export const grant = (id: number, ttl: number): ApiCall => call('Lease/LeaseGrant', {ID: id, TTL: ttl});
export const keepAlive = (id: number): ApiCall => send('Lease/LeaseKeepAlive', {ID: id});
/** The member numbers the watches of a script from 0. */
export const watch = (key: string, more: Fields = {}): ApiCall => send('Watch/Watch', {create_request: {key, ...more}});
export const cancelWatch = (id: number): ApiCall => send('Watch/Watch', {cancel_request: {watch_id: id}});
export const v2 = (method: V2Step['method'], key: string, form: V2Step['form'] = {}): V2Step => ({
  op: 'v2',
  method,
  key,
  form,
});

/** If it succeeds, later calls of this user have its token. */
export const login = (name: User, password: string): ApiCall => ({
  ...call('Auth/Authenticate', {name, password}),
  bind: {kind: 'token', slot: name},
});

export interface Encoded {
  readonly method: Method;
  readonly bytes: Uint8Array;
  /** With the types of server-core. */
  readonly request: object;
}

export function encoded({rpc: name, request = {}}: ApiCall): Encoded {
  const codec = sharedCodec();
  const rpc = codec.rpc(name);
  const method = rpc.path;
  if (!isMethod(method)) throw new Error(`there is no RPC ${name}`);
  const decoded = RPCS[method].request.decode(codec.encode(rpc, request));
  return {method, bytes: RPCS[method].request.encode(decoded), request: decoded};
}

export function httpOf({method, key, form}: V2Step): HttpRequest {
  const values = new URLSearchParams(form).toString();
  if (method !== 'PUT') return {method, target: `/v2/keys${key}${values && `?${values}`}`, headers: {}, body: ''};
  const headers = {'content-type': 'application/x-www-form-urlencoded'};
  return {method, target: `/v2/keys${key}`, headers, body: values};
}

export const durationUs = (steps: readonly Step[]): number =>
  steps.reduce((us, step) => us + (step.op === 'sleep' ? step.us : 0), 0);

export const hasWatches = ({steps}: Script): boolean =>
  steps.some((step) => step.op === 'send' && step.rpc === 'Watch/Watch');

/** A request that is sent in the microsecond in which the last one returns counts as concurrent with it. */
export function paced({steps, beforeRestore, ...script}: Script): Script {
  const withPauses = (all: readonly Step[]): Step[] => all.flatMap((step) => [step, sleep(1)]);
  return {...script, steps: withPauses(steps), ...(beforeRestore && {beforeRestore: withPauses(beforeRestore)})};
}
