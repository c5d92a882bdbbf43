// sim/linux/tracing/host-limits.ts: the resource limits (ulimit) that real processes inherit from etcdsim. They are no part of
// the virtual world, so a process either stays below them, or its run ends with HostLimit and without a verdict.
import {readFileSync} from 'node:fs';
import {HostLimit} from '../../../base/input-error.ts';
import {words} from '../calls/abi.ts';
import {NR} from '../processors/processors.ts';
import {scratch, sys} from './native.ts';

/** The kernel's number of each limit, and how `ulimit` names and counts it. */
const RESOURCES = {
  cpu: {number: 0, option: '-t', unit: 1, what: 'CPU time'},
  fileSize: {number: 1, option: '-f', unit: 1024, what: 'file size'},
  data: {number: 2, option: '-d', unit: 1024, what: 'data size'},
  threads: {number: 6, option: '-u', unit: 1, what: 'processes and threads'},
  addressSpace: {number: 9, option: '-v', unit: 1024, what: 'virtual memory'},
} as const;

type Resource = keyof typeof RESOURCES;

/** What Go's runtime, the C library and the dynamic loader print when the kernel refuses them memory, or a thread. */
const NO_MEMORY = /cannot allocate memory|out of memory|failed to reserve|failed to map segment/i;
const NO_THREAD = /failed to create new OS thread|pthread_create failed/;

/** Of etcdsim itself; Infinity: there is none. */
export function limitOf(resource: Resource, which: 'soft' | 'hard' = 'soft'): number {
  const page = scratch();
  sys(NR.prlimit64, 0, RESOURCES[resource].number, 0, page.address);
  const value = page.bytes.readBigInt64LE(which === 'soft' ? 0 : 8);
  return value < 0n ? Number.POSITIVE_INFINITY : Number(value);
}

/** `need`: what the limit prevents, if that is known. */
export function exceeded(resource: Resource, need?: string): HostLimit {
  const {option, unit, what} = RESOURCES[resource];
  const limit = Math.floor(limitOf(resource, resource === 'cpu' ? 'hard' : 'soft') / unit);
  return new HostLimit(
    `this computer's limit on ${what} (ulimit ${option} ${limit}) is too low for a program on the virtual clock` +
      `${need === undefined ? '' : `: ${need}`}. Raise it, or remove it with: ulimit ${option} unlimited`,
  );
}

/**
 * Above its soft limit, a process gets SIGXCPU after each second of CPU time, which shows a thread that spins. The hard
 * limit stays, because only root may raise it.
 */
export function signalEachCpuSecond(pid: number): void {
  const hard = limitOf('cpu', 'hard');
  sys(NR.prlimit64, pid, RESOURCES.cpu.number, scratch(words(1, Number.isFinite(hard) ? hard : -1)).address);
}

/** Above this size of its data, the process gets no more memory, and Go's runtime ends it. A lower limit of the user stays. */
export function limitData(pid: number, sizeBytes: number): void {
  const limit = Math.min(sizeBytes, limitOf('data'));
  sys(NR.prlimit64, pid, RESOURCES.data.number, scratch(words(limit, limit)).address);
}

/** The process has got that many of those signals. Throws HostLimit if the next one would be SIGKILL. */
export function requireCpuSecond(usedSeconds: number): void {
  if (usedSeconds + 1 >= limitOf('cpu', 'hard')) throw exceeded('cpu');
}

/** Throws HostLimit unless a process may have that many bytes of addresses. */
export function requireAddressSpace(sizeBytes: number): void {
  if (sizeBytes > limitOf('addressSpace'))
    throw exceeded(
      'addressSpace',
      `it needs about ${Math.ceil(sizeBytes / 1e9)} GB of addresses, of which it uses few`,
    );
}

/** Throws HostLimit if the kernel would refuse to map a file. The program would take that for an error of its disk. */
export function requireRoomToMap(pid: number, sizeBytes: number): void {
  if (!Number.isFinite(limitOf('addressSpace'))) return;
  const usedKb = Number(/^VmSize:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]);
  requireAddressSpace(usedKb * 1024 + sizeBytes);
}

/** The limit that explains why a program has failed after this output, if there is one. */
export function limitBehind(output: string): HostLimit | undefined {
  const memory: readonly Resource[] = ['addressSpace', 'data'];
  // A thread needs memory for its stack.
  const suspects = NO_THREAD.test(output) ? [...memory, 'threads' as const] : NO_MEMORY.test(output) ? memory : [];
  const resource = suspects.find((one) => Number.isFinite(limitOf(one)));
  return resource && exceeded(resource);
}
