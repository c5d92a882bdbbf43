// runs/baseline/experiments/places.ts: the lines of a binary at which a goroutine is worth holding: those of a change and around it, or
// without one, all operations on locks and channels.
import {locateBuild} from '../../../cluster/engines/binary/build-file.ts';
import {functionSpecOf} from '../../../cluster/engines/binary/etcd-functions.ts';
import {isOutsideMembers} from '../../../cluster/engines/binary/outside-members.ts';
import type {Build} from '../../../history/overrides.ts';
import {type Effect, effectsIn} from '../../../sim/linux/executable/effects.ts';
import {spellingsOf} from '../../../sim/linux/executable/go-lines.ts';
import type {GoFunction, GoTable} from '../../../sim/linux/executable/go-table.ts';
import type {FunctionSpec} from '../../../sim/linux/supervision.ts';
import {nameOfLine, ownLinesOf} from '../../../sim/linux/traps/stall-places.ts';
import type {Change, ChangedLine} from '../change/change.ts';

/** From the nearest to the farthest. `function`: another line of a changed one. */
export const DISTANCES = ['changed', 'function', 'file', 'package'] as const;

export interface Line {
  /** `file.go:12`, with the path of the diff if the file is in it. */
  readonly name: string;
  readonly function: string;
  readonly distance: (typeof DISTANCES)[number];
  /** Another goroutine can notice whether it has run. If not, the holds before and after it are alike. */
  readonly isNoticeable: boolean;
}

/** By name. */
export type Places = ReadonlyMap<string, Line>;

export const isAimedAt = ({distance}: Line): boolean => distance === 'changed' || distance === 'function';

/** It initializes a package, mostly with a metric. That happens once at each start, before anything can interfere. */
export const isInitializer = (line: Line): boolean => /\.init(?:\.\d+)?$/.test(line.function);

/** Enough to tell the files of etcd, raft and bbolt apart, wherever they were built. */
const PATH_PARTS = 3;
/** They log, count or convert, and no request depends on what they lock. */
const IRRELEVANT =
  /\/(?:metrics|logger|zap\w*|trace)\.go$|\/client\/pkg\/|\/pkg\/(?:v3\S*\/)?(?:flags|featuregate|osutil|traceutil)\//;

export const shortPathOf = (file: string): string =>
  (spellingsOf(file).at(-1) ?? file).split('/').slice(-PATH_PARTS).join('/');
const folderOf = (file: string): string => file.slice(0, file.lastIndexOf('/'));

/** For each line of a file, what its instructions do. */
function effectsOfLines(
  functions: FunctionSpec,
  file: string,
  only?: (one: GoFunction) => boolean,
): Map<number, Effect[]> {
  const {table} = functions;
  const lines = new Map<number, Effect[]>();
  for (const one of ownLinesOf(functions).functionsIn(file)) {
    if (only?.(one) === false) continue;
    const framesAt = table.sourceOf(one);
    for (const effect of effectsIn(table, one))
      for (const frame of framesAt(effect.address))
        if (frame.file === file) lines.set(frame.line, [...(lines.get(frame.line) ?? []), effect]);
  }
  return lines;
}

/** `distanceOf` undefined: the line is left out. */
function linesOf(
  functions: FunctionSpec,
  {file, path = shortPathOf(file)}: {readonly file: string; readonly path?: string | undefined},
  distanceOf: (line: number, name: string, effects: readonly Effect[]) => Line['distance'] | undefined,
): Line[] {
  const effects = effectsOfLines(functions, file);
  return [...ownLinesOf(functions).linesIn(file)].flatMap(([line, {name}]) => {
    const own = effects.get(line) ?? [];
    const distance = distanceOf(line, name, own);
    if (distance === undefined) return [];
    return [{name: nameOfLine({file: path, line}), function: name, distance, isNoticeable: own.length > 0}];
  });
}

function locksIn(functions: FunctionSpec, files: readonly string[]): Line[] {
  const {table} = functions;
  return files
    .filter((file) => !IRRELEVANT.test(file) && !isOutsideMembers(file))
    .flatMap((file) =>
      [...effectsOfLines(functions, file)].flatMap(([line, effects]): Line[] => {
        const lock = effects.find(({synchronizes}) => synchronizes);
        const frame = lock && table.framesAt(lock.address).find((one) => one.file === file);
        if (frame === undefined) return [];
        return [
          {
            name: nameOfLine({file: shortPathOf(file), line}),
            function: frame.name,
            distance: 'package',
            isNoticeable: true,
          },
        ];
      }),
    );
}

/** The files in which these functions are written. */
function filesOf({table, own}: FunctionSpec, names?: ReadonlySet<string>): string[] {
  const wanted = own.filter(({name}) => names?.has(name) !== false);
  return [...new Set(wanted.flatMap(({address}) => table.framesAt(address).at(-1)?.file ?? []))];
}

