// sim/linux/calls/calls-sockets.ts: system calls on sockets, and polling. There is TCP over IPv4, and UDP to the name server.
// Go falls back to those when it is refused IPv6 and MPTCP. A full machine has Unix sockets and netlink too.
import {hashText} from '../../../base/digest.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {isOwnAddress} from '../../host-names.ts';
import {Descriptor, EventFd, PipeEnd} from '../descriptors/descriptor.ts';
import {Epoll, EVENT_BYTES} from '../descriptors/epoll.ts';
import {UdpSocket} from '../descriptors/name-server.ts';
import {NetlinkSocket} from '../descriptors/netlink.ts';
import {Socket, type SocketAddress} from '../descriptors/socket.ts';
import {UnixSocket} from '../descriptors/unix-socket.ts';
import {VIRTUAL_PID} from '../supervision.ts';
import type {Arguments, Handler, Thread} from '../tracing/thread.ts';
import {AF, E, int32s} from './abi.ts';
import {answer, give, type Handlers, on, take, unknownOption, unsupported} from './call-support.ts';
import {bindUnix, connectUnix, writeName} from './calls-unix.ts';

const SOCK = {STREAM: 1, DGRAM: 2, TYPE: 0xf} as const;
const IPPROTO_TCP = 6;
const NETLINK_ROUTE = 0;
const MSG_PEEK = 2;
/** net.srcAddrs of Go. */
const SOURCE_PROBE_PORT = 53;
const EFD_SEMAPHORE = 1;
const SHUT_RD = 0;
const EPOLL_CTL = {ADD: 1, DELETE: 2} as const;
const SOCKADDR_BYTES = 16;

function readAddress({process}: Thread, at: number): SocketAddress {
  const bytes = process.tracee.peek(at, 8);
  return {ip: bytes.subarray(4).join('.'), port: bytes.readUInt16BE(2)};
}

function writeAddress(thread: Thread, address: SocketAddress | undefined, at: number, lengthAt: number): number {
  if (address === undefined) return E.NOTCONN;
  const bytes = new Uint8Array(SOCKADDR_BYTES);
  bytes.set([AF.INET, 0, address.port >> 8, address.port & 0xff, ...address.ip.split('.').map(Number)]);
  answer(thread, at, bytes);
  return answer(thread, lengthAt, int32s(SOCKADDR_BYTES));
}

function writeNetlinkAddress(thread: Thread, portId: number, at: number, lengthAt: number): number {
  const bytes = int32s(AF.NETLINK, portId, 0);
  answer(thread, at, bytes);
  return answer(thread, lengthAt, int32s(bytes.length));
}

function nameOf(target: Descriptor, thread: Thread, [, at, lengthAt]: Readonly<Arguments>, isOfPeer: boolean): number {
  if (target instanceof NetlinkSocket) return writeNetlinkAddress(thread, isOfPeer ? 0 : target.portId, at, lengthAt);
  if (target instanceof Socket || target instanceof UdpSocket)
    return writeAddress(thread, isOfPeer ? target.remote : target.local, at, lengthAt);
  if (!(target instanceof UnixSocket)) return E.INVAL;
  const named = isOfPeer ? target.other : target;
  return named === undefined ? E.NOTCONN : writeName(thread, named, at, lengthAt);
}

const newSocket: Handler = (thread, [givenFamily, givenType, givenProtocol]) => {
  const {process} = thread;
  const {names, machine, spec} = process;
  const [family, type, protocol] = [givenFamily | 0, givenType & SOCK.TYPE, givenProtocol | 0];
  if (family === AF.INET && type === SOCK.DGRAM)
    return process.install(new UdpSocket(names, machine.name, spec.unreachable), thread);
  if (family === AF.INET && type === SOCK.STREAM)
    return [0, IPPROTO_TCP].includes(protocol) ? process.install(new Socket(process), thread) : E.PROTONOSUPPORT;
  if (family === AF.INET6 || spec.isFullMachine !== true) return family === AF.INET ? E.PROTONOSUPPORT : E.AFNOSUPPORT;
  if (family === AF.UNIX && type <= SOCK.DGRAM) return process.install(new UnixSocket(type === SOCK.STREAM), thread);
  if (family === AF.NETLINK && protocol === NETLINK_ROUTE)
    return process.install(new NetlinkSocket(names.ipOf(machine.name), VIRTUAL_PID), thread);
  return unsupported(thread, `a socket of the family ${family} and the type ${type}`);
};

/** Port 0 is for outgoing connections, whose source can be an address from the user's data. */
function isForeign({ip, port}: SocketAddress, {process: {machine, names}}: Thread): boolean {
  return machine.kernel.version !== 1 && port !== 0 && !isOwnAddress(ip) && ip !== names.ipOf(machine.name);
}

const bind = on(Descriptor, (target, thread, [, address, length]) => {
  if (target instanceof UnixSocket) return bindUnix(target, thread, address, length);
  if (target instanceof UdpSocket) return unknownOption(thread, 'listening for UDP', E.INVAL);
  if (target instanceof Socket) {
    const local = readAddress(thread, address);
    if (isForeign(local, thread))
      return unknownOption(thread, 'listening on an address of another machine', E.ADDRNOTAVAIL);
    target.local = local;
  }
  return target instanceof Socket || target instanceof NetlinkSocket ? 0 : E.INVAL;
});

