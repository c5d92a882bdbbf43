// sim/linux/descriptors/time-zones.ts: the files in /usr/share/zoneinfo. Those of the host would make a run depend on the computer, so
// they are written from a pinned copy of the tz database. RFC 8536, version 1.
import {zoneNamed} from './packed-zones.ts';

const FOLDER = '/usr/share/zoneinfo/';
const SECONDS = {min: -(2 ** 31), max: 2 ** 31 - 1} as const;

function bigEndian(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * values.length);
  for (const [index, value] of values.entries()) bytes.writeInt32BE(value, 4 * index);
  return bytes;
}

/** Undefined: the path is no time zone. */
export function timeZoneFile(path: string): Uint8Array | undefined {
  if (!path.startsWith(FOLDER)) return undefined;
  const zone = zoneNamed(path.slice(FOLDER.length));
  if (zone === undefined) return undefined;
  const {abbrs, offsets, untils} = zone;
  const periods = offsets.flatMap((west, index) => {
    const begins = Math.max(SECONDS.min, (untils[index - 1] ?? Number.NEGATIVE_INFINITY) / 1_000);
    const isSummer = west < (offsets[index - 1] ?? west) && west < (offsets[index + 1] ?? west);
    const type = `${Math.round(-60 * west)} ${Number(isSummer)} ${abbrs[index]}`;
    return begins > SECONDS.max || (untils[index] ?? 0) / 1_000 <= SECONDS.min ? [] : [{begins, type}];
  });
  const types = [...new Set(periods.map(({type}) => type))];
  const fields = types.map((type) => type.split(' '));
  const names = [...new Set(fields.map(([, , name]) => `${name}\0`))].join('');
  return Buffer.concat([
    Buffer.concat([Buffer.from('TZif')], 20),
    bigEndian(0, 0, 0, periods.length, types.length, names.length),
    bigEndian(...periods.map(({begins}) => begins)),
    Uint8Array.from(periods, ({type}) => types.indexOf(type)),
    ...fields.flatMap(([east, isSummer, name]) => [
      bigEndian(Number(east)),
      Uint8Array.of(Number(isSummer), names.indexOf(`${name}\0`)),
    ]),
    Buffer.from(names),
  ]);
}
