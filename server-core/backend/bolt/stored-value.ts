// server-core/backend/bolt/stored-value.ts: a value that is still in the file. The tree of a large database then holds only its keys.
import type {FileImage} from '../../../base/env/file-image.ts';

export class StoredValue {
  readonly length: number;
  private readonly image: FileImage;
  private readonly offset: number;

  constructor(image: FileImage, offset: number, length: number) {
    this.image = image;
    this.offset = offset;
    this.length = length;
  }

  /** Reads it again each time. */
  read(): Uint8Array {
    return this.image.read(this.offset, this.length);
  }
}

/** A value of a leaf. Both have a length. */
export type Value = Uint8Array | StoredValue;

export const valueBytes = (value: Value): Uint8Array => (value instanceof StoredValue ? value.read() : value);
