// sim/linux/tracing/shared-memory.ts: one sparse file in memory that a process shares with the supervisor. It begins with the
// clock page and the rest of call-memory.ts. After that comes a slot for each mapping of a virtual file, with a copy
// that follows the file. The process's call of mmap is redirected to that slot.

import {writeSync} from 'node:fs';
import type {FileMirror} from '../../disk-content.ts';
import {HOST, NR} from '../processors/processors.ts';
import {CALL_MEMORY_BYTES} from './call-memory.ts';
import {exceeded, limitOf} from './host-limits.ts';
import {MAPPING_SLOT_BYTES, MAPPING_SLOTS} from './layout.ts';
import {mapNative, type NativeMemory, scratch, sys} from './native.ts';

const MFD_CLOEXEC = 1;
const PUNCH_HOLE_KEEP_SIZE = 3;

/** Where a copy is: in the shared file, and in the process. */
export interface MappingPlace {
  readonly fileOffset: number;
  readonly address: number;
}

export class SharedMemory {
  readonly fd: number;
  readonly clockPage: NativeMemory;
  /** For each slot in use, the function that stops following its file. */
  private readonly slots = new Map<number, () => void>();

  /**
   * The size of a slot in the file. `ulimit -f` also applies to a sparse file, so slots may be smaller than their
   * mappings. Those then overlap, which does no harm: a program reads only as far as its own file goes.
   */
  private readonly slotBytes: number;

  /** The address of the first slot in the process. */
  private readonly base: number;

  constructor(base: number) {
    this.base = base;
    const {pageBytes} = HOST.layout;
    const pages = Math.floor(limitOf('fileSize') / (MAPPING_SLOTS + 1) / pageBytes);
    this.slotBytes = Math.min(MAPPING_SLOT_BYTES, pages * pageBytes);
    this.requireRoom(pageBytes);
    this.fd = sys(NR.memfd_create, scratch('etcdsim').address, MFD_CLOEXEC);
    sys(NR.ftruncate, this.fd, this.fileOffsetOf(MAPPING_SLOTS));
    this.clockPage = mapNative(CALL_MEMORY_BYTES, this.fd);
  }

  /** False: under this `ulimit -f`, only the clock page may be used. */
  get hasRoomForCalls(): boolean {
    return this.slotBytes >= CALL_MEMORY_BYTES;
  }

  /**
   * `follow` fills the mirror, keeps it up to date, and returns how to end that. `isTaken`: the process has other memory
   * where a mapping at this address would be. Undefined: no slot is free.
   */
  map(follow: (mirror: FileMirror) => () => void, isTaken: (address: number) => boolean): MappingPlace | undefined {
    const addressOf = (slot: number): number => this.base + slot * MAPPING_SLOT_BYTES;
    let slot = 0;
    while (slot < MAPPING_SLOTS && (this.slots.has(slot) || isTaken(addressOf(slot)))) slot++;
    if (slot === MAPPING_SLOTS) return undefined;
    const fileOffset = this.fileOffsetOf(slot);
    const stop = follow({
      write: (offset, bytes) => {
        this.requireRoom(offset + bytes.length);
        writeSync(this.fd, bytes, 0, bytes.length, fileOffset + offset);
      },
      truncate: (sizeBytes) => this.clear(slot, sizeBytes),
    });
    this.slots.set(slot, stop);
    return {fileOffset, address: addressOf(slot)};
  }

  unmap(address: number): void {
    const slot = (address - this.base) / MAPPING_SLOT_BYTES;
    this.slots.get(slot)?.();
    if (this.slots.delete(slot)) this.clear(slot, 0);
  }

  private fileOffsetOf(slot: number): number {
    return (slot + 1) * this.slotBytes;
  }

  private requireRoom(sizeBytes: number): void {
    if (sizeBytes <= this.slotBytes || this.slotBytes === MAPPING_SLOT_BYTES) return;
    throw exceeded('fileSize', `it must be ${MAPPING_SLOTS + 1} times the size of the largest database`);
  }

  private clear(slot: number, from: number): void {
    this.requireRoom(from + 1);
    sys(NR.fallocate, this.fd, PUNCH_HOLE_KEEP_SIZE, this.fileOffsetOf(slot) + from, this.slotBytes - from);
  }

  /** The clock page must not be used afterwards. */
  close(): void {
    for (const stop of this.slots.values()) stop();
    sys(NR.munmap, this.clockPage.address, CALL_MEMORY_BYTES);
    sys(NR.close, this.fd);
  }
}