const ownFiles = new WeakMap<GoTable, ReadonlySet<string>>();

/** Those of etcd, raft and bbolt, as the binary has recorded them. */
export function ownFilesOf(build: Build): ReadonlySet<string> {
  const functions = functionSpecOf(locateBuild(build));
  if (functions === undefined) return new Set();
  return ownFiles.getOrInsertComputed(functions.table, () => new Set(filesOf(functions)));
}

const byName = (lines: readonly Line[]): Places => new Map(lines.map((line) => [line.name, line]));

/** Empty if the binary has no table of functions, or its Go is too old for holds. Throws InputError. */
export function placesOf(build: Build, change: Change | undefined): Places {
  return placesAt(locateBuild(build), change?.changed, change?.diff?.sha256 === build.sha256 ? change.diff.lines : []);
}

/** `lines`: those of a diff in the program at this path. */
function placesAt(path: string, names: readonly string[] | undefined, lines: readonly ChangedLine[]): Places {
  const functions = functionSpecOf(path);
  if (functions === undefined || !functions.table.knowsSafePoints) return new Map();
  const {table} = functions;
  const ofDiff = lines.flatMap((one) => {
    const frame = table
      .framesAt(one.addresses[0] ?? 0)
      .find(({line, name}) => line === one.line && name === one.function);
    return frame === undefined ? [] : [{...one, recorded: frame.file}];
  });
  // With a diff, the others have changed only because they inline these, or use a constant.
  const changed = new Set(ofDiff.length > 0 ? ofDiff.map((one) => one.function) : names);
  const files = ofDiff.length > 0 ? [...new Set(ofDiff.map(({recorded}) => recorded))] : filesOf(functions, changed);
  const all = filesOf(functions);
  if (files.length === 0) return byName(locksIn(functions, all));
  const near = files.flatMap((file) => {
    const own = ofDiff.filter(({recorded}) => recorded === file);
    return linesOf(functions, {file, path: own[0]?.file}, (line, name, effects) => {
      if (!changed.has(name)) return effects.length > 0 ? 'file' : undefined;
      return ofDiff.length === 0 || own.some((one) => one.line === line) ? 'changed' : 'function';
    });
  });
  const folders = new Set(files.map(folderOf));
  const others = all.filter((file) => folders.has(folderOf(file)) && !files.includes(file));
  return byName([...near, ...locksIn(functions, others)]);
}

/** The changed lines before which a stall can make a difference to another goroutine, in the program at this path. */
export const stallLinesAt = (path: string, changed: readonly string[], lines: readonly ChangedLine[]): string[] =>
  [...placesAt(path, changed, lines).values()]
    .filter((line) => isAimedAt(line) && line.isNoticeable && !isInitializer(line))
    .map(({name}) => name);

const OF_FILES =
  /^os\.(?:[rR]ename|Remove|[rR]emoveAll|\(\*File\)\.(?:Sync|Truncate))$|^(?:fileutil|syscall)\.F(?:data)?sync$/;

/** The lines that rename, remove, cut or sync a file. */
export function diskLinesOf(build: Build): string[] {
  const functions = functionSpecOf(locateBuild(build));
  if (functions === undefined) return [];
  return filesOf(functions)
    .filter((file) => !IRRELEVANT.test(file) && !isOutsideMembers(file))
    .flatMap((file) =>
      [...effectsOfLines(functions, file)]
        .filter(([, effects]) => effects.some(({callee = ''}) => OF_FILES.test(callee)))
        .map(([line]) => nameOfLine({file: shortPathOf(file), line})),
    );
}

/** Of another build: all lines of these functions, and of those in their files that `build` no longer has. */
export function linesOfFunctions(other: Build, names: ReadonlySet<string>, build: Build): Line[] {
  const [functions, own] = [other, build].map((one) => functionSpecOf(locateBuild(one)));
  if (functions === undefined) return [];
  const kept = new Set(own?.own.map(({name}) => name));
  const paths = own === undefined ? [] : filesOf(own, names).map(shortPathOf);
  const files = new Set([
    ...filesOf(functions, names),
    ...filesOf(functions).filter((file) => paths.includes(shortPathOf(file))),
  ]);
  return [...files].flatMap((file) =>
    linesOf(functions, {file}, (_, name) => (names.has(name) || !kept.has(name) ? 'function' : undefined)),
  );
}

/** The first parts of the names of etcd's own functions. */
export const packagesOf = (build: Build): Set<string> =>
  new Set(functionSpecOf(locateBuild(build))?.own.map(({name}) => name.slice(0, name.indexOf('.'))));
