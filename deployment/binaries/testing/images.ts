// deployment/binaries/testing/images.ts: small tar files and images, written by hand.

import {createHash} from 'node:crypto';
import {buffer} from 'node:stream/consumers';
import {gzipSync} from 'node:zlib';
import {pack} from 'tar-stream';
import {HOST} from '../../../sim/linux/processors/processors.ts';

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

export interface TestImage {
  /** As tar files. */
  readonly layers: readonly Buffer[];
  readonly config?: object;
  readonly architecture?: string;
  readonly compress?: (layer: Buffer) => Buffer;
}

const configOf = ({layers, config = {}, architecture = HOST.ofGo}: TestImage): string =>
  JSON.stringify({os: 'linux', architecture, config, rootfs: {diff_ids: layers.map((one) => `sha256:${sha256(one)}`)}});

/** What `docker save` wrote before Docker 25. A layer that occurs again is a link. */
export function dockerFiles(...images: TestImage[]): Files {
  const files: Record<string, Files[string]> = {};
  const manifest = images.map((image, index) => {
    const Config = `${sha256(configOf(image))}.json`;
    files[Config] = configOf(image);
    const Layers = image.layers.map((layer, at) => {
      const first = image.layers.indexOf(layer);
      files[`${index}-${at}/layer.tar`] = first === at ? layer : {symlink: `../${index}-${first}/layer.tar`};
      return `${index}-${at}/layer.tar`;
    });
    return {Config, RepoTags: [`etcd:${index}`], Layers};
  });
  return {...files, 'manifest.json': JSON.stringify(manifest)};
}

/** An OCI layout with one name, which has an image for each platform and an attestation whose files are left out. */
export function ociFiles(...images: TestImage[]): Record<string, Buffer | string> {
  const files: Record<string, Buffer | string> = {'oci-layout': '{"imageLayoutVersion":"1.0.0"}'};
  const blob = (content: Buffer | string): {digest: string} => {
    files[`blobs/sha256/${sha256(content)}`] = content;
    return {digest: `sha256:${sha256(content)}`};
  };
  const manifests = images.map((image) => {
    const {layers, architecture = HOST.ofGo, compress = gzipSync} = image;
    const manifest = {config: blob(configOf(image)), layers: layers.map((layer) => blob(compress(layer)))};
    return {...blob(JSON.stringify(manifest)), platform: {os: 'linux', architecture}};
  });
  const attestation = {digest: `sha256:${sha256('')}`, platform: {os: 'unknown', architecture: 'unknown'}};
  files['index.json'] = JSON.stringify({manifests: [blob(JSON.stringify({manifests: [...manifests, attestation]}))]});
  return files;
}
