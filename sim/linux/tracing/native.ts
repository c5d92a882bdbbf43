// sim/linux/tracing/native.ts: the only file that uses the FFI. It makes the supervisor's own system calls, starts processes, and
// maps memory at a fixed address. The FFI is an optional dependency, so it is loaded when it is first needed.

import {readFileSync} from 'node:fs';
import {createRequire} from 'node:module';
import {NEEDS_LINUX} from '../../../base/input-error.ts';
import {E} from '../calls/abi.ts';
import {HOST, NR, nameOfCall, PROCESSORS} from '../processors/processors.ts';
import {STACK} from './layout.ts';

/** This computer cannot supervise a program, or the program cannot be supervised. The message says why. */
export class CannotSupervise extends Error {
  override readonly name = 'CannotSupervise';
}

/** A system call of the supervisor has failed. */
export class HostCallError extends Error {
  override readonly name = 'HostCallError';
  readonly errno: number;
  constructor(call: string, errno: number) {
    super(`the supervisor's call of ${call} failed with errno ${errno}`);
    this.errno = errno;
  }
}

type Foreign = (...args: readonly unknown[]) => number;

/** The part of koffi that is used. Its own types are absent where it is not installed. */
interface Koffi {
  load(library: string): {func(declaration: string): Foreign};
  errno(): number;
  view(address: bigint, length: number): ArrayBuffer;
}

const FUNCTIONS = {
  syscall: 'long syscall(long, long, long, long, long, long, long)',
  spawn: 'int posix_spawn(void*, const char*, void*, void*, const char**, const char**)',
  initActions: 'int posix_spawn_file_actions_init(void*)',
  addDup: 'int posix_spawn_file_actions_adddup2(void*, int, int)',
  destroyActions: 'int posix_spawn_file_actions_destroy(void*)',
  initAttributes: 'int posix_spawnattr_init(void*)',
  setFlags: 'int posix_spawnattr_setflags(void*, short)',
  setDefaultSignals: 'int posix_spawnattr_setsigdefault(void*, void*)',
  tuneMalloc: 'int mallopt(int, int)',
} as const;

type Libc = Readonly<Record<keyof typeof FUNCTIONS, Foreign>> & {readonly koffi: Koffi};

let loaded: Libc | undefined;

/** By itself, glibc raises this threshold to 32 MB, and then keeps the freed copies of programs and files in each thread's arena. */
const M_MMAP_THRESHOLD = -3;
const OWN_MAPPING_BYTES = 2 ** 21;

/**
 * `maps`: of any process, whose stack is at the end of its addresses. Some kernels for small computers have only 39 or 42
 * bits (linux: CONFIG_ARM64_VA_BITS). Throws CannotSupervise.
 */
export function requireAddressBits(maps: string): void {
  const top = Number.parseInt(/-(\w+) .*\[stack\]$/m.exec(maps)?.[1] ?? '', 16);
  const bitsFor = (address: number): number => (address - 1).toString(2).length;
  if (top > 0 && bitsFor(top) < bitsFor(STACK))
    throw new CannotSupervise(
      `the supervisor needs a kernel with addresses of ${bitsFor(STACK)} bits or more, and this one has ${bitsFor(top)}`,
    );
}

/** Throws CannotSupervise. */
export function loadLibc(): Libc {
  const {platform, arch} = process;
  if (platform !== 'linux' || arch !== HOST.ofNode) {
    const known = PROCESSORS.map(({name}) => name).join(' or ');
    throw new CannotSupervise(`${NEEDS_LINUX} ${known}, and this is ${platform} on ${arch}`);
  }
  if (loaded !== undefined) return loaded;
  requireAddressBits(readFileSync('/proc/self/maps', 'latin1'));
  try {
    const koffi = createRequire(import.meta.url)('koffi') as Koffi;
    const library = koffi.load('libc.so.6');
    const functions = Object.entries(FUNCTIONS).map(([name, declaration]) => [name, library.func(declaration)]);
    loaded = {...Object.fromEntries(functions), koffi} as Libc;
    loaded.tuneMalloc(M_MMAP_THRESHOLD, OWN_MAPPING_BYTES);
    return loaded;
  } catch (error) {
    const [reason] = String(error instanceof Error ? error.message : error).split('\n');
    throw new CannotSupervise(`the supervisor needs the optional package koffi, which cannot be loaded (${reason})`);
  }
}

/** A system call of the supervisor itself. Throws HostCallError. */
export function sys(number: number, a = 0, b = 0, c = 0, d: number | bigint = 0, e = 0, f = 0): number {
  const libc = loaded ?? loadLibc();
  for (;;) {
    const result = libc.syscall(number, a, b, c, d, e, f);
    if (result !== -1) return result;
    const errno = libc.koffi.errno();
    if (errno !== -E.INTR) throw new HostCallError(nameOfCall(number), errno);
  }
}

/** Memory that never moves, so that system calls can get its address as a plain number. */
export interface NativeMemory {
  readonly address: number;
  readonly bytes: Buffer;
  readonly ints: Int32Array;
}

const READ_WRITE = 3;
const MAP_SHARED = 1;
const MAP_PRIVATE_ANONYMOUS = 0x22;

/** Maps the beginning of a file, or new memory if there is no `fd`. */
export function mapNative(size: number, fd = -1): NativeMemory {
  const address = sys(NR.mmap, 0, size, READ_WRITE, fd < 0 ? MAP_PRIVATE_ANONYMOUS : MAP_SHARED, fd, 0);
  const memory = (loaded ?? loadLibc()).koffi.view(BigInt(address), size);
  return {address, bytes: Buffer.from(memory), ints: new Int32Array(memory)};
}

let argumentPage: NativeMemory | undefined;

/** A page for what a system call reads or writes through a pointer. It is valid until the next use. */
export function scratch(content: Uint8Array | string = ''): NativeMemory {
  argumentPage ??= mapNative(4096);
  argumentPage.bytes.set(typeof content === 'string' ? Buffer.from(`${content}\0`) : content);
  return argumentPage;
}

const SPAWN_SETSID = 0x80;
const SPAWN_SETSIGMASK = 0x08;
const SPAWN_SETSIGDEF = 0x04;
const F_DUPFD_CLOEXEC = 1030;
/** Above every descriptor that a child is given. */
const FIRST_SPARE_FD = 10;

/** Starts a program in a session of its own, without an environment. `descriptors`: ours, by their number in the child. */
export function spawnProcess(argv: readonly string[], descriptors: ReadonlyMap<number, number>): number {
  const libc = loaded ?? loadLibc();
  const [pid, actions, attributes] = [Buffer.alloc(4), Buffer.alloc(256), Buffer.alloc(512)];
  libc.initActions(actions);
  // With copies, one dup2 in the child cannot overwrite the source of the next.
  const copies = [...descriptors].map(([theirs, ours]) => {
    const copy = sys(NR.fcntl, ours, F_DUPFD_CLOEXEC, FIRST_SPARE_FD);
    libc.addDup(actions, copy, theirs);
    return copy;
  });
  libc.initAttributes(attributes);
  libc.setDefaultSignals(attributes, Buffer.alloc(128, 0xff));
  libc.setFlags(attributes, SPAWN_SETSID | SPAWN_SETSIGMASK | SPAWN_SETSIGDEF);
  const errno = libc.spawn(pid, argv[0], actions, attributes, [...argv, null], [null]);
  libc.destroyActions(actions);
  for (const copy of copies) sys(NR.close, copy);
  if (errno !== 0) throw new HostCallError('posix_spawn', errno);
  return pid.readInt32LE(0);
}
