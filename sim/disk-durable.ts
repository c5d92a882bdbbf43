// sim/disk-durable.ts: what the medium holds of a file now, whatever the power does next. For checks: no process can see it.
import type {FileContent} from './disk-content.ts';
import {durableSector, PAGE_SIZE, SECTOR_SIZE, SECTORS_PER_PAGE} from './disk-page.ts';

/** Up to `length` bytes; zeros where nothing was written durably. A truncation that is not durable is treated as if it were. */
export function durableBytes(content: FileContent, offset: number, length: number, into?: Uint8Array): Uint8Array {
  const bytes = content.read(offset, length, into);
  const end = offset + bytes.length;
  for (let index = Math.floor(offset / PAGE_SIZE); index * PAGE_SIZE < end; index++) {
    const page = content.pages.get(index);
    if (page === undefined || (page.dirtyMask | page.divergedMask) === 0) continue;
    for (let sector = 0; sector < SECTORS_PER_PAGE; sector++) {
      if (((page.dirtyMask | page.divergedMask) & (1 << sector)) === 0) continue;
      const start = index * PAGE_SIZE + sector * SECTOR_SIZE;
      const [from, to] = [Math.max(start, offset), Math.min(start + SECTOR_SIZE, end)];
      if (from < to) bytes.set(durableSector(page, sector).subarray(from - start, to - start), from - offset);
    }
  }
  return bytes;
}
