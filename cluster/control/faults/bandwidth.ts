// cluster/control/faults/bandwidth.ts: the bandwidth of a link, as plans and cases write it.
import {z} from 'zod';
import {must} from '../../../base/assert.ts';

const UNIT_BYTES: Readonly<Record<string, number>> = {kB: 1e3, MB: 1e6, kbit: 125, Mbit: 125_000};
const FORM = new RegExp(`^([1-9]\\d{0,5})(${Object.keys(UNIT_BYTES).join('|')})/s$`);

export const bandwidthSchema = z
  .string()
  .regex(FORM, 'write a whole number with kB/s, MB/s, kbit/s or Mbit/s, as in 10MB/s');

export function bytesPerSecondOf(bandwidth: string): number {
  const [, count, unit = ''] = FORM.exec(bandwidth) ?? [];
  return Number(count) * must(UNIT_BYTES[unit], 'the bandwidth was checked', {bandwidth});
}
