// cluster/control/end/documented-errors.ts: errors with which etcd rejects writes by design, and where its documentation says so.
// An entry excuses a cluster only if the error was justified in this run: a server that rejects writes without a reason is broken.

import {bytesNeededBy} from '../../../checkers/kv/space.ts';
import type {KvRequest} from '../../../history/operation.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {ERR_NO_SPACE, ERR_REQUEST_TOO_LARGE} from '../../../server-core/rpctypes/errors.ts';
import type {Flags} from '../../../server-core/server/qualify-flags.ts';
import {qualifyFlags} from '../../../server-core/server/qualify-flags.ts';
import {QUOTA_DEFAULT_BYTES} from '../../../server-core/server/quota.ts';
import {callOf} from '../../evidence/translate.ts';

/** A member as far as it decides whether an error was justified. */
export interface RejectingMember {
  readonly name: string;
  readonly release: string;
  readonly flags: Flags;
  /** The largest size that its database file has had. */
  readonly databaseBytesMax: number;
}

/** What is known about the rejected requests of a run. */
export interface ErrorEvidence {
  readonly members: readonly RejectingMember[];
  /** All requests that were answered with this error. */
  readonly requests: readonly KvRequest[];
}

export interface DocumentedError {
  /** etcd's message, without the gRPC code. */
  readonly message: string;
  /** The page that documents it. */
  readonly source: string;
  /** Why the error was justified, and how to avoid it; undefined: etcd had no reason to reject the requests. */
  readonly reason: (evidence: ErrorEvidence) => string | undefined;
}

/** All writes are rejected while the NOSPACE alarm is active. */
export const SPACE_EXCEEDED: DocumentedError = {
  message: ERR_NO_SPACE.message,
  source: 'https://etcd.io/docs/latest/op-guide/maintenance/#space-quota',
  reason: quotaReason,
};

export const DOCUMENTED_ERRORS: readonly DocumentedError[] = [
  SPACE_EXCEEDED,
  {
    message: ERR_REQUEST_TOO_LARGE.message,
    source: 'https://etcd.io/docs/latest/dev-guide/limit/#request-size-limit',
    reason: sizeReason,
  },
];

/** The entry for an error as clients receive it, `code: message`. */
export function documentedError(error: string): DocumentedError | undefined {
  const message = error.slice(error.indexOf(': ') + 2);
  return DOCUMENTED_ERRORS.find((documented) => documented.message === message);
}

/** One member whose database has reached its quota raises the alarm for the whole cluster. */
function quotaReason({members, requests}: ErrorEvidence): string | undefined {
  const costMax = requests.reduce((most, request) => Math.max(most, bytesNeededBy(request)), 0);
  for (const {name, release, flags, databaseBytesMax} of members) {
    const quota = quotaBytesOf(release, flags);
    if (quota === undefined || databaseBytesMax + costMax < quota) continue;
    return `the database of ${name} reached ${databaseBytesMax} bytes and the quota is ${quota} bytes; raise quota-backend-bytes in cluster.flags`;
  }
  return undefined;
}

/** Undefined: no quota. */
function quotaBytesOf(release: string, flags: Flags): number | undefined {
  const outcome = qualifyFlags(release, flags);
  const bytes = (outcome.kind === 'ok' ? outcome.settings.quotaBackendBytes : undefined) ?? 0;
  if (bytes < 0) return undefined;
  return bytes === 0 ? QUOTA_DEFAULT_BYTES : bytes;
}

/** --max-request-bytes. */
const REQUEST_BYTES_DEFAULT = 1.5 * 1024 * 1024;

/** The largest request that a release accepts with these flags. */
export function requestBytesMax(release: string, flags: Flags): number {
  const outcome = qualifyFlags(release, flags);
  return (outcome.kind === 'ok' ? outcome.settings.maxRequestBytes : undefined) ?? REQUEST_BYTES_DEFAULT;
}

/** What etcd adds to a request before it compares its size: header, user and the kind of the request. InternalRaftRequest. */
const ENVELOPE_BYTES_MAX = 64;

/** Every rejected request must be above the limit of some member. */
function sizeReason({members, requests}: ErrorEvidence): string | undefined {
  const limit = Math.min(...members.map(({release, flags}) => requestBytesMax(release, flags)));
  const sizes = requests.map(callOf).map(({method, request}) => RPCS[method].request.size(request));
  if (sizes.some((size) => size + ENVELOPE_BYTES_MAX <= limit)) return undefined;
  return `the requests had up to ${Math.max(...sizes)} bytes and the limit is ${limit} bytes; send smaller values or raise max-request-bytes in cluster.flags`;
}
