// cli/options/release-path.ts: an upgrade path has two forms, `--path a,b,c` and `--from a --via b --to c`. Each command takes both.

import {InputError} from '../../base/input-error.ts';
import {pathThrough} from '../../deployment/steps/route.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import {isNewerThanTables, normalizeRelease} from '../../server-core/release/released.ts';

/** Options as typed by the user. */
export interface PathGiven {
  readonly path?: string;
  readonly from?: string;
  readonly via?: string;
  readonly to?: string;
}

/** The options with `path` alone. A minor is its newest patch, or the user's binary of it (`real`). */
export function withPath<Given extends PathGiven>(given: Given, real: readonly string[] = []): Given {
  requireOneForm(given);
  const {path, from, via, to, ...others} = given;
  const named = (release: string, option: string): string => releaseNamed(release, option, 'v2-and-v3', real);
  // The scenario checks all other releases, because not every scenario takes all.
  const whole = (text: string): string =>
    /^v?\d+\.\d+$/.test(text.trim()) || isNewerThanTables(normalizeRelease(text)) ? named(text, '--path') : text;
  if (path !== undefined) return {...given, path: path.split(',').map(whole).join()};
  if ((from ?? via ?? to) === undefined) return given;
  if (from === undefined || to === undefined)
    throw new InputError('a path needs both --from and --to, as in --from 3.5.16 --to 3.6');
  const stops = [
    {release: named(from, '--from'), option: '--from'},
    ...(via?.split(',') ?? []).map((release) => ({release, option: '--via'})),
    {release: to, option: '--to'},
  ];
  return {...others, path: pathThrough(stops, real).join()} as Given;
}

/** The options with `from`, `via` and `to` in place of `path`. */
export function withEnds<Given extends PathGiven>(given: Given): Given {
  requireOneForm(given);
  if (given.path === undefined) return given;
  const [from, ...via] = given.path.split(',');
  const to = via.pop();
  if (to === undefined) throw new InputError(`--path ${given.path}: at least 2 releases, as in --path 3.5.9,3.6.18`);
  return {...given, from, to, ...(via.length === 0 ? {} : {via: via.join()})};
}

function requireOneForm({path, from, via, to}: PathGiven): void {
  if (path !== undefined && (from ?? via ?? to) !== undefined)
    throw new InputError('give --path, or --from, --via and --to, not both');
}
