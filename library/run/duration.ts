// library/run/duration.ts: times as people write them in cases and plans.
import {InputError} from '../../base/input-error.ts';
import type {Duration} from '../api/duration.ts';

const UNIT_US: Readonly<Record<string, number>> = {us: 1, ms: 1_000, s: 1_000_000, m: 60_000_000, h: 3_600_000_000};

/** Whole microseconds. Throws InputError that names the place. */
export function toUs(given: Duration, place: string): number {
  const [, count = '', unit = ''] = /^(-?\d+(?:\.\d+)?)(us|ms|s|m|h)$/.exec(String(given)) ?? [];
  const us = typeof given === 'number' ? given * 1_000 : Number(count || Number.NaN) * (UNIT_US[unit] ?? Number.NaN);
  if (!Number.isFinite(us)) {
    throw new InputError(
      `${place}: ${JSON.stringify(given)} is not a duration; write milliseconds, or '250us', '20ms', '5s', '2m', '1h'`,
    );
  }
  return Math.round(us);
}

/** The TTL of a lease in seconds, from a number of seconds or from text with a unit. Throws InputError. */
export function ttlSeconds(given: Duration): number {
  if (typeof given === 'number') return given;
  const seconds = /[a-z]$/.test(String(given)) ? toUs(given, 'ttl') / 1_000_000 : Number.NaN;
  if (Number.isInteger(seconds)) return seconds;
  throw new InputError(`ttl: ${JSON.stringify(given)} is not a whole number of seconds; write 5 or '5s'`);
}
