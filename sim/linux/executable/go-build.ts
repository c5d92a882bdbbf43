// sim/linux/executable/go-build.ts: the settings of a Go program's build that matter to the supervisor.
import {statSync} from 'node:fs';
import type {ProgramFile} from '../processors/program.ts';
import {programBytes} from './program-bytes.ts';

/** An error of Go's entropy source for FIPS mode. Older releases of Go use getrandom, and their runs must not change. */
const JITTER_SOURCE = 'entropy: repetition count health test failed';

/** The name of a function that only runtime/cgo has. Old releases of Go record no settings. */
const CGO_FUNCTION = '\0crosscall2\0';

interface BuildFacts {
  readonly hasRaceDetector: boolean;
  readonly hasJitterSource: boolean;
  readonly hasCgo: boolean;
  /** From `//go:debug`, go.mod or GOFIPS140. */
  readonly defaultDebug: string;
}

const known = new Map<string, BuildFacts>();

/** A setting that `go version -m` prints. Go records them since 1.18. */
export function buildSetting(file: Buffer, name: string): string | undefined {
  const prefix = `\nbuild\t${name}=`;
  const at = file.indexOf(prefix);
  return at < 0 ? undefined : file.toString('latin1', at + prefix.length, file.indexOf('\n', at + 1));
}

export interface GoModule {
  readonly path: string;
  /** Path and version of what was downloaded for it. Undefined: its source was in a folder. */
  readonly download: string | undefined;
}

export interface BuildInfo {
  /** As in go1.26.8. */
  readonly goVersion: string;
  readonly mainPackage: string;
  readonly modules: readonly GoModule[];
}

function buildTextOf(file: ProgramFile): string {
  const {offset = 0, size = 0} = file.section('.go.buildinfo') ?? {};
  return file.bytes.toString('latin1', offset, offset + size);
}

/** As in go1.26.8. Undefined: the program was built before Go 1.18. */
export const goVersionOf = (file: ProgramFile): string | undefined =>
  /go1\.\d+(?:\.\d+|(?:rc|beta)\d+)?/.exec(buildTextOf(file))?.[0];

/** 26 for Go 1.26.8, and 0 before Go 1.18. */
export const goMinorOf = (file: ProgramFile): number => Number.parseInt(goVersionOf(file)?.split('.')[1] ?? '0', 10);

/** What `go version -m` prints. Undefined: the program was built before Go 1.18, or without modules. */
export function buildInfoOf(file: ProgramFile): BuildInfo | undefined {
  const text = buildTextOf(file);
  const goVersion = goVersionOf(file);
  const [, mainPackage] = /path\t(\S+)\n/.exec(text) ?? [];
  if (goVersion === undefined || mainPackage === undefined) return undefined;
  // A module that was downloaded has a checksum, unless it was vendored.
  const modules = [...text.matchAll(/^(?:mod|dep)\t(\S+)\t(.*)(?:\n=>\t(\S+)\t(.*))?/gm)].map((found): GoModule => {
    const [, path = '', own = '', source = path, fields = own] = found;
    const [version, checksum = ''] = fields.split('\t');
    return {path, download: checksum === '' ? undefined : `${source}@${version}`};
  });
  return {goVersion, mainPackage, modules};
}

/** A run asks for each start, so a file is read again only after it has changed. */
function factsOf(path: string): BuildFacts | undefined {
  const stat = statSync(path, {throwIfNoEntry: false});
  if (stat?.isFile() !== true) return undefined;
  const key = `${stat.ino} ${stat.size} ${stat.ctimeMs} ${path}`;
  if (!known.has(key)) {
    const file = programBytes(path);
    const defaultDebug = buildSetting(file, 'DefaultGODEBUG') ?? '';
    known.set(key, {
      hasRaceDetector: buildSetting(file, '-race') === 'true',
      hasJitterSource: file.includes(JITTER_SOURCE),
      hasCgo: file.includes(CGO_FUNCTION),
      defaultDebug,
    });
  }
  return known.get(key);
}

/** Was it built with -race? */
export const hasRaceDetector = (path: string): boolean => factsOf(path)?.hasRaceDetector === true;

export const hasCgo = (path: string): boolean => factsOf(path)?.hasCgo === true;

/**
 * Since Go 1.26, FIPS mode takes its entropy from the jitter of the clock, and panics if all readings are equally far
 * apart, as ours are. `debug`: the program's variable GODEBUG.
 */
export function needsClockJitter(path: string, debug = ''): boolean {
  const facts = factsOf(path);
  if (facts?.hasJitterSource !== true) return false;
  const mode = `${facts.defaultDebug},${debug}`.split(',').findLast((setting) => setting.startsWith('fips140='));
  return mode !== undefined && mode !== 'fips140=off';
}
