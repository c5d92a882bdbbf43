// cli/options/values.ts: parses numbers, ranges and durations that the user typed. Every error names the option and its valid values.
import {InputError} from '../../base/input-error.ts';
import {releaseNamed} from '../../library/file/release-range.ts';
import type {TakenReleases} from '../../server-core/release/released.ts';
import {checkRelease, isNewerThanTables, normalizeRelease} from '../../server-core/release/released.ts';

/** A seed: a whole number from 0 to 2^53 - 1. */
export function parseSeed(text: string, option = '--seed'): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value)) {
    throw new InputError(`${option} ${text}: a seed is a whole number from 0 to ${Number.MAX_SAFE_INTEGER}`);
  }
  return value;
}

export interface SeedRange {
  readonly first: number;
  readonly last: number;
}

/** `1..500`, or one seed. */
export function parseSeeds(text: string): SeedRange {
  const [, from, to = from] = /^(\d+)(?:\.\.(\d+))?$/.exec(text) ?? [];
  if (from === undefined || to === undefined) {
    // Two numbers with something else between them: a range in another notation.
    const [, first = 1, last = 500] = /^(\d+)\D+(\d+)$/.exec(text) ?? [];
    throw new InputError(`--seeds ${text}: write it as ${first}..${last}`);
  }
  const [first, last] = [parseSeed(from, '--seeds'), parseSeed(to, '--seeds')];
  if (last < first) throw new InputError(`--seeds ${text}: the last seed is below the first`);
  return {first, last};
}

/** `1..20`, or the number of seeds from 1 on. */
export function parseSeedsOrCount(text: string, countMax: number): SeedRange {
  if (/^\d+$/.test(text)) return {first: 1, last: parseCount(text, '--seeds', 1, countMax)};
  const range = parseSeeds(text);
  if (range.last - range.first >= countMax) throw new InputError(`--seeds ${text}: takes at most ${countMax} seeds`);
  return range;
}

/** One number after `--seeds` is that seed, and could be read as a number of seeds. Returns the line that says so; undefined for a range. */
export const oneSeedNote = (text: string | undefined): string | undefined =>
  text !== undefined && /^\d+$/.test(text) && Number(text) > 1
    ? `--seeds ${text} is seed ${text} alone; for ${text} seeds, use --seeds 1..${text}`
    : undefined;

/** `seed 7`, or `20 seeds (1..20)`. */
export const seedsText = ({first, last}: SeedRange): string =>
  first === last ? `seed ${first}` : `${last - first + 1} seeds (${first}..${last})`;

/** A whole number from min to max. */
export function parseCount(text: string, option: string, min: number, max: number): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || value < min || value > max) {
    throw new InputError(`${option} ${text}: takes a whole number from ${min} to ${max}`);
  }
  return value;
}

const UNIT_US: Readonly<Record<string, number>> = {us: 1, ms: 1_000, s: 1_000_000, m: 60_000_000, h: 3_600_000_000};

/** `500ms`, `1.25s`, `10m` in microseconds. */
export function parseDurationUs(text: string, option: string): number {
  const match = /^(\d+(?:\.\d+)?)(us|ms|s|m|h)$/.exec(text);
  const value = Math.round(Number(match?.[1]) * (UNIT_US[match?.[2] ?? ''] ?? Number.NaN));
  if (!Number.isSafeInteger(value) || value <= 0) {
    throw new InputError(`${option} ${text}: takes a duration such as 500ms, 60s or 10m`);
  }
  return value;
}

/** setTimeout() cannot wait longer than 24 days. */
const TIME_LIMIT_US_MAX = 500 * 3_600_000_000;

/** A limit of real time: `20m` in milliseconds. */
export function parseTimeLimitMs(text: string, option: string): number {
  const us = parseDurationUs(text, option);
  if (us > TIME_LIMIT_US_MAX) throw new InputError(`${option} ${text}: takes at most 500h`);
  return us / 1_000;
}

/** A real binary: `--real-time 3.5.16=PATH`. */
export function parseBinary(text: string): {readonly release: string; readonly path: string} {
  const at = text.indexOf('=');
  if (at <= 0 || at === text.length - 1)
    throw new InputError(`--real-time ${text}: write it as RELEASE=PATH, as in --real-time 3.5.16=/usr/bin/etcd`);
  if (/^v?\d+\.\d+=/.test(text))
    throw new InputError(
      `--real-time ${text}: add the patch of the binary, as in 3.5.16=PATH; \`etcd --version\` prints it`,
    );
  const name = normalizeRelease(text.slice(0, at));
  // The binary shows that its release exists, also if the table lacks it.
  const release = isNewerThanTables(name) ? name : checkRelease(name, '--real-time', 'v2-and-v3');
  return {release, path: text.slice(at + 1)};
}

/** `--release`. A minor is its newest patch, or that of a real binary of the user (`real`). */
export function parseRelease(text: string, real: readonly string[] = [], taken: TakenReleases = 'v3'): string {
  return releaseNamed(text, '--release', taken, real);
}

/** For options that can be repeated. */
export const collect = (value: string, before: readonly string[] = []): string[] => [...before, value];
