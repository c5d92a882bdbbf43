// library/run/case-world.ts: what the options of a case say about its virtual world: the program of the members, their
// files, and their clocks.

import {readFileSync} from 'node:fs';
import {resolve} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {needsBinaryFor} from '../../cluster/clients/intermediary/intermediary.ts';
import {pathOrCached} from '../../cluster/engines/binary/binary-cache.ts';
import {noDriverIn} from '../../cluster/engines/binary/build-file.ts';
import {withDriver} from '../../cluster/engines/binary/driver/find-driver.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {hasPeerTls} from '../../cluster/setup/peer-tls.ts';
import {KEY_FILES, OWN_KEY} from '../../cluster/setup/token-key.ts';
import {MODEL, onBuilds, type VirtualEngine} from '../../history/engine.ts';
import type {Exemptions} from '../../history/exemptions.ts';
import {WALL_EPOCH_US} from '../../sim/clock.ts';
import type {CaseOptions} from '../api/case.ts';
import {exemptionsOfCase} from './case-exemptions.ts';
import {throughOf} from './case-intermediary.ts';

const KEY_FILE = /(?:priv-key|pub-key)=([^,]+)/g;
const TLS_FILE_FLAG = /(?:cert|key|ca|crl)-file$/;

/** What a record must keep to build the same world again. */
export interface CaseWorld {
  readonly wallOffsetUs?: number | undefined;
  readonly hasPeerTls?: boolean | undefined;
  readonly exemptions?: Exemptions | undefined;
}

/** A binary from the command line replaces that of the case. Throws InputError. */
export function engineOfCase(options: CaseOptions & {readonly engine?: VirtualEngine}): VirtualEngine {
  const {binary = [], engine = MODEL, directory = '.'} = options;
  const paths = [binary].flat();
  if (paths.length === 0 || engine.program === 'binary') return engine;
  if (paths.some((path) => typeof path !== 'string')) throw new InputError('binary: takes a path, or a list of paths');
  const ofCase = onBuilds(
    findBuilds(paths.map((path) => ({path: pathOrCached(path, directory, `binary ${path}`), place: `binary ${path}`}))),
  );
  const {schedule, warnings, only} = engine;
  return {...ofCase, ...(schedule && {schedule}), ...(warnings && {warnings}), ...(only && {only})};
}

/** The builds of a case that goes through etcd's Go client get their drivers. Throws InputError if it cannot run. */
export async function withIntermediaryOf(options: CaseOptions, engine: VirtualEngine): Promise<VirtualEngine> {
  const program = throughOf(options)?.program;
  if (program !== undefined && engine.program === 'model') throw needsBinaryFor(program);
  if (program !== 'clientv3' || engine.program === 'model') return engine;
  const binaries = {...engine.binaries};
  for (const [release, build] of Object.entries(binaries))
    if (build.driver === undefined && build.withoutDriver === undefined)
      binaries[release] = await withDriver(build, {say: (line) => console.error(line)});
  const builds = Object.values(binaries);
  const lacking = builds.find(({driver}) => driver === undefined);
  if (lacking !== undefined && builds.every(({driver}) => driver === undefined)) throw noDriverIn(lacking);
  return {...engine, binaries};
}

/** Throws InputError. */
export function worldOfCase(options: CaseOptions, {program}: VirtualEngine): CaseWorld {
  const {date, flags = {}} = options;
  const exemptions = exemptionsOfCase(options);
  const world = {
    ...(program === 'binary' && hasPeerTls(flags) && {hasPeerTls: true}),
    ...(exemptions !== undefined && {exemptions}),
  };
  if (date === undefined) return world;
  // A time without a zone would depend on the computer.
  const ms = /^\d{4}-\d\d-\d\d(?:T[\d:.]+Z)?$/.test(date) ? Date.parse(date) : Number.NaN;
  if (!(ms > 0 && ms < Date.UTC(2200, 0)))
    throw new InputError(`date ${date}: write it as 2026-06-01 or 2026-06-01T12:00:00Z, between 1970 and 2200`);
  return {...world, wallOffsetUs: ms * 1000 - WALL_EPOCH_US};
}

/** The files that the members can read, by the path with which the case names them. Throws InputError. */
export function keyFilesOf(options: CaseOptions, {program}: VirtualEngine): ReadonlyMap<string, Uint8Array> {
  const {flags = {}, files = [], directory = '.'} = options;
  const named = Object.entries(flags).flatMap(([flag, value]) => {
    const text = String(value);
    if (flag.endsWith('auth-token'))
      return [...text.matchAll(KEY_FILE)].map(([, path = '']) => ({path, what: '--auth-token: the key'}));
    // The model has no TLS.
    return program === 'binary' && TLS_FILE_FLAG.test(flag) && text !== '' ? [{path: text, what: `--${flag}:`}] : [];
  });
  const read = (path: string, what: string): Uint8Array => {
    const own = path.startsWith(OWN_KEY) ? KEY_FILES.get(path.slice(OWN_KEY.length)) : undefined;
    try {
      return own ?? new Uint8Array(readFileSync(resolve(directory, path)));
    } catch {
      throw new InputError(`${what} ${resolve(directory, path)} cannot be read`);
    }
  };
  const all = [...named, ...files.map((path) => ({path, what: 'files:'}))];
  return new Map(all.map(({path, what}) => [path, read(path, what)]));
}
