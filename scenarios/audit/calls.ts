// scenarios/audit/calls.ts: how an audit names a call, its caller and its member.

import type {Call} from '../../server-core/client/client.ts';
import {type Method, RPCS} from '../../server-core/etcdserverpb/rpc.ts';

/** Service and method: `Lease/LeaseGrant`. */
export type Rpc = AfterLastDot<Method>;
type AfterLastDot<Text> = Text extends `${string}.${infer Rest}` ? AfterLastDot<Rest> : Text;

export const METHODS = Object.fromEntries(
  Object.keys(RPCS).map((method) => [method.split('.').at(-1), method]),
) as Record<Rpc, Method>;

export const callTo = (rpc: Rpc, fields: object = {}): Call => ({
  method: METHODS[rpc],
  request: RPCS[METHODS[rpc]].request.make(fields),
});

/** Who sends a request, and to whom. */
export interface Route {
  readonly token?: string | undefined;
  /** Absent: drawn. */
  readonly member?: string;
}

/** With the name by which a plan can change the call. */
export type NamedRoute = Route & {readonly name?: string};
