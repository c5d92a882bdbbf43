// base/env/file-image.ts: the bytes of a file as they were at one time. Large files stay where they are, and are read when they are needed.
import {sizeWithoutZeros} from '../byte-string.ts';

export interface FileImage {
  /** In bytes. */
  readonly length: number;
  /** False: each read copies the bytes from somewhere else. */
  readonly isInMemory: boolean;
  /** Up to `length` bytes from `offset`. They must not be changed. */
  read(offset: number, length: number): Uint8Array;
}

/** A file, in memory or not. */
export type FileData = Uint8Array | FileImage;

/** Bytes that do not change any more. */
class MemoryImage implements FileImage {
  readonly isInMemory = true;
  private readonly bytes: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
  }

  get length(): number {
    return this.bytes.length;
  }

  read(offset: number, length: number): Uint8Array {
    return this.bytes.subarray(offset, offset + length);
  }
}

export const imageOf = (data: FileData): FileImage => (data instanceof Uint8Array ? new MemoryImage(data) : data);

/** The first `length` bytes. */
export function beginningOf(data: FileData, length: number): FileData {
  if (data instanceof Uint8Array) return data.subarray(0, length);
  const {isInMemory} = data;
  const end = Math.min(length, data.length);
  return {
    length: end,
    isInMemory,
    read: (offset, size) => data.read(offset, Math.max(0, Math.min(size, end - offset))),
  };
}

const PIECE_SIZE = 1 << 20;

/** All bytes in pieces, with their offsets, so that a large file is never in memory as a whole. */
export function* piecesOf(data: FileData): Generator<{readonly offset: number; readonly bytes: Uint8Array}> {
  const image = imageOf(data);
  for (let offset = 0; offset < image.length; offset += PIECE_SIZE)
    yield {offset, bytes: image.read(offset, Math.min(PIECE_SIZE, image.length - offset))};
}

const contentEnds = new WeakMap<FileImage, number>();

/** Where the zeros at the end begin. A WAL segment can be 64 MB of them, and many runs start on it, so the answer is kept. */
export function contentEndOf(image: FileImage): number {
  let end = contentEnds.get(image);
  if (end !== undefined) return end;
  for (end = image.length; end > 0;) {
    const start = Math.max(0, end - PIECE_SIZE);
    end = start + sizeWithoutZeros(image.read(start, end - start));
    if (end > start) break;
  }
  contentEnds.set(image, end);
  return end;
}

/** The file in memory, but with at most one piece of the zeros at its end. For formats that never end with so many. */
export function bytesBeforePadding(data: FileData): Uint8Array {
  return data instanceof Uint8Array ? data : data.read(0, Math.min(data.length, contentEndOf(data) + PIECE_SIZE));
}

/** A copy of a file that may still change. The zeros at its end need no memory. */
export function copyInMemory(data: FileData): FileData {
  const bytes = bytesBeforePadding(data);
  const {length} = data;
  if (bytes.length === length) return bytes;
  const read = (offset: number, size: number): Uint8Array => {
    const end = Math.min(offset + size, length);
    if (end <= bytes.length) return bytes.subarray(offset, end);
    const padded = new Uint8Array(Math.max(0, end - offset));
    padded.set(bytes.subarray(offset));
    return padded;
  };
  return {length, isInMemory: false, read};
}

/** The whole file in memory. */
export const bytesOf = (data: FileData): Uint8Array => (data instanceof Uint8Array ? data : data.read(0, data.length));
