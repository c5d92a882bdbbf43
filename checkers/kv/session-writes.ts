// checkers/kv/session-writes.ts: what a member writes for a call of the Lock or Election service that brings no lease. The member grants one, and
// names the key after it. A client that gives up never learns either, so only the log has these writes. etcd: concurrency.NewSession.
// The same holds for how a member writes the key of a lock: the API promises the key, but neither its value nor the requests (v3lock.proto).
import {z} from 'zod';
import type {LoggedCall} from '../../history/call-log.ts';
import type {Excuse} from '../../history/findings/excuse.ts';
import type {KvStep, Operation} from '../../history/operation.ts';
import type {RunEvidence} from '../run-evidence.ts';
import {partsOf} from './check-rejections.ts';
import {NOBODY} from './lease-ends.ts';

const noLease = z.literal('0000000000000000');
const entering = z.object({name: z.string(), lease: noLease});
const proclaiming = z.object({leader: z.object({key: z.string(), lease: noLease})});

/** The keys that a member may write for a call, from the time of that call on. */
interface Session {
  readonly owns: (key: string) => boolean;
  readonly callUs: number;
}

/** The operations, and one without a response for each applied write that no client has sent and that such a call can have made. */
export function withSessionWrites({operations, calls = [], applied = []}: RunEvidence): readonly Operation[] {
  const sessions = calls.flatMap((call): Session[] => {
    const {method, callUs} = call;
    const prefix = prefixOf(call);
    if (prefix !== undefined) return [{owns: (key) => key.startsWith(prefix), callUs}];
    return method === 'Lock/Lock' ? [{owns: (key) => isKeyOfLock(key, call, operations), callUs}] : [];
  });
  if (sessions.length === 0) return operations;
  // An applied write that a client has sent is the very request of an operation.
  const sent = new Set<KvStep>(operations.map(({request}) => request));
  let id = operations.reduce((last, operation) => Math.max(last, operation.id), -1);
  const added = applied.flatMap((request): Operation[] => {
    if (sent.has(request)) return [];
    const [key, ...others] = writtenKeys(request);
    const first = key === undefined || others.length > 0 ? undefined : sessions.find(({owns}) => owns(key));
    if (first === undefined) return [];
    return [{id: ++id, client: NOBODY, request, callUs: first.callUs, returnUs: undefined, outcome: {kind: 'open'}}];
  });
  return [...operations, ...added];
}

const writtenKeys = (request: KvStep): string[] =>
  partsOf(request).flatMap((part) => (part.kind === 'put' || part.kind === 'delete-range' ? [part.key] : []));

/** The history has the writes that etcd is known to make for the call, under its client and its time. */
const isKeyOfLock = (key: string, {client, callUs}: LoggedCall, operations: readonly Operation[]): boolean =>
  operations.some((one) => one.client === client && one.callUs === callUs && writtenKeys(one.request).includes(key));

/** Without the log, the history can lack such a write before that time. Then it proves nothing that no order fits it. */
export function lackedSessionWrite(
  {calls = [], applied}: RunEvidence,
  untilUs = Number.POSITIVE_INFINITY,
): Excuse | undefined {
  if (applied !== undefined) return undefined;
  const call = calls.find((one) => one.callUs <= untilUs && prefixOf(one) !== undefined && !isRefused(one));
  return call && {name: 'session-write', method: call.method};
}

const isRefused = ({outcome}: LoggedCall): boolean =>
  outcome.kind === 'error' && (outcome.effect === 'none' || outcome.error.endsWith('election: not leader'));

/** How the keys begin that the call writes with a lease that the history lacks; undefined: there are none. */
function prefixOf({method, request, outcome}: LoggedCall): string | undefined {
  if (method === 'Election/Proclaim') return proclaiming.safeParse(request).data?.leader.key;
  if ((method !== 'Lock/Lock' && method !== 'Election/Campaign') || outcome.kind === 'ok') return undefined;
  const name = entering.safeParse(request).data?.name;
  return name === undefined ? undefined : `${name}/`;
}
