// sim/disk-page.ts: pages of the page cache and their sectors. A page contains what processes see. For each sector that
// the medium holds in a different form, the page also has a base: the content of the medium. Only those sectors of a
// base buffer are meaningful.

import {pooledBytes, pooledCopy} from '../base/byte-pool.ts';
import type {FileImage} from '../base/env/file-image.ts';
import type {Random} from '../base/random.ts';

export const SECTOR_SIZE = 512;
export const PAGE_SIZE = 4096;
export const SECTORS_PER_PAGE = 8;

/** 4096 bytes of a file in memory. Pages that were never written do not exist: they are zeros. */
export class Page {
  readonly index: number;
  bytes: Uint8Array;
  /** The medium's content of the dirty and the diverged sectors. Absent on a fresh page: zeros. */
  base: Uint8Array | undefined;
  /** Made since the last fsync: the medium has zeros in its place. */
  fresh = true;
  /** Sectors written since the last fsync, one bit each. */
  dirtyMask = 0;
  /**
   * Sectors that the medium holds in another form although no fsync will write them again: lost, corrupted,
   * overwritten.
   */
  divergedMask = 0;
  /** For each dirty sector, the sequence number of the write that it shows. */
  readonly sequences: number[];

  constructor(index: number, bytes: Uint8Array, sequences = [0, 0, 0, 0, 0, 0, 0, 0]) {
    this.index = index;
    this.bytes = bytes;
    this.sequences = sequences;
  }
}

/**
 * Page buffers that are not in use, for all disks of this thread. Most bases are needed only from one write to the next fsync, and the next run needs
 * as many pages as the last one. New memory costs a page fault for each, and makes the engine collect garbage sooner.
 */
const freeBuffers: Uint8Array[] = [];
const FREE_COUNT_MAX = 16_384;
const BUFFERS_AT_ONCE = 16;
const ZEROS = new Uint8Array(PAGE_SIZE);

/** A page buffer with arbitrary content. */
export function takeBuffer(): Uint8Array {
  if (freeBuffers.length === 0) {
    const memory = new ArrayBuffer(BUFFERS_AT_ONCE * PAGE_SIZE);
    for (let at = 0; at < memory.byteLength; at += PAGE_SIZE) freeBuffers.push(new Uint8Array(memory, at, PAGE_SIZE));
  }
  return freeBuffers.pop() as Uint8Array;
}

export function takeZeros(): Uint8Array {
  const buffer = takeBuffer();
  buffer.set(ZEROS);
  return buffer;
}

/** Nothing may use it afterwards. */
export function giveBuffer(buffer: Uint8Array): void {
  if (freeBuffers.length < FREE_COUNT_MAX) freeBuffers.push(buffer);
}

/** Copies one sector between two page buffers. */
export function copySector(from: Uint8Array, to: Uint8Array, sector: number): void {
  const start = sector * SECTOR_SIZE;
  to.set(from.subarray(start, start + SECTOR_SIZE), start);
}

/** One sector of a page buffer, copied out. */
export function sectorOf(buffer: Uint8Array, sector: number): Uint8Array {
  return pooledCopy(buffer, sector * SECTOR_SIZE, (sector + 1) * SECTOR_SIZE);
}

/** Puts one sector's bytes into a page buffer. */
export function putSector(buffer: Uint8Array, sector: number, bytes: Uint8Array): void {
  buffer.set(bytes, sector * SECTOR_SIZE);
}

/** The page as the medium holds it in one sector, copied out. */
export function durableSector(page: Page, sector: number): Uint8Array {
  const bit = 1 << sector;
  if (((page.dirtyMask | page.divergedMask) & bit) === 0) return sectorOf(page.bytes, sector);
  return page.base === undefined ? new Uint8Array(SECTOR_SIZE) : sectorOf(page.base, sector);
}

/** What stays of a page when its file is cut within it: zeros from there on, in the cache and on the medium. */
export function cutPage(page: Page, keptBytes: number): Page {
  const kept = new Page(page.index, page.bytes.slice(), [...page.sequences]);
  kept.bytes.fill(0, keptBytes);
  kept.base = page.base?.slice();
  kept.base?.fill(0, keptBytes);
  kept.fresh = page.fresh;
  const sectorsKept = Math.ceil(keptBytes / SECTOR_SIZE);
  const mask = (1 << sectorsKept) - 1;
  kept.dirtyMask = page.dirtyMask & mask;
  kept.divergedMask = page.divergedMask & mask;
  return kept;
}

interface PagedFile {
  readonly pages: ReadonlyMap<number, {readonly bytes: Uint8Array}>;
  /** What the other pages contain; undefined: zeros. */
  readonly image: FileImage | undefined;
  readonly length: number;
}

/** A copy of up to `length` bytes. */
export function readPages(file: PagedFile, offset: number, length: number, into?: Uint8Array): Uint8Array {
  const end = Math.min(offset + length, file.length);
  if (end <= offset) return new Uint8Array(0);
  const bytes = into?.subarray(0, end - offset).fill(0) ?? pooledBytes(end - offset);
  const {image, pages} = file;
  if (image !== undefined) bytes.set(image.read(offset, end - offset));
  for (let at = offset; at < end;) {
    const index = Math.floor(at / PAGE_SIZE);
    const start = at - index * PAGE_SIZE;
    const stop = Math.min(PAGE_SIZE, end - index * PAGE_SIZE);
    const page = pages.get(index);
    if (page !== undefined)
      bytes.set(stop - start === PAGE_SIZE ? page.bytes : page.bytes.subarray(start, stop), at - offset);
    at += stop - start;
  }
  return bytes;
}

/** Flips one to eight bits of one byte of them, in place. */
export function flipBits(bytes: Uint8Array, random: Random): Uint8Array {
  const at = random.below(bytes.length);
  bytes[at] = (bytes[at] as number) ^ random.between(1, 255);
  return bytes;
}
