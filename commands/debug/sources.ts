// commands/debug/sources.ts: where this computer has the source files that a binary names. With -trimpath, those names
// begin with a module, and otherwise with a folder of the computer that has built it.

import {spawnSync} from 'node:child_process';
import {existsSync, readdirSync, readFileSync} from 'node:fs';
import {homedir} from 'node:os';
import {basename, dirname, join, posix, relative} from 'node:path';
import {checkoutAround} from '../../base/host/checkout.ts';
import {DRIVER_NAME} from '../../cluster/engines/binary/build-file.ts';
import {DRIVER_SOURCE, RELEASE_MODULE} from '../../cluster/engines/binary/driver/driver-file.ts';
import {someOf} from '../../reports/format.ts';
import {type BuildInfo, buildInfoOf, type GoModule} from '../../sim/linux/executable/go-build.ts';
import type {GoTable} from '../../sim/linux/executable/go-table.ts';
import {movedFiles} from './other-source.ts';

/** The beginning of paths in the binary, and the folder that it stands for. An empty one stands for any relative path. */
export interface SourceRule {
  readonly inBinary: string;
  readonly here: string;
}

export interface Sources {
  /** The first that matches counts. */
  readonly rules: readonly SourceRule[];
  /** Why the source that Delve shows may be missing or wrong. */
  readonly warning?: string | undefined;
}

/** etcd has a module at client/pkg. */
const MODULE_DEPTH_MAX = 3;

/** The paths of the modules, each with its folder. */
function modulesIn(folder: string, depth = 0): [string, string][] {
  try {
    const entries = readdirSync(folder, {withFileTypes: true});
    const text = entries.some(({name}) => name === 'go.mod') ? readFileSync(join(folder, 'go.mod'), 'utf8') : '';
    const path = /^\s*module\s+"?([^\s"]+)/m.exec(text)?.[1];
    const below = entries
      .filter((one) => depth < MODULE_DEPTH_MAX && one.isDirectory() && !/^(\..*|vendor|node_modules)$/.test(one.name))
      .flatMap(({name}) => modulesIn(join(folder, name), depth + 1));
    return path === undefined ? below : [[path, folder], ...below];
  } catch {
    // A folder that cannot be read has no source for Delve either.
    return [];
  }
}

interface GoPlaces {
  readonly GOMODCACHE: string;
  readonly GOROOT?: string;
  readonly GOVERSION?: string;
}

function askGo(): GoPlaces {
  // In a module that wants a newer Go, the command would download that first.
  const env = {...process.env, GOTOOLCHAIN: 'local'};
  const {status, stdout} = spawnSync('go', ['env', '-json', 'GOMODCACHE', 'GOROOT', 'GOVERSION'], {env, cwd: '/'});
  return status === 0 ? (JSON.parse(stdout.toString()) as GoPlaces) : {GOMODCACHE: join(homedir(), 'go/pkg/mod')};
}

/** Go's cache writes each capital letter as `!` and the small one. */
const inCache = ({GOMODCACHE}: GoPlaces, name: string): string =>
  join(
    GOMODCACHE,
    name.replace(/[A-Z]/g, (letter) => `!${letter.toLowerCase()}`),
  );

