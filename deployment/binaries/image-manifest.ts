// deployment/binaries/image-manifest.ts: finds the configuration and the layers of the image for this computer, in an OCI
// layout or in the files that `docker save` writes.

import {buffer} from 'node:stream/consumers';
import {z} from 'zod';
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {printable} from '../../base/printable.ts';
import {HOST} from '../../sim/linux/processors/processors.ts';
import type {ImageSettings} from './image-facts.ts';

/** The files of a layout, in a folder or in a tar file. Undefined: there is no such file. */
export type Layout = (name: string) => {readonly size: number; readonly open: () => AsyncIterable<Buffer>} | undefined;

export interface Layer {
  readonly name: string;
  /** Of its uncompressed bytes, as in `sha256:…`. */
  readonly digest: string;
}

export interface Image {
  readonly settings: ImageSettings;
  /** The lowest first. */
  readonly layers: readonly Layer[];
}

const DIGEST = z.string().regex(/^sha(?:256|512):[\da-f]{64,128}$/);
const WORDS = z.array(z.string()).nullish();
const PLATFORM = z.object({os: z.string(), architecture: z.string(), variant: z.string().optional()});
const DESCRIPTOR = z.object({
  digest: DIGEST,
  platform: PLATFORM.nullish(),
  annotations: z.record(z.string(), z.string()).nullish(),
});
const INDEX = z.object({manifests: z.array(DESCRIPTOR).nullable()});
const MANIFEST = z.object({config: DESCRIPTOR, layers: z.array(DESCRIPTOR).nullable()});
const DOCKER_MANIFEST = z.array(z.object({Config: z.string(), RepoTags: WORDS, Layers: WORDS}));
const CONFIG = PLATFORM.extend({
  config: z
    .object({
      Env: WORDS,
      Entrypoint: WORDS,
      Cmd: WORDS,
      User: z.string().nullish(),
      WorkingDir: z.string().nullish(),
      Volumes: z.record(z.string(), z.unknown()).nullish(),
    })
    .nullish(),
  rootfs: z.object({diff_ids: z.array(DIGEST).nullish()}),
});
/** Signatures and other artifacts stand next to images, and their configuration has none of these fields. */
const ANY_CONFIG = z.union([CONFIG, z.object({rootfs: z.undefined().optional()})]);

interface Candidate {
  readonly tag: string | undefined;
  readonly config: string;
  readonly layers: readonly string[];
}

const OURS = `linux/${HOST.ofGo}`;

const blobOf = ({digest}: {readonly digest: string}): string => `blobs/${digest.replace(':', '/')}`;
const isOurs = ({os, architecture}: z.infer<typeof PLATFORM>): boolean => os === 'linux' && architecture === HOST.ofGo;
const isOci = (layout: Layout): boolean => layout('oci-layout') !== undefined && layout('index.json') !== undefined;

export const missingError = (place: string, name: string): InputError =>
  new InputError(`${place}: the image lacks its file ${printable(name)}; pull it for ${OURS}, and save it again`);

/** Other things have a manifest.json too, so its content decides. */
export async function isImage(layout: Layout): Promise<boolean> {
  const file = layout('manifest.json');
  if (isOci(layout) || file === undefined || file.size > LIMITS.imageDocument.value) return isOci(layout);
  return /^\s*\[[\s\S]*"Layers"/.test((await buffer(file.open())).toString());
}

/** Throws InputError. */
export async function readDocument<T>(layout: Layout, name: string, schema: z.ZodType<T>, place: string): Promise<T> {
  const file = layout(name);
  if (file === undefined) throw missingError(place, name);
  const bad = (problem: string): InputError =>
    new InputError(`${place}: ${printable(name)} in the image ${problem}; save the image again`);
  if (file.size > LIMITS.imageDocument.value) throw bad(`is larger than ${limitText('imageDocument')}`);
  const text = (await buffer(file.open())).toString();
  try {
    return schema.parse(JSON.parse(text));
  } catch (error) {
    const field = error instanceof z.ZodError ? error.issues[0]?.path.join('.') : undefined;
    throw bad(field === undefined ? 'is not JSON' : `is not valid${field === '' ? '' : ` at ${printable(field)}`}`);
  }
}

/** `others` collects the platforms that were passed over. */
async function ociCandidates(layout: Layout, others: Set<string>, place: string): Promise<Candidate[]> {
  const found: Candidate[] = [];
  // Each document is read once, so an index that names itself is harmless.
  const documents = new Map<string, string | undefined>([['index.json', undefined]]);
  for (const [name, tag] of documents) {
    const document = await readDocument(layout, name, z.union([INDEX, MANIFEST]), place);
    if ('config' in document) {
      found.push({tag, config: blobOf(document.config), layers: (document.layers ?? []).map(blobOf)});
      continue;
    }
    const all = document.manifests ?? [];
    for (const {platform} of all) if (platform) others.add(`${platform.os}/${platform.architecture}`);
    const fitting = all.filter(({platform}) => !platform || isOurs(platform));
    // Variants such as v3 need newer processors.
    const plain = fitting.filter(({platform}) => (platform?.variant ?? HOST.baseVariant) === HOST.baseVariant);
    for (const one of plain.length > 0 ? plain : fitting) {
      const {'io.containerd.image.name': full, 'org.opencontainers.image.ref.name': short} = one.annotations ?? {};
      if (!documents.has(blobOf(one))) documents.set(blobOf(one), tag ?? full ?? short);
    }
  }
  return found;
}

async function dockerCandidates(layout: Layout, place: string): Promise<Candidate[]> {
  const all = await readDocument(layout, 'manifest.json', DOCKER_MANIFEST, place);
  return all.map(({Config, RepoTags, Layers}) => ({tag: RepoTags?.[0], config: Config, layers: Layers ?? []}));
}

/** Throws InputError unless there is exactly one image for this computer. */
export async function chooseImage(layout: Layout, place: string): Promise<Image> {
  const others = new Set<string>();
  const candidates = isOci(layout) ? await ociCandidates(layout, others, place) : await dockerCandidates(layout, place);
  const tags: string[] = [];
  let image: Image | undefined;
  for (const {tag, config: name, layers} of new Map(candidates.map((one) => [one.config, one])).values()) {
    const config = await readDocument(layout, name, ANY_CONFIG, place);
    if (config.rootfs === undefined) continue;
    others.add(`${config.os}/${config.architecture}`);
    if (!isOurs(config)) continue;
    const digests = config.rootfs.diff_ids ?? [];
    if (digests.length !== layers.length)
      throw new InputError(`${place}: the manifest and the configuration list different layers; save the image again`);
    tags.push(tag ?? 'one without a name');
    image = {settings: settingsOf(config), layers: layers.map((one, at) => ({name: one, digest: digests[at] ?? ''}))};
  }
  if (tags.length > 1)
    throw new InputError(
      `${place}: it contains ${tags.length} images (${printable(tags.join(', '))}); save only one of them`,
    );
  if (image !== undefined) return image;
  // Attestations have this platform.
  others.delete('unknown/unknown');
  const only = others.size === 0 ? '' : `, only for ${printable([...others].join(', '))}`;
  throw new InputError(
    `${place}: it contains no image for ${OURS}${only}; pull the image with --platform ${OURS}, and save it again`,
  );
}

const settingsOf = ({config}: z.infer<typeof CONFIG>): ImageSettings => ({
  environment: config?.Env ?? [],
  entryPoint: config?.Entrypoint ?? [],
  command: config?.Cmd ?? [],
  user: config?.User ?? '',
  workingDir: config?.WorkingDir ?? '',
  volumes: Object.keys(config?.Volumes ?? {}),
});
