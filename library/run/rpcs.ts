// library/run/rpcs.ts: every unary RPC as a method of Client: client.memberUpdate({id, peerUrls}). The table of RPCs makes the
// methods; library/api/rpcs.ts describes them.
import {isDeepStrictEqual} from 'node:util';
import {InputError} from '../../base/input-error.ts';
import {permission, userAddOptions} from '../../server-core/etcdserverpb/auth-messages.ts';
import {leaderKey} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import type {Message} from '../../server-core/etcdserverpb/message.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../server-core/etcdserverpb/rpc.ts';
import {checkFields, checkNames} from './names.ts';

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

/** The messages inside of requests, by the name of their field. */
export const NESTED: Readonly<Record<string, Message<object>>> = {
  perm: permission,
  options: userAddOptions,
  leader: leaderKey,
};

/** The message with these fields; all others have their zero value. Throws InputError that names a wrong field. */
export function messageOf<T extends object>(codec: Message<T>, given: object, place: string): T {
  checkNames(given, Object.keys(codec.make()), place);
  const fields = Object.entries(given).flatMap(([name, value]): [string, unknown][] => {
    const inner = NESTED[name];
    if (value === undefined || (value === null && inner !== undefined)) return [];
    const isMessage = inner !== undefined && typeof value === 'object';
    const field = {
      [name]: isMessage ? messageOf(inner, value, `${place}: ${name}`) : inOwnSpelling(codec, name, value),
    };
    const received = asReceived(codec, field);
    if (received === undefined)
      throw new InputError(`${place}: ${name}: ${JSON.stringify(value)} is not a value of this field`);
    checkFields(field, received, place);
    return Object.entries(field);
  });
  return codec.make(Object.fromEntries(fields) as Partial<T>);
}

/** etcd's protobuf files spell the values of enums as NOSPACE, and this library spells them as 'nospace'. */
function inOwnSpelling<T extends object>(codec: Message<T>, name: string, value: unknown): unknown {
  if (typeof value !== 'string' || !/^[A-Z_]+$/.test(value)) return value;
  const arrives = (text: string): boolean => Reflect.get(asReceived(codec, {[name]: text}) ?? {}, name) === text;
  const own = value.toLowerCase().replaceAll('_', '-');
  return !arrives(value) && arrives(own) ? own : value;
}

/** As the server decodes them; undefined: they cannot be encoded. */
function asReceived<T extends object>(codec: Message<T>, fields: object): T | undefined {
  try {
    return codec.decode(codec.encode(codec.make(fields)));
  } catch {
    return undefined;
  }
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
