// cluster/engines/real/port-range.ts: the ports on which real members and their relays may listen, if the user has limited them.
import {InputError} from '../../../base/input-error.ts';

/** `--ports` sets it, so that threads and the library have the same limit. */
export const PORTS_VARIABLE = 'ETCDSIM_PORTS';
/** The ports of one cluster. */
export const BLOCK_SIZE = 64;
const [PORT_MIN, PORT_MAX] = [1_024, 65_535];

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

/** `20000..20999`. Throws InputError. */
export function parsePorts(text: string, place: string): PortRange {
  const [, first = 0, last = 0] = /^(\d+)\.\.(\d+)$/.exec(text)?.map(Number) ?? [];
  if (first >= PORT_MIN && last <= PORT_MAX && last - first + 1 >= BLOCK_SIZE) return {first, last};
  throw new InputError(
    `${place} ${text}: takes at least ${BLOCK_SIZE} ports from ${PORT_MIN} to ${PORT_MAX}, as in 20000..20999`,
  );
}

/** Undefined: there is no limit. Throws InputError. */
export function allowedPorts(): PortRange | undefined {
  const text = process.env[PORTS_VARIABLE] ?? '';
  return text === '' ? undefined : parsePorts(text, PORTS_VARIABLE);
}
