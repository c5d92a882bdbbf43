// server-core/auth/certificate-token.ts: the name in a client's certificate, in the place of a token, so that services pass on one value for the caller.
import type {ByteString} from '../../base/byte-string.ts';

/** No header of HTTP can contain this byte, so no client can send such a token. */
const PREFIX = '\0';

export const certificateToken = (commonName: ByteString): string => PREFIX + commonName;

/** Undefined for a real token. */
export const certificateNameOf = (token: string | undefined): ByteString | undefined =>
  token?.startsWith(PREFIX) === true ? token.slice(PREFIX.length) : undefined;
