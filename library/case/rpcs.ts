// library/case/rpcs.ts: every unary RPC as a method of Client: client.memberUpdate({id, peerUrls}). The table of RPCs makes the
// methods; library/api/rpcs.ts describes them.
import {isDeepStrictEqual} from 'node:util';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';

/** RPCs whose own name means something else here: cluster.leader(), client.lock(), client.put(), client.txn(). */
const RENAMED: Readonly<Record<string, string>> = {
  leader: 'electionLeader',
  lock: 'lockAcquire',
  check: 'healthCheck',
};
const OWN_METHODS: readonly string[] = ['put', 'txn'];

const lowerFirst = (name: string): string => name.slice(0, 1).toLowerCase() + name.slice(1);

/** The fields of a request that do not have their default. */
export function givenFields(method: Method, request: object): Readonly<Record<string, unknown>> {
  const defaults = RPCS[method].request.make() as Readonly<Record<string, unknown>>;
  return Object.fromEntries(
    Object.entries(request).filter(([name, value]) => !isDeepStrictEqual(value, defaults[name])),
  );
}

/** Verbs of unary RPCs, with the full name of each. */
export const RPC_VERBS: ReadonlyMap<string, Method> = new Map(
  (Object.entries(RPCS) as [Method, (typeof RPCS)[Method]][])
    // Health/List says what Health/Check says.
    .filter(([method, {kind}]) => kind === 'unary' && method !== '/grpc.health.v1.Health/List')
    .map(([method]): [string, Method] => {
      const verb = lowerFirst(method.slice(method.lastIndexOf('/') + 1));
      return [RENAMED[verb] ?? verb, method];
    })
    .filter(([verb]) => !OWN_METHODS.includes(verb)),
);