const connect = on(Descriptor, (target, thread, [, address, length]) => {
  if (target instanceof UnixSocket) return connectUnix(target, thread, address, length);
  if (!(target instanceof Socket || target instanceof UdpSocket)) return E.INVAL;
  const to = readAddress(thread, address);
  // Go connects such a socket to learn its source address for a name with several addresses, and sends nothing.
  const isLocalUdp = target instanceof UdpSocket && isOwnAddress(to.ip) && to.port !== SOURCE_PROBE_PORT;
  return isLocalUdp ? unknownOption(thread, 'UDP', E.NETUNREACH) : target.connect(to);
});

const accept = on(Descriptor, (listener, thread, [, address, length]) => {
  if (!(listener instanceof Socket || listener instanceof UnixSocket)) return E.INVAL;
  const socket = listener.accept();
  if (socket === undefined) return E.AGAIN;
  nameOf(socket, thread, [0, address, length, 0, 0, 0], true);
  return thread.process.install(socket, thread);
});

const control = on(Epoll, (epoll, {process}, [, given, fd, event]) => {
  const target = process.descriptors[fd | 0];
  const operation = given | 0;
  if (target === undefined) return E.BADF;
  // The digests of runs that etcdsim 0.3.0 has stored have no error here.
  if (operation === EPOLL_CTL.DELETE && process.machine.kernel.version === 1 && !epoll.has(target)) return 0;
  // That is how Go learns that a descriptor is a file.
  if (target.readiness() === undefined) return E.PERM;
  if (epoll.has(target) === (operation === EPOLL_CTL.ADD)) return operation === EPOLL_CTL.ADD ? E.EXIST : E.NOENT;
  epoll.remove(target);
  if (operation !== EPOLL_CTL.DELETE) epoll.add(target, process.tracee.peekInts(event, EVENT_BYTES));
  return 0;
});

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
  if (!isSteady) return (ms + 1) * 1_000;
  // No timer is due at a tick before the timeout. But Go also asks for one millisecond if it wants less.
  const addedUs = process.spec.savesWakeUps === true && ms > 1 ? 999 : 0;
  return process.tickBefore(nowUs + ms * 1_000 + addedUs) - nowUs;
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
  socket: newSocket,
  socketpair: (thread, [family, type, , into]) => {
    if ((family | 0) !== AF.UNIX || (type & SOCK.TYPE) !== SOCK.STREAM)
      return unsupported(thread, 'such a pair of sockets');
    return answer(thread, into, int32s(...UnixSocket.pair().map((end) => thread.process.install(end, thread))));
  },
  bind,
  listen: on(Descriptor, (target) =>
    target instanceof Socket || target instanceof UnixSocket ? target.listen() : E.INVAL,
  ),
  connect,
  accept4: accept,
  getsockname: on(Descriptor, (target, thread, args) => nameOf(target, thread, args, false)),
  getpeername: on(Descriptor, (target, thread, args) => nameOf(target, thread, args, true)),
  shutdown: on(Descriptor, (target, _, [, how]) => {
    if (!(target instanceof Socket || target instanceof UnixSocket)) return E.INVAL;
    if ((how | 0) !== SHUT_RD) target.shutDownWriting();
    return 0;
  }),
  sendto: on(Descriptor, (target, thread, [, from, length]) => {
    if (!(target instanceof NetlinkSocket)) return unsupported(thread, 'system call sendto');
    return target.ask(Buffer.from(take(thread, from, length)))
      ? length
      : unsupported(thread, 'a request of netlink that is not for a list');
  }),
  recvfrom: on(Descriptor, (target, thread, [, into, wanted, flags, address, lengthAt]) => {
    if (!(target instanceof NetlinkSocket)) return unsupported(thread, 'system call recvfrom');
    const received = target.receive((flags & MSG_PEEK) !== 0);
    writeNetlinkAddress(thread, 0, address, lengthAt);
    return give(thread, into, typeof received === 'number' ? received : received.subarray(0, wanted));
  }),
  epoll_create1: (thread) => thread.process.install(new Epoll(), thread),
  epoll_ctl: control,
  epoll_wait: epollWait,
  epoll_pwait: epollWait,
  eventfd2: (thread, [count, flags]) =>
    (flags & EFD_SEMAPHORE) === 0
      ? thread.process.install(new EventFd(count >>> 0), thread)
      : unsupported(thread, 'an eventfd as a semaphore'),
  pipe2: (thread, [into]) =>
    answer(thread, into, int32s(...PipeEnd.pair().map((end) => thread.process.install(end, thread)))),
  // A machine has one process, so nobody else changes the files that it watches.
  inotify_init1: (thread) => thread.process.install(new EventFd(), thread),
  inotify_add_watch: on(EventFd, (_, {process}, [, path]) => (hashText(process.tracee.peekString(path)) >>> 1) + 1),
  inotify_rm_watch: () => 0,
};
