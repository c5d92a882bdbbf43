// cluster/setup/member-settings.ts: what the command line of a binary means, as far as the model knows its flags.
import {InputError} from '../../base/input-error.ts';
import type {ServerConfigInput} from '../../server-core/server/config.ts';
import {type Flags, qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import {configOfFlags} from './start-flags.ts';
import {splitUnsimulated} from './unsimulated-flags.ts';

/** Only the settings that are given. */
export function settingsOfMember(release: string, flags: Flags): Partial<ServerConfigInput> {
  try {
    const given = configOfFlags(release, flags);
    const outcome = qualifyFlags(release, splitUnsimulated(release, given.flags ?? {}).simulated);
    return {...(outcome.kind === 'ok' ? outcome.settings : {}), ...given};
  } catch (error) {
    // The binary rejects such flags, too, and then answers nobody.
    if (error instanceof InputError) return {};
    throw error;
  }
}
