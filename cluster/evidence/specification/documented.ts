// cluster/evidence/specification/documented.ts: the differences from the model in which etcd's documentation says which side is right.
// All others can be a new feature, a stricter validation or a detail that nobody has promised.
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import type {Answer, RpcError} from '../../../server-core/rpctypes/error.ts';
import * as errors from '../../../server-core/rpctypes/errors.ts';

const messagesOf = (...all: readonly RpcError[]): ReadonlySet<string> => new Set(all.map(({message}) => message));

/** Each states a fact about the replicated state, so it is right exactly if the committed entries lead to that state. */
const FACTS = messagesOf(
  errors.ERR_KEY_NOT_FOUND,
  errors.ERR_COMPACTED,
  errors.ERR_FUTURE_REVISION,
  errors.ERR_LEASE_NOT_FOUND,
  errors.ERR_LEASE_EXISTS,
  errors.ERR_PEER_URL_EXISTS,
  errors.ERR_MEMBER_NOT_FOUND,
  errors.ERR_MEMBER_NOT_LEARNER,
  errors.ERR_TOO_MANY_LEARNERS,
  errors.ERR_BAD_LEADER_TRANSFEREE,
  errors.ERR_INVALID_DOWNGRADE_TARGET,
  errors.ERR_DOWNGRADE_IN_PROCESS,
  errors.ERR_ROOT_USER_NOT_EXIST,
  errors.ERR_ROOT_ROLE_NOT_EXIST,
  errors.ERR_USER_ALREADY_EXIST,
  errors.ERR_USER_NOT_FOUND,
  errors.ERR_ROLE_ALREADY_EXIST,
  errors.ERR_ROLE_NOT_FOUND,
  errors.ERR_ROLE_NOT_GRANTED,
  errors.ERR_PERMISSION_NOT_GRANTED,
  errors.ERR_AUTH_NOT_ENABLED,
  errors.ERR_AUTH_FAILED,
);

/** Releases have changed who may make these calls, in both directions. They reveal no key, and change nothing. */
const OPEN_PERMISSION: ReadonlySet<Method> = new Set([
  '/etcdserverpb.Cluster/MemberList',
  '/etcdserverpb.Maintenance/Status',
  '/etcdserverpb.Auth/AuthStatus',
]);

/** The fields whose value api/etcdserverpb/rpc.proto defines, by service, as kindOfField() names them. */
const FIELDS: Readonly<Record<string, RegExp>> = {
  // The responses inside a transaction have headers too, about which it says nothing.
  KV: /^header\.revision$|^(?!.*header)/,
  Watch: /^canceled$|^events|^the /,
  // The server may grant another TTL than the one that was asked for.
  Lease: /^(?:id|keys|leases)$/,
  Auth: /^(?:enabled|roles|users|perm)/,
  Cluster: /^members?(?:\.(?:id|peerUrls|isLearner))?$/,
  Maintenance: /^alarms|^downgradeEnabled$/,
};

export const isDocumentedField = (service: string, kindOfField: string): boolean =>
  FIELDS[service]?.test(kindOfField) === true;

/** Is it a range that fits, or a transaction with one? */
function hasRange(
  request: unknown,
  fits: (range: {readonly sortTarget: unknown; readonly keysOnly?: unknown}) => boolean,
): boolean {
  if (typeof request !== 'object' || request === null) return false;
  return 'sortTarget' in request ? fits(request) : Object.values(request).some((inner) => hasRange(inner, fits));
}

/** Pairs that are equal in their sort target have no defined order. With keys_only, 3.7 returns no leases, and 3.6 does. */
const isOpenPair = (request: object, kindOfField: string): boolean =>
  kindOfField.includes('kvs') &&
  hasRange(
    request,
    ({sortTarget, keysOnly}) => sortTarget !== 'key' || (keysOnly === true && kindOfField.endsWith('lease')),
  );

export interface Disagreement {
  readonly method: Method;
  readonly request: object;
  readonly answer: Answer<object>;
  /** The model's. */
  readonly due: Answer<object>;
  readonly kindOfField: string;
}

export type ResponseRule = 'request-not-rejected' | 'request-wrongly-rejected' | 'response-against-api';

/** Undefined: the documentation allows both answers. */
export function ruleBrokenBy({method, request, answer, due, kindOfField}: Disagreement): ResponseRule | undefined {
  // If a request has two faults, either may be named.
  if (answer.kind === 'error')
    return due.kind === 'ok' && FACTS.has(answer.message) ? 'request-wrongly-rejected' : undefined;
  if (due.kind === 'error') {
    const isOpen = OPEN_PERMISSION.has(method) || ('action' in request && request.action === 'get');
    return isOpen ? undefined : 'request-not-rejected';
  }
  if (isOpenPair(request, kindOfField)) return undefined;
  return isDocumentedField(method.replace(/^.*\.|\/.*/g, ''), kindOfField) ? 'response-against-api' : undefined;
}
