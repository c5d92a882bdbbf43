// server-core/auth/ports.ts: what this part and the server around it say to each other.
import type {ReportAct} from '../../base/act.ts';
import type {ByteString} from '../../base/byte-string.ts';
import type {Clock} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {LeaseId} from '../../base/ids.ts';
import type {Random} from '../../base/random.ts';
import type {TableBody} from '../etcdserverpb/raft-bodies.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';

/** The user, and the auth revision at which it was determined. Go: auth.AuthInfo; absent without a token. */
export interface AuthInfo {
  readonly username: ByteString;
  /** 0 only without a user. */
  readonly revision: number;
}

/** The part of a process's Env that the auth store uses. */
export interface AuthEnv {
  readonly clock: Clock;
  /** Draws salts and the letters of simple tokens; pass a separate stream. */
  readonly random: Random;
  readonly act?: ReportAct;
}

/** The functions of the server that the auth store uses when it writes. */
export interface AuthStoreHost {
  /** The batch is to be committed as soon as the entry is applied. etcd: ForceCommit in AuthEnable and AuthDisable. */
  forceCommit(): void;
  /** For an observer: a login has made a token. */
  tokenIssued?(token: string, user: string): void;
  /** For an observer: the token of a request was looked up. Undefined: the request has none. */
  tokenChecked?(token: string | undefined, isValid: boolean): void;
}

/** One of the Auth service's requests as it goes through raft. */
export type AuthBody = Extract<TableBody, {readonly kind: `auth-${string}` | 'authenticate'}>;

/** The functions of the server that the Auth service uses. */
export interface AuthHost {
  /**
   * Puts the request through raft and waits for the result of apply(): the server's processInternalRaftRequestOnce. The
   * header contains the user of `token`; none without a token.
   */
  propose(body: AuthBody, token: string | undefined): Fiber<Answer<object>>;
  /** Until this member has applied all that was committed; undefined when it has. etcd: linearizableReadNotify. */
  linearizableReadNotify(): Fiber<RpcError | undefined>;
}

/** Waiting for tokens that this member has not heard of yet. */
export interface TokenHost {
  /** Until the entry of that index is applied here. etcd: applyWait.Wait. */
  untilApplied(index: number): Fiber<void>;
}

/** The lessor, as permission checks see it. */
export interface LeaseKeys {
  /** The keys under a lease; undefined when there is no such lease. */
  keysOf(lease: LeaseId): Iterable<ByteString> | undefined;
}
