// base/host/fingerprint.ts: a short name for JSON data, which shows whether two files are about the same thing.
import {createHash} from 'node:crypto';

/** 16 hex digits. The order of fields does not matter, because tools that format JSON may sort them. */
export function fingerprintOf(data: unknown): string {
  return createHash('sha256').update(JSON.stringify(data, sorted)).digest('hex').slice(0, 16);
}

function sorted(_name: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
