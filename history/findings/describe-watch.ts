// history/findings/describe-watch.ts: watches and their events in a few words, for findings.
import {describeBytes} from '../../base/byte-string.ts';
import type {WatchLog, WatchLogEvent} from '../watch-log.ts';

/** One request of a watch. `number`: how often the watch had been resumed. */
export interface Stream {
  readonly number: number;
  readonly endpoint: string | undefined;
}

/** `the deletion of k at revision 7`, `put k=v at revision 7`. */
export function describeEvent({type, key, value, modRevision}: WatchLogEvent): string {
  const name = describeBytes(key);
  return type === 'delete'
    ? `the deletion of ${name} at revision ${modRevision}`
    : `put ${name}=${short(value)} at revision ${modRevision}`;
}

function short(value: string): string {
  const text = describeBytes(value);
  return text.length <= 24 ? text : `${text.slice(0, 21)}...`;
}

/** `watch 3 of client 1 (keys a to b, from revision 7)`. */
export function describeWatch({id, client, request}: WatchLog): string {
  const {key, rangeEnd, startRevision = 0} = request;
  const from = startRevision > 0 ? `from revision ${startRevision}` : 'from the current revision';
  return `watch ${id} of client ${client} (${describeKeys(key, rangeEnd)}, ${from})`;
}

export function describeKeys(key: string, end: string | undefined): string {
  const first = key === '\0' ? 'the first key' : describeBytes(key);
  if (end === undefined || end === '') return `key ${describeBytes(key)}`;
  if (end === '\0') return `all keys from ${first}`;
  return `keys from ${first} below ${describeBytes(end)}`;
}

/** ` at m2`, if the endpoint is recorded, and whether the watch was resumed there. */
export function describePlace({number, endpoint}: Stream): string {
  const place = endpoint === undefined ? '' : ` at ${endpoint}`;
  return number === 0 ? place : `${place} (resumed ${number === 1 ? 'once' : `${number} times`})`;
}

/** `12.345678 s`, from whole microseconds. */
export function describeTime(atUs: number): string {
  const micros = String(atUs % 1_000_000).padStart(6, '0');
  return `${Math.floor(atUs / 1_000_000)}.${micros} s`;
}
