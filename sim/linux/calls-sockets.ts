// sim/linux/calls-sockets.ts: system calls on sockets, and polling. There is TCP over IPv4, and UDP to the name server.
// Go falls back to those when it is refused IPv6, MPTCP and netlink.
import {hashText} from '../../base/digest.ts';
import type {Fiber} from '../../env/fiber.ts';
import {answer, type Handlers, on} from './call-support.ts';
import {Descriptor, EventFd, PipeEnd} from './descriptor.ts';
import {Epoll, EVENT_BYTES} from './epoll.ts';
import {UdpSocket} from './name-server.ts';
import {Socket, type SocketAddress} from './socket.ts';
import type {Handler, Thread} from './thread.ts';
import {E, int32s} from './x86-64/abi.ts';

const AF_INET = 2;
const SOCK = {STREAM: 1, DGRAM: 2, TYPE: 0xf} as const;
const IPPROTO_TCP = 6;
const SOL_SOCKET = 1;
const SO_ERROR = 4;
const SHUT_RD = 0;
const EPOLL_CTL_DEL = 2;
const SOCKADDR_BYTES = 16;

function readAddress({process}: Thread, at: number): SocketAddress {
  const bytes = process.tracee.peek(at, 8);
  return {ip: bytes.subarray(4).join('.'), port: bytes.readUInt16BE(2)};
}

function writeAddress(thread: Thread, address: SocketAddress | undefined, at: number, lengthAt: number): number {
  if (address === undefined) return E.NOTCONN;
  const bytes = new Uint8Array(SOCKADDR_BYTES);
  bytes.set([AF_INET, 0, address.port >> 8, address.port & 0xff, ...address.ip.split('.').map(Number)]);
  answer(thread, at, bytes);
  return answer(thread, lengthAt, int32s(SOCKADDR_BYTES));
}

const onAnySocket = (handle: (socket: Socket | UdpSocket, ...rest: Parameters<Handler>) => number): Handler =>
  on(Descriptor, (target, thread, args) =>
    target instanceof Socket || target instanceof UdpSocket ? handle(target, thread, args) : E.INVAL,
  );

function giveEvents(thread: Thread, epoll: Epoll, into: number, countMax: number): number {
  const found = epoll.collect(countMax);
  if (found.length > 0) thread.replyWith(into, found);
  return (found.length * 4) / EVENT_BYTES;
}

/**
 * Go rounds timeouts down to milliseconds, and polls again for the rest. A wait that ends at a tick makes each timer
 * fire at the first tick after it, however often other timers have woken the thread before.
 */
function timeoutUsOf({process}: Thread, ms: number): number {
  const {nowUs, isSteady} = process.clock;
  return isSteady ? process.tickBefore(nowUs + ms * 1_000) - nowUs : (ms + 1) * 1_000;
}

function* waitForEvents(thread: Thread, epoll: Epoll, into: number, countMax: number, ms: number): Fiber<number> {
  epoll.addWaiter(thread);
  const result = yield* thread.block(ms < 0 ? Number.POSITIVE_INFINITY : timeoutUsOf(thread, ms));
  epoll.removeWaiter(thread);
  return result === E.INTR ? result : giveEvents(thread, epoll, into, countMax);
}

const epollWait = on(Epoll, (epoll, thread, [, into, countMax, timeoutMs]) => {
  const count = giveEvents(thread, epoll, into, countMax | 0);
  return count > 0 || (timeoutMs | 0) === 0 ? count : waitForEvents(thread, epoll, into, countMax | 0, timeoutMs | 0);
});

export const SOCKET_CALLS: Handlers = {
  socket: ({process}, [family, type, protocol]) => {
    if ((family | 0) !== AF_INET) return E.AFNOSUPPORT;
    if ((type & SOCK.TYPE) === SOCK.DGRAM) return process.install(new UdpSocket(process.names, process.machine.name));
    const isTcp = (type & SOCK.TYPE) === SOCK.STREAM && [0, IPPROTO_TCP].includes(protocol | 0);
    return isTcp ? process.install(new Socket(process)) : E.PROTONOSUPPORT;
  },
  bind: on(Socket, (socket, thread, [, address]) => {
    socket.local = readAddress(thread, address);
    return 0;
  }),
  listen: on(Socket, (socket) => socket.listen()),
  connect: onAnySocket((socket, thread, [, address]) => socket.connect(readAddress(thread, address))),
  accept4: on(Socket, (listener, thread, [, address, length]) => {
    const socket = listener.accept();
    if (socket === undefined) return E.AGAIN;
    writeAddress(thread, socket.remote, address, length);
    return thread.process.install(socket);
  }),
  getsockname: onAnySocket(({local}, thread, [, address, length]) => writeAddress(thread, local, address, length)),
  getpeername: onAnySocket(({remote}, thread, [, address, length]) => writeAddress(thread, remote, address, length)),
  getsockopt: on(Socket, (socket, thread, [, level, name, into]) => {
    const isError = (level | 0) === SOL_SOCKET && (name | 0) === SO_ERROR;
    return answer(thread, into, int32s(isError ? socket.pendingError : 0));
  }),
  shutdown: on(Socket, (socket, _, [, how]) => {
    if ((how | 0) !== SHUT_RD) socket.shutDownWriting();
    return 0;
  }),
  epoll_create1: ({process}) => process.install(new Epoll()),
  epoll_ctl: on(Epoll, (epoll, {process}, [, operation, fd, event]) => {
    const target = process.descriptors[fd | 0];
    if (target === undefined) return E.BADF;
    epoll.remove(target);
    return (operation | 0) === EPOLL_CTL_DEL ? 0 : epoll.add(target, process.tracee.peekInts(event, EVENT_BYTES));
  }),
  epoll_wait: epollWait,
  epoll_pwait: epollWait,
  eventfd2: ({process}) => process.install(new EventFd()),
  pipe2: (thread, [into]) => answer(thread, into, int32s(...PipeEnd.pair().map((end) => thread.process.install(end)))),
  // A machine has one process, so nobody else changes the files that it watches.
  inotify_init1: ({process}) => process.install(new EventFd()),
  inotify_add_watch: on(EventFd, (_, {process}, [, path]) => (hashText(process.tracee.peekString(path)) >>> 1) + 1),
  inotify_rm_watch: () => 0,
};
