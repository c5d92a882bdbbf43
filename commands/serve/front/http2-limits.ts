// commands/serve/front/http2-limits.ts: what a member allows a client on a connection of HTTP/2. etcd: embed's grpc.KeepaliveEnforcementPolicy; grpc-go: handlePing.
import {InputError} from '../../../base/input-error.ts';
import {parseDuration} from '../../../server-core/server/flag-values.ts';

export interface Http2Limits {
  /** --max-concurrent-streams. */
  readonly streamsMax: number;
  /** --grpc-keepalive-min-time. */
  readonly pingMsMin: number;
}

const STREAMS_MAX = 2 ** 31 - 1;
/** Without calls, a client may ping only this often: etcd does not set PermitWithoutStream. */
const IDLE_PING_MS_MIN = 7_200_000;
const STRIKES_MAX = 2;
const PING_ANSWER_BYTES = 17;

/** From etcd's flags, by name and without dashes. Throws InputError. */
export function limitsOfFlags(flags: Readonly<Record<string, string>>): Http2Limits {
  const {'grpc-keepalive-min-time': time = '5s', 'max-concurrent-streams': count = '0'} = flags;
  const given = parseDuration(time);
  if (given.kind !== 'ok') throw new InputError(`--grpc-keepalive-min-time: ${given.message}; give a time like 5s`);
  if (!/^\d+$/.test(count)) throw new InputError(`--max-concurrent-streams is "${count}": give a whole number`);
  const pingMs = given.ns / 1e6;
  return {
    streamsMax: Math.min(Number(count) || STREAMS_MAX, STREAMS_MAX),
    // With 0, etcd sets no policy, and gRPC's own is five minutes.
    pingMsMin: pingMs > 0 ? pingMs : 300_000,
  };
}

/** Counts the pings of one connection that come too early. */
export class PingPolicy {
  private readonly pingMsMin: number;
  private lastMs = -Infinity;
  private lastBytes = 0;
  private strikes = 0;

  constructor({pingMsMin}: Http2Limits) {
    this.pingMsMin = pingMsMin;
  }

  /** `writtenBytes`: all that the member has sent on the connection. A ping after a response is always in order. */
  isTooMany(nowMs: number, writtenBytes: number, hasCalls: boolean): boolean {
    const isEarly = nowMs - this.lastMs < (hasCalls ? this.pingMsMin : IDLE_PING_MS_MIN);
    if (writtenBytes - this.lastBytes > PING_ANSWER_BYTES) this.strikes = 0;
    else if (isEarly) this.strikes++;
    this.lastMs = nowMs;
    this.lastBytes = writtenBytes;
    return this.strikes > STRIKES_MAX;
  }
}
