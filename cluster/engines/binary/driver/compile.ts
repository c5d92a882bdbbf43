// cluster/engines/binary/driver/compile.ts: compiles the driver against one source of etcd's client. Go's -overlay makes the
// driver a package of etcd's own module, so it gets the workspace, replacements, vendor folder and toolchain of etcd.
// Guarantee: no file of a checkout is written.

import {existsSync, readFileSync, writeFileSync} from 'node:fs';
import {dirname, join, resolve, sep} from 'node:path';
import {must} from '../../../../base/assert.ts';
import {DRIVER_NAME} from '../build-file.ts';
import type {BuildSettings} from './build-settings.ts';
import {DRIVER_SOURCE, RELEASE_MODULE, sourceTag} from './driver-file.ts';
import {FEATURES, featuresIn, goFilesIn} from './features.ts';
import {type GoCommand, NoDriver, runGo} from './go-command.ts';

/** The folder of a Go module that can import etcd's server, or a release whose modules Go downloads. */
export type ClientSource = {readonly module: string} | {readonly release: string};

export interface BuildOptions {
  /** Is called once Go is found, before it downloads or compiles anything. */
  readonly onBuild?: (() => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface Compilation {
  /** The folders with source that the user can edit, and that the driver depends on. */
  readonly folders: readonly string[];
  /** Returns the path of the program. Throws NoDriver. */
  readonly compile: () => Promise<string>;
}

interface GoEnvironment {
  readonly GOWORK: string;
  readonly GOMODCACHE: string;
  readonly GOTOOLCHAIN: string;
  readonly GOVERSION: string;
}

const PACKAGE = `./${DRIVER_NAME}`;

const withVariables = (go: GoCommand, variables: Readonly<Record<string, string>>): GoCommand => ({
  ...go,
  variables: {...go.variables, ...variables},
});

const environmentOf = async (go: GoCommand): Promise<GoEnvironment> =>
  JSON.parse(await runGo(go, ['env', '-json', 'GOWORK', 'GOMODCACHE', 'GOTOOLCHAIN', 'GOVERSION']));

/** etcd's scripts choose the Go in .go-version. If Go has downloaded that one and may switch, the driver gets it too. */
function toolchainFor(
  {goVersion, variables}: BuildSettings,
  {GOTOOLCHAIN, GOMODCACHE}: GoEnvironment,
): Record<string, string> {
  const folder = join(GOMODCACHE, `golang.org/toolchain@v0.0.1-${goVersion}.linux-${variables['GOARCH']}`);
  return GOTOOLCHAIN === 'auto' && existsSync(folder) ? {GOTOOLCHAIN: `${goVersion}+auto`} : {};
}

/** Go adds missing checksums to go.work.sum even with -mod=readonly, so it gets a copy. Returns the path of go.work. */
function copyOfWorkspace(file: string, work: string): string {
  const absolute = (_: string, before: string, quoted?: string, plain?: string): string =>
    before + JSON.stringify(resolve(dirname(file), quoted ?? plain ?? ''));
  const text = readFileSync(file, 'utf8').replace(/(^\s*(?:use\s+)?|=>\s*)(?:"(\.[^"]*)"|(\.\S*))/gm, absolute);
  const copy = join(work, 'go.work');
  writeFileSync(copy, text);
  if (existsSync(`${file}.sum`)) writeFileSync(`${copy}.sum`, readFileSync(`${file}.sum`));
  return copy;
}

/** The ways to find the dependencies, in the order in which they are tried. */
function inModule(go: GoCommand, {GOWORK}: GoEnvironment, {isVendored}: BuildSettings, work: string): GoCommand[] {
  const hasWorkspace = GOWORK !== '' && GOWORK !== 'off';
  const withModules = hasWorkspace ? withVariables(go, {GOWORK: copyOfWorkspace(GOWORK, work)}) : go;
  const hasVendor = isVendored && existsSync(join(hasWorkspace ? dirname(GOWORK) : go.folder, 'vendor'));
  // A vendor folder contains only the packages that etcd imports, and the driver may need one more.
  return hasVendor ? [withVariables(go, {GOFLAGS: '-mod=vendor'}), withModules] : [withModules];
}

/** Writes a module that requires the server, whose go.mod has the versions of all that the release was built with. */
async function inRelease(given: GoCommand, release: string): Promise<GoCommand> {
  const go = withVariables(given, {GOFLAGS: '-mod=mod', GOWORK: 'off'});
  writeFileSync(join(go.folder, 'go.mod'), `module ${RELEASE_MODULE}${release}\n`);
  const add = (path: string): Promise<string> => runGo(go, ['get', `${path}@v${release}`]);
  await add('go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb');
  // A release that lacks such a module only lacks that feature.
  for (const one of FEATURES.filter(({isModule}) => isModule))
    await add(one.package).catch((error: unknown) => {
      if (!(error instanceof NoDriver)) throw error;
    });
  return go;
}

/** The lines that `go list` prints, each split at its tabs. */
async function list(go: GoCommand, args: readonly string[]): Promise<string[][]> {
  const lines = (await runGo(go, ['list', ...args])).split('\n');
  return lines.filter((line) => line !== '').map((line) => line.split('\t'));
}

async function featuresOf(go: GoCommand): Promise<string[]> {
  // With -mod=mod, Go would look for the newest version of a module that this build lacks.
  const args = go.variables['GOFLAGS'] === '-mod=mod' ? ['-mod=readonly'] : [];
  const format = '{{if not .Error}}{{.ImportPath}}\t{{.Dir}}{{end}}';
  const found = await list(go, [
    ...args,
    '-buildvcs=false',
    '-e',
    '-find',
    '-f',
    format,
    ...FEATURES.map((one) => one.package),
  ]);
  return featuresIn(new Map(found.map(([path = '', folder = '']) => [path, folder])));
}

interface Resolved {
  readonly go: GoCommand;
  readonly flags: readonly string[];
  /** The folders of the packages and modules that the driver uses, without the standard library. */
  readonly used: readonly string[];
}

/** With the first of these commands that finds all packages. Throws NoDriver. */
async function resolvePackages(
  ways: readonly GoCommand[],
  settings: BuildSettings,
  overlay: string,
): Promise<Resolved> {
  const go = must(ways[0], 'there is a way');
  try {
    const tags = [...settings.tags, ...(await featuresOf(go)), sourceTag()];
    // Without -trimpath and -buildvcs, the folder and the commit would be part of the program.
    const flags = [`-overlay=${overlay}`, '-trimpath', '-buildvcs=false', `-tags=${tags.join()}`, ...settings.flags];
    const format = '{{if not .Standard}}{{.Dir}}\t{{with .Module}}{{.Dir}}{{end}}{{end}}';
    return {go, flags, used: (await list(go, [...flags, '-deps', '-f', format, PACKAGE])).flat()};
  } catch (error) {
    if (!(error instanceof NoDriver) || ways.length === 1) throw error;
    return resolvePackages(ways.slice(1), settings, overlay);
  }
}

/** `work`: an empty folder, which the caller removes. Throws NoDriver. */
export async function prepareCompilation(
  source: ClientSource,
  settings: BuildSettings,
  {work, log, signal, onBuild}: BuildOptions & {readonly work: string; readonly log: string},
): Promise<Compilation> {
  const folder = 'module' in source ? source.module : work;
  const plain = {folder, variables: {...settings.variables, GOFLAGS: '-mod=readonly'}, log, signal};
  const environment = await environmentOf(plain);
  onBuild?.();
  const chosen = withVariables(plain, toolchainFor(settings, environment));
  const ways =
    'module' in source ? inModule(chosen, environment, settings, work) : [await inRelease(chosen, source.release)];

  const overlay = join(work, 'overlay.json');
  const files = goFilesIn(DRIVER_SOURCE).map((name) => [join(folder, DRIVER_NAME, name), join(DRIVER_SOURCE, name)]);
  writeFileSync(overlay, JSON.stringify({Replace: Object.fromEntries(files)}));
  const {go, flags, used} = await resolvePackages(ways, settings, overlay);

  const workspace = environment.GOWORK.includes(sep) ? [dirname(environment.GOWORK)] : [];
  const isEditable = (one: string): boolean => !one.startsWith(environment.GOMODCACHE + sep) && existsSync(one);
  return {
    folders: 'module' in source ? [...new Set([...workspace, ...used])].filter(isEditable).sort() : [],
    async compile() {
      const program = join(work, 'program');
      // The driver must not depend on the version of the language in etcd's go.mod, which is 1.16 in early releases.
      const [language] = /go1\.\d+/.exec((await environmentOf(go)).GOVERSION) ?? [];
      const own = language === undefined ? [] : [`-gcflags=-lang=${language}`];
      await runGo(go, ['build', ...flags, ...own, '-o', program, PACKAGE]);
      return program;
    },
  };
}
