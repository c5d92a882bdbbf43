// commands/get-binaries/testing/images.ts: small tar files and images, written by hand.
import {createHash} from 'node:crypto';
import {buffer} from 'node:stream/consumers';
import {pack} from 'tar-stream';

/** By name: the content of a file, or a link. A name that ends with `/` is a folder. */
export type Files = Readonly<Record<string, Buffer | string | {readonly symlink: string} | {readonly link: string}>>;

export const sha256 = (content: Buffer | string): string => createHash('sha256').update(content).digest('hex');

export function tarOf(files: Files): Promise<Buffer> {
  const tar = pack();
  const mtime = new Date(0);
  for (const [name, file] of Object.entries(files)) {
    if (name.endsWith('/')) tar.entry({name, mtime, type: 'directory'});
    else if (typeof file === 'string' || Buffer.isBuffer(file)) tar.entry({name, mtime, mode: 0o755}, file);
    else if ('symlink' in file) tar.entry({name, mtime, type: 'symlink', linkname: file.symlink});
    else tar.entry({name, mtime, type: 'link', linkname: file.link});
  }
  tar.finalize();
  return buffer(tar as AsyncIterable<Buffer>);
}
