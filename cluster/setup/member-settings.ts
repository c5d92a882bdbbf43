// cluster/setup/member-settings.ts: what the command line of a binary means, as far as the model knows its flags.
import {InputError} from '../../base/input-error.ts';
import type {ServerConfigInput} from '../../server-core/server/config.ts';
import {type Flags, isSimulatedFlag, qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import {configOfFlags} from './start-flags.ts';
import {splitUnsimulated} from './unsimulated-flags.ts';

const GATES = 'feature-gates';

/** All feature gates are one flag, so a gate that the model lacks would hide the others. */
function withSimulatedGates(release: string, flags: Flags): Flags {
  const gates = flags[GATES]?.split(',').filter((gate) => isSimulatedFlag(release, GATES, gate));
  return gates === undefined || gates.length === 0 ? flags : {...flags, [GATES]: gates.join()};
}

/** Only the settings that are given. */
export function settingsOfMember(release: string, flags: Flags): Partial<ServerConfigInput> {
  try {
    const given = configOfFlags(release, flags);
    const {simulated} = splitUnsimulated(release, withSimulatedGates(release, given.flags ?? {}));
    const outcome = qualifyFlags(release, simulated);
    return {...(outcome.kind === 'ok' ? outcome.settings : {}), ...given};
  } catch (error) {
    // The binary rejects such flags, too, and then answers nobody.
    if (error instanceof InputError) return {};
    throw error;
  }
}
