// cluster/clients/outside/history-users.ts: who sent a call of a real client, by its token or its certificate. etcd: EtcdServer.AuthInfoFromCtx.
// A client of the history is a login, because real clients use one token on several connections. Without a token, it is a process,
// or a connection if the process is not known.

import {fromUtf8Text} from '../../../base/byte-string.ts';
import {TOKEN_OWNER} from '../../../history/call-log.ts';
import {fromBase64Url} from '../../../server-core/auth/passwords.ts';
import type {Caller} from '../../evidence/record-call.ts';

const JWT = /^[\w-]+\.([\w-]+)\.[\w-]+$/;

type Sender = Omit<Caller, 'recorder'>;

export class Senders {
  private readonly byToken = new Map<string, Sender>();
  private nextClient: number;

  constructor(firstClient: number) {
    this.nextClient = firstClient;
  }

  /** A number for another client. */
  next(): number {
    return this.nextClient++;
  }

  /** A member has given this token to the login. */
  loggedIn(token: string, login: Sender): void {
    this.byToken.set(token, login);
  }

  ownerOf(token: string): Sender {
    const owner = this.byToken.get(token) ?? {client: this.next(), user: claimedUser(token) ?? TOKEN_OWNER};
    this.byToken.set(token, owner);
    return owner;
  }
}

/** The user in a JWT that was made elsewhere. If its signature is wrong, members reject the call before they look at permissions. */
function claimedUser(token: string): string | undefined {
  const [, encoded] = JWT.exec(token) ?? [];
  const claims = encoded === undefined ? undefined : fromBase64Url(encoded);
  if (claims === undefined) return undefined;
  try {
    const {username}: {readonly username?: unknown} = Object(JSON.parse(new TextDecoder().decode(claims)));
    return typeof username === 'string' ? fromUtf8Text(username) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}
