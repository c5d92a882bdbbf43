// deployment/binaries/unpack-binaries.ts: puts the programs of an archive or an image into the cache. Each function
// returns their folder, whose name is a hash of what was given. Nothing large is held in memory.
import {createHash} from 'node:crypto';
import {
  createReadStream,
  createWriteStream,
  existsSync,
  lstatSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
} from 'node:fs';
import {basename, join} from 'node:path';
import {Readable} from 'node:stream';
import {pipeline} from 'node:stream/promises';
import {z} from 'zod';
import {cacheFolder} from '../../cluster/engines/binary/binary-cache.ts';
import {archiveError, isTar, tarBytes, unpack} from '../files/archive.ts';
import {formatOf} from '../files/file-format.ts';
import {temporaryFolder} from '../files/temporary-folder.ts';
import {addToCache, isCached, PROGRAMS} from './cache-entry.ts';
import {FileTree, newFolder} from './file-tree.ts';
import {findPrograms, noEtcdError} from './find-programs.ts';
import {FACTS_FILE, type ImageSettings} from './image-facts.ts';
import {layerBytes} from './image-layer.ts';
import {chooseImage, type Image, isImage, type Layout, readDocument} from './image-manifest.ts';
import {addTars, copyOut, type InTar} from './tar-tree.ts';

const READ = {highWaterMark: 1 << 18};

/** The folder in the cache for this text and the content of these files. */
async function folderFor(text: string, paths: Iterable<string>): Promise<string> {
  const hash = createHash('sha256').update(text);
  for (const path of paths) for await (const chunk of createReadStream(path, READ)) hash.update(chunk);
  return cacheFolder(hash.digest('hex').slice(0, 16));
}

/** A release, an image or a root in a tar, gzip or zip file. Throws InputError. */
export async function unpackArchive(archive: string, place: string): Promise<string> {
  try {
    const folder = await folderFor('', [archive]);
    if (!isCached(folder)) await ((await isTar(archive)) ? addTar : addZip)(folder, archive, place);
    return folder;
  } catch (error) {
    throw archiveError(error, place);
  }
}

/** Also for a single file in gzip. */
async function addZip(folder: string, archive: string, place: string): Promise<void> {
  const found = await unpack(archive, {name: (name) => PROGRAMS.includes(basename(name))}, place);
  const programs = new Map(found.names.map((name) => [basename(name), join(found.folder, name)]));
  if (!programs.has('etcd')) throw noEtcdError(place, false);
  addToCache(folder, {programs}, place);
}

async function addTar(folder: string, archive: string, place: string): Promise<void> {
  const tree = new FileTree<InTar>(place);
  await addTars(tree, [() => tarBytes(archive)], 'archive', place);
  if (!['manifest.json', 'oci-layout'].some((name) => tree.fileAt(name)))
    return addTree(folder, tree, undefined, place);
  // The files of an image are read in any order, which gzip does not allow.
  const copy = formatOf(archive) === 'gzip' ? join(temporaryFolder(), 'image.tar') : undefined;
  if (copy !== undefined) await pipeline(tarBytes(archive), createWriteStream(copy));
  const layout: Layout = (name) => {
    const file = tree.fileAt(name);
    if (file === undefined) return undefined;
    const {size, source} = file;
    const range = {...READ, start: source.start, end: source.start + size - 1};
    return {size, open: () => (size === 0 ? Readable.from([]) : createReadStream(copy ?? archive, range))};
  };
  if (await isImage(layout)) await addImage(folder, layout, await chooseImage(layout, place), place);
  else await addTree(folder, tree, undefined, place);
  if (copy !== undefined) rmSync(copy);
}

async function addImage(folder: string, layout: Layout, {layers, settings}: Image, place: string): Promise<void> {
  const tree = new FileTree<InTar>(place);
  const tars = layers.map((layer) => () => layerBytes(layout, layer, place));
  await addTars(tree, tars, 'layers', place);
  await addTree(folder, tree, settings, place);
}

