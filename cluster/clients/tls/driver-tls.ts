// cluster/clients/tls/driver-tls.ts: what the driver gets in a plan with TLS, and which calls log in by a certificate.
import {certificateToken} from '../../../server-core/auth/certificate-token.ts';
import type {Caller} from '../../protocol/generator/call-sequence.ts';

/** The driver has a certificate with the name of each. */
export const CERTIFIED_USERS: readonly Caller[] = ['root', 'alice', 'bob', 'dave'];

export interface DriverTls {
  readonly flags: Readonly<Record<string, string>>;
  /** They are replaced while the driver runs. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  readonly logsIn: boolean;
}

/** What a caller sends in place of its token. Undefined: it is one of those that test invalid tokens. */
export function certificateTokenOf(caller: Caller = 'auto'): string | undefined {
  const user = caller === 'auto' ? 'root' : caller;
  return CERTIFIED_USERS.includes(user) ? certificateToken(user) : undefined;
}
