// server-core/client/credentials.ts: the token for each call, and when a new one is requested.
// etcd: client/v3 client.go (getToken), retry_interceptor.go (shouldRefreshToken, refreshToken), credentials.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {CallMetadata} from '../api/payloads.ts';
import type {AuthenticateRequest, AuthenticateResponse} from '../etcdserverpb/auth-messages.ts';
import {authenticateRequest} from '../etcdserverpb/auth-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {
  ERR_AUTH_NOT_ENABLED,
  ERR_AUTH_OLD_REVISION,
  ERR_INVALID_AUTH_TOKEN,
  ERR_USER_EMPTY,
} from '../rpctypes/errors.ts';
import type {ClientBehaviours} from './behaviours.ts';

/** Name and password, UTF-8 bytes. */
export interface User {
  readonly name: ByteString;
  readonly password: ByteString;
}

/** Requests a token from a server. */
export type Authenticate = (request: AuthenticateRequest) => Fiber<AuthenticateResponse | RpcError>;

const isCallFailure = (answer: AuthenticateResponse | RpcError): answer is RpcError => 'code' in answer;

export class Credentials {
  readonly user: User | undefined;
  private readonly behaviours: ClientBehaviours;
  private token: string | undefined;
  private isInstalled: boolean;

  /** `token`: sent with every call of a client without a user, as programs do that keep a token of their own. */
  constructor(user: User | undefined, behaviours: ClientBehaviours, token?: string) {
    this.user = user;
    this.behaviours = behaviours;
    this.token = token;
    this.isInstalled = token !== undefined || (user !== undefined && !behaviours.needsAuthAtStart);
  }

  /**
   * Token and requirements of a call, as metadata; undefined: none. Up to 3.4.27 a client with a user logs in over a connection of its
   * own, which has no token (newAuthenticator).
   */
  metadata(requiresLeader: boolean, isLogin = false): CallMetadata | undefined {
    const hasOwnConnection = isLogin && this.user !== undefined && this.behaviours.needsAuthAtStart;
    const token = this.isInstalled && !hasOwnConnection ? this.token : undefined;
    if (token === undefined) return requiresLeader ? {requiresLeader} : undefined;
    return requiresLeader ? {token, requiresLeader} : {token};
  }

  /** Does this answer call for a new token and another try? */
  callsForRefresh({message}: RpcError): boolean {
    if (message === ERR_INVALID_AUTH_TOKEN.message) return this.user !== undefined || this.behaviours.refreshesOldToken;
    if (!this.behaviours.refreshesOldToken) return false;
    if (message === ERR_USER_EMPTY.message) return this.user !== undefined;
    return message === ERR_AUTH_OLD_REVISION.message;
  }

  /**
   * Does this answer to a login call for another one, without the old token? Servers up to 3.4.27 check it (#12165). A client that keeps
   * the old token would repeat this without end; here its login fails.
   */
  callsForLoginWithoutToken({message}: RpcError): boolean {
    return (
      message === ERR_INVALID_AUTH_TOKEN.message && this.user !== undefined && this.behaviours.dropsTokenBeforeRefresh
    );
  }

  /** A new token after such an answer. A client without a user has nothing to refresh and merely tries again. */
  *refresh(authenticate: Authenticate, endpointCount: number): Fiber<RpcError | undefined> {
    if (this.user === undefined) return undefined;
    if (this.behaviours.dropsTokenBeforeRefresh) this.token = undefined;
    return yield* this.fetch(authenticate, endpointCount);
  }

  /** The token for a stream that is to be opened; older clients open it with what they have. */
  *beforeStream(authenticate: Authenticate, endpointCount: number): Fiber<RpcError | undefined> {
    if (this.user === undefined || !this.behaviours.streamsFetchToken) return undefined;
    const failure = yield* this.fetch(authenticate, endpointCount);
    return failure?.message === ERR_AUTH_NOT_ENABLED.message ? undefined : failure;
  }

  /** The first token, when the client is made. */
  *login(authenticate: Authenticate, endpointCount: number): Fiber<RpcError | undefined> {
    if (this.user === undefined) return undefined;
    const failure = yield* this.fetch(authenticate, endpointCount);
    if (failure === undefined) this.isInstalled = true;
    return failure?.message === ERR_AUTH_NOT_ENABLED.message ? undefined : failure;
  }

  /** Requests a token: once, or in older clients up to once per endpoint. etcd: getToken. */
  private *fetch(authenticate: Authenticate, endpointCount: number): Fiber<RpcError | undefined> {
    const {user, behaviours} = this;
    if (user === undefined) return undefined;
    const triesMax = behaviours.needsAuthAtStart ? endpointCount : 1;
    let failure: RpcError | undefined;
    for (let tries = 0; tries < triesMax; tries++) {
      const answer = yield* authenticate(authenticateRequest.make(user));
      if (!isCallFailure(answer)) {
        this.token = answer.token;
        return undefined;
      }
      failure = answer;
      if (answer.message !== ERR_AUTH_NOT_ENABLED.message) continue;
      if (behaviours.needsAuthAtStart) return answer;
      if (behaviours.forgetsTokenWhenAuthIsOff) this.token = undefined;
      return undefined;
    }
    return failure;
  }
}
