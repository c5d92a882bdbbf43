// deployment/rehearsal/copy-flags.ts: which of the user's flags a member on a copy gets. None may name a file or a socket of the real member.
import type {CertificateFiles} from '../../cluster/engines/real/certificate.ts';
import {ALWAYS_GIVEN} from '../../cluster/setup/environment.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {flagsInScope} from '../../server-core/server/qualify-flags.ts';
import type {UserFlags} from '../steps/flags.ts';

/** Paths, addresses, and what decides whether the throw-away certificate is accepted. */
const OF_THE_MACHINE =
  /-(?:file|dir|urls|address)$|cert-a|auto-tls|cipher-suites|^tls-|log-output|log-rotation|tracing|discovery|^proxy-|^(?:host-whitelist|force-new-cluster|experimental-enable-v2v3)$/;

export const isReplacedOnCopies = (name: string): boolean => OF_THE_MACHINE.test(name) && !ALWAYS_GIVEN.includes(name);

/** The user's flags for a member of that release. */
export function flagsOfCopy(release: string, flags: UserFlags, {cert, key}: CertificateFiles): UserFlags {
  const own = [...flagsInScope(release, flags)].flatMap(([name, {text, scope}]) => {
    if (scope !== '' && !hasFlagNamed(release, name)) return [];
    // A release rejects a flag that it does not have, whatever the value is.
    if (ALWAYS_GIVEN.includes(name) || OF_THE_MACHINE.test(name))
      return hasFlagNamed(release, name) ? [] : [[name, '']];
    const isSigned = name === 'auth-token' && text.startsWith('jwt');
    return [[name, isSigned ? `jwt,pub-key=${cert},priv-key=${key},sign-method=RS256` : text]];
  });
  return Object.fromEntries(own);
}
