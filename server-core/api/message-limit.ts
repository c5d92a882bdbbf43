// server-core/api/message-limit.ts: how long a message gRPC reads, what it says of a longer one, and what else it does before a service gets a call.
// etcd: v3rpc/grpc.go (Server).
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import {RAFT_CHANGES} from '../release/ledger/raft.ts';
import {TOKEN_CHANGES} from '../release/ledger/tokens.ts';
import {type RpcError, unmapped} from '../rpctypes/error.ts';
import {DEADLINE_EXCEEDED, tooLarge} from '../rpctypes/grpc-errors.ts';

/** grpcOverheadBytes: what a message may have beyond --max-request-bytes. */
const GRPC_OVERHEAD_BYTES = 512 * 1024;
/** gRPC's own limit, for servers that set none: up to 3.2.9. */
const GRPC_BYTES_MAX = 4 * 1024 * 1024;

/** What only real clients can notice. */
export interface GrpcRules {
  readonly release: string;
  readonly acceptsGzip: boolean;
  /** For a call whose `grpc-timeout` is over. */
  readonly deadlineError: RpcError;
  /** --max-request-bytes, if fields that the release does not have count towards it. */
  readonly keptBytesMax: number | undefined;
  /** When the name in a client's certificate is the user of a call. */
  readonly usesCertificate: 'never' | 'always' | 'without-token';
}

export interface MessageLimit {
  readonly bytesMax: number;
  /** The error for a message of this number of bytes. */
  readonly refusal: (sizeBytes: number) => RpcError;
  readonly rules?: GrpcRules;
}

/** The limit of a release with that --max-request-bytes, an option that came together with the server's own limit (3.2.10). */
export function messageLimitOf(release: string, maxRequestBytes: number): MessageLimit {
  const {limitsMessages, acceptsGzip, keepsUnknownFields} = switchesOf(GRPC_CHANGES, release);
  const {takesUserFromCertificate, prefersToken} = switchesOf(TOKEN_CHANGES, release);
  const bytesMax = limitsMessages ? maxRequestBytes + GRPC_OVERHEAD_BYTES : GRPC_BYTES_MAX;
  const rules: GrpcRules = {
    release,
    acceptsGzip,
    deadlineError: switchesOf(RAFT_CHANGES, release).mapsContextErrors
      ? DEADLINE_EXCEEDED
      : unmapped(DEADLINE_EXCEEDED.message),
    keptBytesMax: keepsUnknownFields ? maxRequestBytes : undefined,
    usesCertificate: !takesUserFromCertificate ? 'never' : prefersToken ? 'without-token' : 'always',
  };
  return {bytesMax, refusal: (sizeBytes) => tooLarge(release, sizeBytes, bytesMax), rules};
}
