// reports/format.ts: quantities in readable form. Whole-number arithmetic only, so that every engine prints the same.
import type {Availability} from '../history/availability.ts';

/** 3141592 µs as "3.141592 s". */
export function exactSeconds(us: number): string {
  return `${Math.floor(us / 1_000_000)}.${String(us % 1_000_000).padStart(6, '0')} s`;
}

/** 3141592 µs as "3.14 s": truncated, not rounded, so that a time is never shown later than it was. */
export function shortSeconds(us: number): string {
  return `${Math.floor(us / 1_000_000)}.${String(Math.floor((us % 1_000_000) / 10_000)).padStart(2, '0')} s`;
}

/** A span in the unit that fits: "840 µs", "3.40 ms", "1.20 s". */
export function duration(us: number): string {
  if (us < 1_000) return `${us} µs`;
  if (us < 1_000_000) return `${Math.floor(us / 1_000)}.${String(Math.floor((us % 1_000) / 10)).padStart(2, '0')} ms`;
  return shortSeconds(us);
}

/** A long span: "95.20 s", "12 min 5 s", "7 h 12 min". */
export function longDuration(us: number): string {
  const seconds = Math.floor(us / 1_000_000);
  if (seconds < 120) return shortSeconds(us);
  if (seconds < 7_200) return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  return `${grouped(Math.floor(seconds / 3600))} h ${Math.floor((seconds % 3600) / 60)} min`;
}

/** 1234567 as "1,234,567". */
export function grouped(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}

/** "1 operation", "2 operations". */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${grouped(count)} ${count === 1 ? noun : plural}`;
}

/** "a", "a and b", "a, b and c"; or with "or". */
export function listed(words: readonly string[], last: 'and' | 'or' = 'and'): string {
  if (words.length < 2) return words.join('');
  return `${words.slice(0, -1).join(', ')} ${last} ${words.at(-1)}`;
}

/** "a, b and 3 more". One more than `count` is still named. */
export const someOf = (names: readonly string[], count = 4): string =>
  listed(names.length > count + 1 ? [...names.slice(0, count), `${names.length - count} more`] : names);

/** "2 leader changes, 1.20 s without a leader, 3 requests rejected". */
export function availabilityText({leaderChangeCount, leaderlessUs, rejectedCount}: Availability): string {
  const changes = counted(leaderChangeCount, 'leader change');
  return `${changes}, ${longDuration(leaderlessUs)} without a leader, ${counted(rejectedCount, 'request')} rejected`;
}

/** The issue of etcd in the id of a known bug: '20221' for '20221-events'; undefined for a commit or a CVE. */
export const issueNumber = (id: string): string | undefined => /^\d+(?=-|$)/.exec(id)?.[0];

/** What the world calls a known bug: 'etcd #20221' or 'CVE-2026-33343'; undefined: it has only a title. */
export function bugLabel(id: string): string | undefined {
  const number = issueNumber(id);
  if (number !== undefined) return `etcd #${number}`;
  return /^(CVE|GHSA)-/.test(id) ? id : undefined;
}

/** "840 bytes", "1.5 KiB", "2 GiB": in the units in which etcd's quota is round. */
export function sizeText(bytes: number): string {
  const units = ['bytes', 'KiB', 'MiB', 'GiB'];
  const power = units.findLastIndex((_, i) => i === 0 || bytes >= 1024 ** i);
  // A database just above its quota must not look equal to it.
  const precision = units[power] === 'GiB' ? 100 : 10;
  return `${Math.round((precision * bytes) / 1024 ** power) / precision} ${units[power]}`;
}

/** `isCutShort`: a limit has ended the shrinking. */
export const reproductionTitle = (isCutShort = false): string =>
  `${isCutShort ? 'Partly shrunk' : 'Minimal'} reproduction`;