/** The folder that the binary names for each of its packages. */
function packageFolders(table: GoTable, {mainPackage}: BuildInfo): Map<string, string> {
  const folders = new Map<string, string>();
  for (const {fullName, address} of table.functions) {
    // The linker escapes the dots in the last part of a path.
    const name = /^(?:[^[(]*\/)?[^.]+/.exec(fullName)?.[0].replaceAll('%2e', '.') ?? '';
    const path = name === 'main' ? mainPackage : name;
    const file = folders.has(path) ? '' : (table.framesAt(address).at(-1)?.file ?? '');
    if (file.endsWith('.go') && !fullName.includes('[')) folders.set(path, posix.dirname(file));
  }
  return folders;
}

/** The folder that the binary names for the root of a module. */
function rootOf(path: string, folders: ReadonlyMap<string, string>, all: readonly GoModule[]): string | undefined {
  const isIn = (name: string, module: string): boolean => `${name}/`.startsWith(`${module}/`);
  for (const [name, folder] of folders) {
    const isOwn = isIn(name, path) && !all.some((other) => other.path.length > path.length && isIn(name, other.path));
    const rest = name.slice(path.length);
    if (isOwn && folder.endsWith(rest)) return folder.slice(0, folder.length - rest.length);
  }
  return undefined;
}

/** One rule for a whole domain of the cache does the work of dozens. */
function widened(rule: SourceRule): SourceRule {
  const {inBinary, here} = rule;
  const isSame = inBinary.includes('/') && posix.basename(inBinary) === posix.basename(here);
  return isSame && posix.dirname(inBinary) !== '/'
    ? widened({inBinary: posix.dirname(inBinary), here: dirname(here)})
    : rule;
}

function ruleForGo(table: GoTable, info: BuildInfo, go: GoPlaces): SourceRule[] {
  const {ofGo} = table.file.processor;
  const file = table.framesAt(table.named('runtime.main')?.address ?? 0).at(-1)?.file;
  const inBinary = file?.replace(/\/?runtime\/\w+\.go$/, '');
  // The source of another release of Go would have other lines.
  const here = [
    inCache(go, `golang.org/toolchain@v0.0.1-${info.goVersion}.linux-${ofGo}/src`),
    ...(go.GOVERSION === info.goVersion && go.GOROOT !== undefined ? [join(go.GOROOT, 'src')] : []),
  ].find(existsSync);
  return inBinary === undefined || here === undefined || inBinary === here ? [] : [{inBinary, here}];
}

/** The driver is compiled as if it were a folder of etcd's module, but its source is in our package. */
function ruleForDriver(table: GoTable): SourceRule[] {
  const inBinary = posix.dirname(table.framesAt(table.named('main.main')?.address ?? 0).at(-1)?.file ?? '');
  return posix.basename(inBinary) === DRIVER_NAME ? [{inBinary, here: DRIVER_SOURCE}] : [];
}

function warningFor(missing: GoModule | undefined, moved: readonly string[]): string | undefined {
  if (missing !== undefined)
    return `The source of ${missing.path} is not here. To see it, run this command in its checkout.`;
  const files = moved.map((path) => relative('', path));
  return files.length === 0
    ? undefined
    : `The binary was built from other source, so Delve shows wrong lines of ${someOf(files, 3)}.`;
}

/** It looks in the checkouts around these folders, in their vendor folders, and in Go's cache. */
export function findSources(table: GoTable, near: readonly string[]): Sources {
  const info = buildInfoOf(table.file);
  if (info === undefined) return {rules: []};
  const checkouts = [...new Set(near.flatMap((folder) => checkoutAround(folder) ?? []))];
  const local = checkouts.flatMap((folder) => modulesIn(folder));
  const go = askGo();
  const folders = packageFolders(table, info);
  const found = info.modules.map((module) => {
    const {path, download} = module;
    const inBinary = rootOf(path, folders, info.modules);
    const checkedOut = local.filter(([name]) => name === path).map(([, folder]) => folder);
    const vendored = checkouts.map((folder) => join(folder, 'vendor', path));
    const cached = download === undefined ? [] : [inCache(go, download)];
    const asBuilt = inBinary?.startsWith('/') === true ? [inBinary] : [];
    const candidates = [...asBuilt, ...cached, ...checkedOut, ...vendored].filter(existsSync).map((here) => {
      // Nobody edits the cache.
      const isTrusted = download !== undefined && here.includes('@');
      const moved = isTrusted || inBinary === undefined ? [] : movedFiles(table, path, inBinary, here);
      return {here, moved: moved.filter((file) => basename(dirname(file)) !== DRIVER_NAME)};
    });
    const {here, moved = []} = candidates.toSorted((a, b) => a.moved.length - b.moved.length)[0] ?? {};
    return {module, inBinary, here, moved, isCached: cached.some((one) => one === here)};
  });
  const rules = found.flatMap(({inBinary, here, isCached}) => {
    if (inBinary === undefined || inBinary === here) return [];
    // Without a rule of its own, a module that is missing would fall under a wider one, and get the wrong source.
    return [isCached && here !== undefined ? widened({inBinary, here}) : {inBinary, here: here ?? inBinary}];
  });
  const ofDriver = ruleForDriver(table);
  const needed = new Map([...rules, ...ofDriver, ...ruleForGo(table, info, go)].map((one) => [one.inBinary, one]));
  const main = found.find(({module}) => `${info.mainPackage.replace(/\.test$/, '')}/`.startsWith(`${module.path}/`));
  // The driver of a release is all that its main module contains.
  const isOfRelease = main?.module.path.startsWith(RELEASE_MODULE) === true;
  return {
    rules: [...needed.values()].sort((a, b) => b.inBinary.length - a.inBinary.length),
    warning: warningFor(
      main?.here === undefined && !(isOfRelease && ofDriver.length > 0) ? main?.module : undefined,
      found.flatMap(({moved}) => moved),
    ),
  };
}
