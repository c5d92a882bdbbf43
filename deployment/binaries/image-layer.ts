// deployment/binaries/image-layer.ts: the uncompressed bytes of a layer, checked against its digest.
import {createHash, type Hash} from 'node:crypto';
import {pipeline} from 'node:stream';
import zlib from 'node:zlib';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {TAR_BLOCK_SIZE} from '../files/archive.ts';
import {formatOfHead, isZstd} from '../files/file-format.ts';
import {type Layer, type Layout, missingError} from './image-manifest.ts';
import {unzstd} from './zstd-frames.ts';

const OPTIONS = {chunkSize: 1 << 18};
const BLOCKS_IN_RECORD = 20;

type Decompressor = (chunks: AsyncIterable<Buffer>) => AsyncIterable<Buffer>;

/** The first bytes decide, because `docker save` gives no media type. Undefined: the layer is not compressed. */
function decompressorFor(head: Buffer, place: string): Decompressor | undefined {
  const format = formatOfHead(head);
  if (format === 'gzip') return (chunks) => pipeline(chunks, zlib.createGunzip(OPTIONS), () => undefined);
  if (format !== 'packed') return undefined;
  if (isZstd(head)) return (chunks) => unzstd(chunks, () => zlib.createZstdDecompress(OPTIONS));
  throw new InputError(
    `${place}: a layer is compressed with a format other than gzip and zstd; \`skopeo copy SOURCE docker-archive:etcd.tar\` writes plain layers`,
  );
}

/** tar fills its last record with zeros. skopeo 1.9 leaves those out of a layer in zstd:chunked, and keeps the digest. */
function hasDigest(hash: Hash, expected: string | undefined): boolean {
  for (let count = 0; count < BLOCKS_IN_RECORD; count++) {
    if (hash.copy().digest('hex') === expected) return true;
    hash.update(Buffer.alloc(TAR_BLOCK_SIZE));
  }
  return false;
}

/** Throws, at the latest at the end of a damaged layer. */
export async function* layerBytes(layout: Layout, {name, digest}: Layer, place: string): AsyncGenerator<Buffer> {
  const file = layout(name);
  if (file === undefined) throw missingError(place, name);
  let decompressor: Decompressor | undefined;
  for await (const head of file.open()) {
    decompressor = decompressorFor(head, place);
    break;
  }
  const chunks = decompressor?.(file.open()) ?? file.open();
  const [algorithm = '', expected] = digest.split(':');
  const hash = createHash(algorithm);
  let size = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    size += chunk.length;
    yield chunk;
  }
  if (!hasDigest(hash, expected)) throw new Error(`the layer ${printable(name)} has a wrong checksum`);
  // `umoci insert` omits the padding and the end of the tar file. The digest has shown that nothing is cut off.
  yield Buffer.alloc(3 * TAR_BLOCK_SIZE - (size % TAR_BLOCK_SIZE));
}
