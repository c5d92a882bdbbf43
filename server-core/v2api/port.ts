// server-core/v2api/port.ts: the border between the HTTP side of the v2 API and a server, of 2.0 to 2.3 or of 3.0 to 3.5.
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {ClusterId, MemberId} from '../../base/ids.ts';
import type {Random} from '../../base/random.ts';
import type {V2Request} from '../etcdserverpb/v2-request.ts';
import {v2Request} from '../etcdserverpb/v2-request.ts';
import type {V2Error} from '../v2store/errors.ts';
import {EcodeRaftInternal, isV2Error, v2Error} from '../v2store/errors.ts';
import type {V2Event} from '../v2store/events.ts';
import type {V2Store} from '../v2store/store.ts';

/** A member as /v2/members shows it. */
export interface V2Member {
  readonly id: MemberId;
  readonly name: ByteString;
  readonly peerUrls: readonly ByteString[];
  readonly clientUrls: readonly ByteString[];
}

/** An error of the server itself, such as a timeout. */
export interface ServerError {
  readonly kind: 'server-error';
  readonly message: string;
}

export const serverError = (message: string): ServerError => ({kind: 'server-error', message});

export const isServerError = (value: object | undefined): value is ServerError =>
  value !== undefined && (value as {kind?: unknown}).kind === 'server-error';

/** What changes from release to release at the HTTP side. */
export interface V2ApiOptions {
  /** 3.0: errors about members begin with `membership:`, not with `etcdserver:`. */
  readonly namesMembershipErrors: boolean;
  /** 2.1: users and roles exist. */
  readonly hasAuth: boolean;
  /** 2.1: only the first role of a user counts, and broken credentials are treated as none. */
  readonly readsFirstRoleOnly: boolean;
  /** 2.3: lists of users and roles contain their permissions. Before, names only. */
  readonly listsPermissions: boolean;
  /** 2.3.0 to 2.3.2: a change of a user's roles gives it an empty password. */
  readonly hashesMissingPasswords: boolean;
  /** 2.3: refresh=true. */
  readonly renewsTtl: boolean;
  /** 3.1: noValueOnSuccess=true. */
  readonly omitsValues: boolean;
  /** 3.1: a Content-Type may have parameters. */
  readonly readsContentTypeParameters: boolean;
}

/** Why a change of the members is rejected: its id or URL is in use, or its id was removed, or is not known. */
export interface MemberError {
  readonly kind: 'member-error';
  readonly reason: 'id-exists' | 'url-exists' | 'removed' | 'unknown';
}

/** What the API needs of a server. */
export interface V2Server {
  readonly env: Env;
  /** Draws the order of unsorted lists, and the salts of passwords. */
  readonly random: Random;
  readonly options: V2ApiOptions;
  /** How long a request may take. */
  readonly timeoutUs: number;
  readonly clusterId: ClusterId;
  /** The local store. A received snapshot replaces it. */
  readonly store: V2Store;
  /** As headers and statistics show them. */
  readonly raftIndex: number;
  readonly raftTerm: number;
  /** By id. */
  readonly members: readonly V2Member[];
  readonly leader: V2Member | undefined;
  /** Does the cluster version allow users and roles? */
  readonly isAuthCapable: boolean;
  /** Sends a request through the log and waits until this member has applied it. The server chooses its id. */
  propose(request: V2Request): Fiber<V2Event | V2Error | ServerError>;
  /** The new member, or why not. */
  addMember(peerUrls: readonly ByteString[]): Fiber<V2Member | MemberError | ServerError>;
  /** Undefined: it was removed. */
  removeMember(id: MemberId): Fiber<MemberError | ServerError | undefined>;
  updateMember(id: MemberId, peerUrls: readonly ByteString[]): Fiber<MemberError | ServerError | undefined>;
  /** Bodies of /v2/stats/self and /v2/stats/leader; the second is undefined if this member does not lead. */
  selfStats(): string;
  leaderStats(): string | undefined;
}

/**
 * Executes a request that is no watch: GET and HEAD on the local store, all others and quorum reads through the log. etcd:
 * EtcdServer.Do.
 */
export function* execute(server: V2Server, given: Partial<V2Request>): Fiber<V2Event | V2Error | ServerError> {
  const request = v2Request(given);
  const isQuorumRead = request.method === 'GET' && request.quorum;
  if (isQuorumRead) return yield* server.propose({...request, method: 'QGET'});
  const isLocal = request.method === 'GET' || request.method === 'HEAD';
  return isLocal ? server.store.get(request.path, request.recursive) : yield* server.propose(request);
}

/** The error of the v2 API that a client gets for it. etcd: writeKeyError. */
export const asV2Error = (error: V2Error | ServerError): V2Error =>
  isV2Error(error) ? error : v2Error(EcodeRaftInternal, error.message);