async function addTree(
  folder: string,
  tree: FileTree<InTar>,
  settings: ImageSettings | undefined,
  place: string,
): Promise<void> {
  const {files, facts} = findPrograms(tree, settings, place);
  const scratch = temporaryFolder();
  // Two names can be links to one file.
  const paths = new Map([...files].map(([name, {source}]) => [source, join(scratch, name)]));
  await copyOut(paths);
  const programs = new Map([...files].map(([name, {source}]) => [name, paths.get(source) ?? '']));
  addToCache(folder, {programs, texts: facts === undefined ? {} : {[FACTS_FILE]: JSON.stringify(facts)}}, place);
  rmSync(scratch, {recursive: true});
}

/** Undefined: the folder is neither an image nor a root. Throws InputError. */
export async function unpackFolder(path: string, place: string): Promise<string | undefined> {
  const layout: Layout = (name) => {
    const file = join(path, name);
    const isFile = !name.split(/[/\\]/).includes('..') && existsSync(file) && statSync(file).isFile();
    return isFile ? {size: statSync(file).size, open: () => createReadStream(file, READ)} : undefined;
  };
  const isRoot = (root: string): boolean =>
    ['usr', 'opt'].some((name) => existsSync(join(root, name)) && lstatSync(join(root, name)).isDirectory());
  try {
    if (await isImage(layout)) {
      const image = await chooseImage(layout, place);
      // The digests of the layers stand for their content.
      const folder = await folderFor(JSON.stringify(image), []);
      if (!isCached(folder)) await addImage(folder, layout, image, place);
      return folder;
    }
    if (layout('config.json') !== undefined && existsSync(join(path, 'rootfs')))
      return await unpackRoot(join(path, 'rootfs'), await settingsOfBundle(layout, place), place);
    return isRoot(path) ? await unpackRoot(path, undefined, place) : undefined;
  } catch (error) {
    throw archiveError(error, place);
  }
}

const WORDS = z.array(z.string()).default([]);
const BUNDLE = z.object({
  process: z.object({env: WORDS, args: WORDS, cwd: z.string(), user: z.object({uid: z.number(), gid: z.number()})}),
});

/** From the runtime configuration that `umoci unpack` writes. It has joined the entry point and the command. */
async function settingsOfBundle(layout: Layout, place: string): Promise<ImageSettings> {
  const {env, args, cwd, user} = (await readDocument(layout, 'config.json', BUNDLE, place)).process;
  return {
    environment: env,
    entryPoint: [],
    command: args,
    user: `${user.uid}:${user.gid}`,
    workingDir: cwd,
    volumes: [],
  };
}

async function unpackRoot(root: string, settings: ImageSettings | undefined, place: string): Promise<string> {
  const {files, facts} = findPrograms(treeOf(root, place), settings, place);
  const programs = new Map([...files].map(([name, {source}]) => [name, source]));
  const text = JSON.stringify(facts);
  const folder = await folderFor(text, programs.values());
  if (!isCached(folder)) addToCache(folder, {programs, texts: {[FACTS_FILE]: text}}, place);
  return folder;
}

/** The source of each file is its path on this computer. */
function treeOf(root: string, place: string): FileTree<string> {
  const tree = new FileTree<string>(place);
  const {dev} = statSync(root);
  const folders = [''];
  for (const folder of folders)
    for (const name of namesIn(join(root, folder))) {
      const [path, source] = [`${folder}/${name}`, join(root, folder, name)];
      const stat = lstatSync(source, {throwIfNoEntry: false});
      const target = stat?.isSymbolicLink() ? readlinkSync(source) : '';
      tree.count(path.length + target.length);
      if (stat?.isFile()) tree.add(path, {kind: 'file', size: stat.size, mode: stat.mode, source});
      else if (stat?.isDirectory()) tree.add(path, newFolder());
      else tree.add(path, target === '' ? {kind: 'other'} : {kind: 'link', target});
      // The root of a running container has /proc and volumes mounted in it.
      if (stat?.isDirectory() && stat.dev === dev) folders.push(path);
    }
  return tree;
}

/** A root that another user has unpacked contains closed folders, such as /root. They are listed as empty. */
function namesIn(folder: string): string[] {
  try {
    // The dot fails too if the names could be read, but not the files.
    return readdirSync(`${folder}/.`);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') return [];
    throw error;
  }
}
