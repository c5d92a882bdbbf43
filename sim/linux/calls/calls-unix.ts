// sim/linux/calls/calls-unix.ts: the addresses of Unix sockets. One with a path has a file there, as long as nobody removes it.
import type {Fiber} from '../../../base/env/fiber.ts';
import type {UnixSocket} from '../descriptors/unix-socket.ts';
import type {Thread} from '../tracing/thread.ts';
import {AF, E, int32s} from './abi.ts';
import {answer, onDisk, unsupported} from './call-support.ts';
import {absolutePath, SYSTEM_PATH} from './calls-paths.ts';

const FAMILY_BYTES = 2;
const NAME_BYTES_MAX = 108;

function readName({process}: Thread, at: number, length: number): string {
  const text = process.tracee
    .peek(at + FAMILY_BYTES, Math.min(NAME_BYTES_MAX, Math.max(0, (length | 0) - FAMILY_BYTES)))
    .toString();
  return text.startsWith('\0') ? text : (text.split('\0', 1)[0] ?? '');
}

export function writeName(thread: Thread, {name}: UnixSocket, at: number, lengthAt: number): number {
  const isPath = name !== '' && !name.startsWith('\0');
  const bytes = Buffer.concat([Buffer.of(AF.UNIX, 0), Buffer.from(isPath ? `${name}\0` : name)]);
  answer(thread, at, bytes);
  return answer(thread, lengthAt, int32s(bytes.length));
}

function* bindToPath(socket: UnixSocket, {process}: Thread, name: string): Fiber<number> {
  const path = absolutePath(process, name);
  if (SYSTEM_PATH.test(path)) return E.ACCES;
  if ((yield* process.disk.stat(path)) !== undefined) return E.ADDRINUSE;
  (yield* process.disk.open(path, {create: true, exclusive: true})).close();
  socket.name = name;
  process.unixSockets.set(process.machine.disk.nodeAt(path) ?? path, socket);
  return 0;
}

export function bindUnix(socket: UnixSocket, thread: Thread, at: number, length: number): number | Fiber<number> {
  const name = readName(thread, at, length);
  // Linux chooses a name. go-systemd asks for one when any program that imports it starts.
  if (name === '') {
    socket.name = `\0${thread.process.descriptors.indexOf(socket).toString(16).padStart(5, '0')}`;
    return 0;
  }
  if (!socket.isStream) return unsupported(thread, 'a named Unix socket for datagrams');
  if (!name.startsWith('\0')) return onDisk(thread, bindToPath(socket, thread, name));
  const {unixSockets} = thread.process;
  if (unixSockets.get(name)?.isClosed === false) return E.ADDRINUSE;
  socket.name = name;
  unixSockets.set(name, socket);
  return 0;
}

export function connectUnix(socket: UnixSocket, thread: Thread, at: number, length: number): number {
  const {unixSockets, machine, spec} = thread.process;
  const name = readName(thread, at, length);
  const place = name.startsWith('\0') ? name : machine.disk.nodeAt(absolutePath(thread.process, name));
  const result = place === undefined ? E.NOENT : socket.connectTo(unixSockets.get(place));
  // Libraries look for daemons such as journald and nscd, and do without them.
  if (result < 0 && !/^(\/var)?\/run\/(systemd|nscd)\//.test(name))
    spec.unreachable?.(`Unix socket ${name.replace('\0', '@')}`);
  return result;
}
