// tools/drop-in/real-disk.ts: a member's disk on real files, so that etcdutl and the tests can read and change them. Node has no flock.
import * as fs from 'node:fs';
import type {Disk, DiskFaultCode, DiskFile, OpenOptions} from '../../base/env/disk.ts';
import {DiskFault} from '../../base/env/disk.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {bytesOf, imageOf} from '../../base/env/file-image.ts';

// biome-ignore lint/correctness/useYield: the call blocks the whole process.
function* call<T>(operation: string, path: string, act: () => T): Fiber<T> {
  try {
    return act();
  } catch (error) {
    throw new DiskFault((error as {code: DiskFaultCode}).code, path, operation);
  }
}

function open(path: string, {create, exclusive, truncate}: OpenOptions = {}): DiskFile {
  const {O_RDWR, O_CREAT, O_EXCL, O_TRUNC} = fs.constants;
  const mode = O_RDWR | (create ? O_CREAT : 0) | (exclusive ? O_EXCL : 0) | (truncate ? O_TRUNC : 0);
  let descriptor = fs.openSync(path, mode, 0o600);
  let size = fs.fstatSync(descriptor).size;
  const read = (offset: number, length: number): Uint8Array => {
    const bytes = new Uint8Array(Math.max(0, Math.min(length, size - offset)));
    return bytes.subarray(0, fs.readSync(descriptor, bytes, 0, bytes.length, offset));
  };
  const write = (offset: number, bytes: Uint8Array): void => {
    for (let done = 0; done < bytes.length; )
      done += fs.writeSync(descriptor, bytes, done, bytes.length - done, offset + done);
    size = Math.max(size, offset + bytes.length);
  };
  const resize = (bytes: number): void => {
    fs.ftruncateSync(descriptor, bytes);
    size = bytes;
  };
  return {
    path,
    get sizeBytes() {
      return size;
    },
    read: (offset, length) => call('read', path, () => read(offset, length)),
    map: (length) => call('mmap', path, () => imageOf(read(0, length))),
    write: (offset, bytes) => call('write', path, () => write(offset, bytes)),
    fill: (image) => call('write', path, () => write(0, bytesOf(image))),
    sync: () => call('sync', path, () => fs.fdatasyncSync(descriptor)),
    truncate: (bytes) => call('truncate', path, () => resize(bytes)),
    preallocate: (bytes) => call('fallocate', path, () => resize(Math.max(size, bytes))),
    tryLock: () => true,
    close: () => {
      if (descriptor >= 0) fs.closeSync(descriptor);
      descriptor = -1;
    },
  };
}

export const REAL_DISK: Disk = {
  open: (path, options) => call('open', path, () => open(path, options)),
  makeDirectory: (path) => call('mkdir', path, () => void fs.mkdirSync(path, {recursive: true, mode: 0o700})),
  list: (path) => call('list', path, () => fs.readdirSync(path).sort()),
  stat: (path) =>
    call('stat', path, () => {
      const stat = fs.statSync(path, {throwIfNoEntry: false});
      if (stat === undefined) return undefined;
      return {kind: stat.isDirectory() ? 'directory' : 'file', sizeBytes: stat.size, permissions: stat.mode & 0o777};
    }),
  rename: (from, to) => call('rename', from, () => fs.renameSync(from, to)),
  remove: (path) => call('remove', path, () => fs.rmSync(path, {recursive: true, force: true})),
  syncDirectory: (path) =>
    call('sync', path, () => {
      const descriptor = fs.openSync(path, 'r');
      fs.fsyncSync(descriptor);
      fs.closeSync(descriptor);
    }),
};
