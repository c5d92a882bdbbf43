// sim/linux/descriptors/socket-options.ts: setsockopt and getsockopt. An option is emulated, or is a hint that changes nothing here,
// or is reported like an unknown call. socket(7), tcp(7).

import {int32s} from '../calls/abi.ts';
import {answer, type Handlers, on, unsupported} from '../calls/call-support.ts';
import {Descriptor} from './descriptor.ts';
import {Socket} from './socket.ts';
import {UnixSocket} from './unix-socket.ts';

const [IP, SOCKET, TCP] = [0, 1, 6];
const option = (level: number, name: number): number => level * 256 + name;

const [SO_TYPE, SO_ERROR, SO_LINGER] = [option(SOCKET, 3), option(SOCKET, 4), option(SOCKET, 13)];
const [SO_RCVTIMEO, SO_SNDTIMEO] = [option(SOCKET, 20), option(SOCKET, 21)];
const [TCP_INFO, TCP_USER_TIMEOUT] = [option(TCP, 11), option(TCP, 18)];
const TCP_ESTABLISHED = 1;
/** Of struct tcp_info before Linux 3.15; a caller learns the size from the result. */
const TCP_INFO_BYTES = 104;
const [SOCK_STREAM, SOCK_DGRAM] = [1, 2];

/** They tune what the virtual network does not have, or does in one way only. */
const HINTS: Readonly<Record<string, number>> = {
  IP_TOS: option(IP, 1),
  IP_TTL: option(IP, 2),
  SO_REUSEADDR: option(SOCKET, 2),
  SO_BROADCAST: option(SOCKET, 6),
  SO_SNDBUF: option(SOCKET, 7),
  SO_RCVBUF: option(SOCKET, 8),
  SO_KEEPALIVE: option(SOCKET, 9),
  SO_PRIORITY: option(SOCKET, 12),
  SO_REUSEPORT: option(SOCKET, 15),
  TCP_NODELAY: option(TCP, 1),
  TCP_CORK: option(TCP, 3),
  TCP_KEEPIDLE: option(TCP, 4),
  TCP_KEEPINTVL: option(TCP, 5),
  TCP_KEEPCNT: option(TCP, 6),
  TCP_DEFER_ACCEPT: option(TCP, 9),
  TCP_QUICKACK: option(TCP, 12),
  TCP_FASTOPEN: option(TCP, 23),
};

const KNOWN: ReadonlySet<number> = new Set([...Object.values(HINTS), SO_LINGER, TCP_USER_TIMEOUT]);
const GIVEN = new WeakMap<Descriptor, Map<number, readonly number[]>>();

/** The value of an option that was never set; undefined: it is not known. gRPC's channelz reads all but the hints for each connection. */
function defaultOf(key: number): readonly number[] | undefined {
  if (key === SO_LINGER) return [0, 0];
  if (key === SO_RCVTIMEO || key === SO_SNDTIMEO) return [0, 0, 0, 0];
  if (key === TCP_INFO) return Array.from({length: TCP_INFO_BYTES / 4}, (_, at) => (at === 0 ? TCP_ESTABLISHED : 0));
  return KNOWN.has(key) ? [0] : undefined;
}

export const OPTION_CALLS: Handlers = {
  setsockopt: on(Descriptor, (target, thread, [, level, name, from]) => {
    const key = option(level | 0, name | 0);
    if (!KNOWN.has(key)) return unsupported(thread, `the socket option ${name | 0} of level ${level | 0}`);
    const count = key === SO_LINGER ? 2 : 1;
    const given = [...thread.process.tracee.peekInts(from, 4 * count).subarray(0, count)];
    const [value = 0, seconds] = given;
    GIVEN.set(target, (GIVEN.get(target) ?? new Map<number, readonly number[]>()).set(key, given));
    if (target instanceof Socket && key === SO_LINGER) target.resetsAtClose = value !== 0 && seconds === 0;
    if (target instanceof Socket && key === TCP_USER_TIMEOUT) target.limitUnacknowledged(value * 1_000);
    return 0;
  }),
  getsockopt: on(Descriptor, (target, thread, [, level, name, into, size]) => {
    const key = option(level | 0, name | 0);
    const reply = (value: number): number => answer(thread, into, int32s(value));
    if (key === SO_ERROR) return reply(target instanceof Socket ? target.pendingError : 0);
    if (thread.process.spec.isFullMachine !== true) return reply(0);
    const isStream = target instanceof Socket || (target instanceof UnixSocket && target.isStream);
    if (key === SO_TYPE) return reply(isStream ? SOCK_STREAM : SOCK_DGRAM);
    const value = GIVEN.get(target)?.get(key) ?? defaultOf(key);
    if (value === undefined) return unsupported(thread, `reading the socket option ${name | 0} of level ${level | 0}`);
    const [room = 0] = thread.process.tracee.peekInts(size, 4);
    const bytes = int32s(...value).subarray(0, room);
    return answer(thread, into, bytes) || answer(thread, size, int32s(bytes.length));
  }),
};
