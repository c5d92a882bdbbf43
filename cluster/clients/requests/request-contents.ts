// cluster/clients/requests/request-contents.ts: what a request of a plan contains, and whether it writes.
import {objectsIn, valuesNamed, withEachField} from '../../../base/nested-fields.ts';
import {canWrite} from '../../../base/rpcs.ts';
import {type Reference, referenceSchema} from '../../protocol/generator/call-sequence.ts';
import type {Plain} from '../../protocol/generator/codec.ts';
import type {ApiCall} from './request-schema.ts';

export const referencesIn = (request: Plain | undefined): Reference[] =>
  objectsIn(request).flatMap((fields) => ('$' in fields ? (referenceSchema.safeParse(fields).data ?? []) : []));

/** The most repetitions of a text in the request; 0 if all its values are written out. */
export const repetitionsIn = (request: Plain | undefined): number =>
  Math.max(0, ...referencesIn(request).map((one) => (one.$ === 'repeat' ? one.count : 0)));

/** Each request of a call with `times`. */
export function turnsOf<Call extends ApiCall>(call: Call): Call[] {
  const {times = 1, request} = call;
  const counts = referencesIn(request).some((one) => one.$ === 'turn');
  const inTurn =
    (turn: number) =>
    (_name: string, field: unknown): unknown => {
      const reference = referenceSchema.safeParse(field).data;
      return reference?.$ === 'turn' ? reference.plus + turn : field;
    };
  return Array.from({length: times}, (_, turn) =>
    counts ? {...call, request: withEachField(request, inTurn(turn))} : call,
  );
}

/** Does a transaction have such an operation, in any branch and at any depth? */
export const hasOperation = (request: Plain | undefined, kind: 'request_put' | 'request_delete_range'): boolean =>
  valuesNamed(request, kind).length > 0;

/** Can the call change the replicated state? For three RPCs that depends on the request, whose action defaults to 0. */
export function isWrite({rpc, request = {}}: Pick<ApiCall, 'rpc' | 'request'>): boolean {
  const {action = 0} = request;
  if (rpc === 'KV/Txn') return hasOperation(request, 'request_put') || hasOperation(request, 'request_delete_range');
  if (rpc === 'Maintenance/Alarm') return action !== 'GET' && action !== 0;
  if (rpc === 'Maintenance/Downgrade') return action !== 'VALIDATE' && action !== 0;
  return canWrite(rpc);
}
