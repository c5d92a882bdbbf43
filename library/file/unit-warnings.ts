// library/file/unit-warnings.ts: durations without a unit in a case file. They mean milliseconds, although `ttl` next
// to them means seconds, so `sleep: 20` is often a mistake.
import {FAULT_DURATION_NAMES} from '../run/faults.ts';

const DURATION_NAMES = ['sleep', 'timeout', 'within', 'at', 'for', 'every', 'by', ...FAULT_DURATION_NAMES];
/** The parts of a step that can contain durations. In all others, such as `flags`, a number has another meaning. */
const NESTED_NAMES = ['step', 'fault', 'chaos', 'traffic', 'reached', 'stepClock'];

export function unitWarnings(step: object): string[] {
  return Object.entries(step).flatMap(([name, value]: [string, unknown]) => {
    if (NESTED_NAMES.includes(name) && typeof value === 'object' && value !== null) return unitWarnings(value);
    if (!DURATION_NAMES.includes(name) || typeof value !== 'number' || value === 0) return [];
    return [`${name}: ${value} has no unit, so it means ${value} milliseconds; write ${value}ms or ${value}s`];
  });
}
