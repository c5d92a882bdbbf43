// sim/linux/descriptors/packed-zones.ts: reads the tz database in the packed format of moment-timezone ("Data Formats" in its manual).
// Only this data becomes part of the bundle, so users install neither that package nor moment.
import packed from 'moment-timezone/data/packed/latest.json' with {type: 'json'};

/** Each list has an entry for each period in which the zone's offset stays the same. */
export interface Zone {
  readonly abbrs: readonly string[];
  /** In minutes west of Greenwich. */
  readonly offsets: readonly number[];
  /** When each period ends, in milliseconds since 1970. The last one never does. */
  readonly untils: readonly number[];
}

const DIGITS = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWX';
const MINUTE_MS = 60_000;

/** It can have a sign and a fraction, as in -R.s. */
function fromBase60(text: string): number {
  const [whole = '', fraction = ''] = text.replace('-', '').split('.');
  const digits = [...whole, ...fraction].reduce((sum, digit) => sum * DIGITS.length + DIGITS.indexOf(digit), 0);
  return (text.startsWith('-') ? -digits : digits) / DIGITS.length ** fraction.length;
}

/** Undefined: no zone has exactly this name. */
export function zoneNamed(name: string): Zone | undefined {
  // A link is ZONE|OTHER-NAME.
  const target = packed.links.find((link) => link.endsWith(`|${name}`))?.split('|')[0] ?? name;
  const fields = packed.zones.map((zone) => zone.split('|', 5)).find(([own]) => own === target);
  if (fields === undefined) return undefined;
  const [, abbrs = '', offsets = '', kinds = '', lengths = ''] = fields;
  const inOrder = (list: string): string[] => [...kinds].map((kind) => list.split(' ')[fromBase60(kind)] ?? '');
  const untils: number[] = [];
  for (const length of lengths.split(' ').filter(Boolean))
    untils.push(Math.round((untils.at(-1) ?? 0) + fromBase60(length) * MINUTE_MS));
  return {
    abbrs: inOrder(abbrs),
    offsets: inOrder(offsets).map(fromBase60),
    untils: [...untils, Number.POSITIVE_INFINITY],
  };
}
