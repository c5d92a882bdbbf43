// cli/compat/schedule-1.ts: `run --schedule 1` orders the events as etcdsim 0.3.0 did. That repeats a run only with the same plan.

import {isCasePath} from '../../base/case-path.ts';
import {InputError} from '../../base/input-error.ts';

/** Every other scenario draws other plans than it did then. */
const UNCHANGED = 'healthy';
const RELEASE_OF_SCENARIOS = '3.6.0';

/** `real`: the releases of the user's binaries. Throws InputError: the command would pass without having repeated anything. */
export function defaultsOfSchedule1(names: readonly string[], real: readonly string[]): {readonly release?: string} {
  const changed = names.find((name) => name !== UNCHANGED && !isCasePath(name));
  if (changed !== undefined)
    throw new InputError(
      `--schedule 1: a seed of ${changed} drew another plan in etcdsim 0.3.0, so this would not repeat that run; use \`etcdsim replay run.json\` with its record`,
    );
  return names.includes(UNCHANGED) && real.length === 0 ? {release: RELEASE_OF_SCENARIOS} : {};
}
