// cluster/engines/binary/binary-flags.ts: a command line under the names that one binary has. Plans and cases are written for
// the tables of the model, and a binary can have renamed or dropped a flag since.

import {SetupProblem} from '../../../base/input-error.ts';
import {nearestNames} from '../../../base/nearest.ts';
import type {Build} from '../../../history/overrides.ts';
import {EXPERIMENTAL, featureGatesOf, gateNamed, gateOfOldFlag} from '../../../server-core/release/feature-gates.ts';
import {flagNamed, hasFlagNamed} from '../../../server-core/release/flags.ts';
import {isSince} from '../../../server-core/release/release.ts';
import {HOST} from '../../../sim/linux/processors/processors.ts';

type Flags = Readonly<Record<string, string>>;

const GATES = 'feature-gates';

/** The flag with `experimental-` if it has none, and the other way round. */
const otherNameOf = (name: string): string =>
  name.startsWith(EXPERIMENTAL) ? name.slice(EXPERIMENTAL.length) : `${EXPERIMENTAL}${name}`;

/** One flag under the binary's name; undefined: it has no such flag or gate. */
function translated(name: string, text: string, release: string, {flags, gates = []}: Build): Flags | undefined {
  if (flags === undefined || flags.includes(name)) {
    const isLacked = (gate: string): boolean =>
      !gates.includes(gate) &&
      (gateNamed(gate) === undefined || featureGatesOf(release).some((one) => one.name === gate));
    const named = name === GATES && gates.length > 0 ? text.split(',').filter((part) => part.includes('=')) : [];
    return named.some((part) => isLacked(part.replace(/=.*/, '').trim())) ? undefined : {[name]: text};
  }
  // The model of the release rejects it too. Cases and upgrades test that a member then exits.
  if (flagNamed(name) !== undefined && !hasFlagNamed(release, name)) return {[name]: text};
  if (flags.includes(otherNameOf(name))) return {[otherNameOf(name)]: text};
  const gate = gateOfOldFlag(name)?.name;
  return gate !== undefined && gates.includes(gate) ? {[GATES]: `${gate}=${text}`} : undefined;
}

/** Can the binary be given this flag, under any name? */
export const takesFlag = (name: string, text: string, release: string, build: Build): boolean =>
  translated(name, text, release, build) !== undefined;

/** `optional`: flags that are left out if the binary lacks them. Throws SetupProblem if it lacks another one. */
export function flagsOfBinary(given: Flags, release: string, build: Build, optional: readonly string[] = []): Flags {
  const flags: Record<string, string> = {};
  for (const [name, text] of Object.entries(given)) {
    const found = translated(name, text, release, build);
    if (found === undefined && !optional.includes(name)) throw lackedFlag(name, text, build);
    for (const [flag, value] of Object.entries(found ?? {}))
      flags[flag] = flag === GATES && GATES in flags ? `${flags[flag]},${value}` : value;
  }
  return flags;
}

function lackedFlag(name: string, text: string, {version, flags = [], gates = []}: Build): SetupProblem {
  if (flags.includes(name))
    return new SetupProblem(`--${name}=${text}: etcd ${version} has only the gates ${gates.join(', ')}`);
  const [nearest] = flagNamed(name) === undefined ? nearestNames(name, flags) : [];
  return new SetupProblem(
    `etcd ${version} has no flag --${name}; ${nearest === undefined ? 'leave it out' : `the nearest is --${nearest}`}`,
  );
}

/** The first release that starts on a platform without being told to. etcdmain.checkSupportArch. */
const SUPPORTED_SINCE: Readonly<Record<string, string>> = {arm64: '3.5.0'};

/** The variables with which etcd starts on this computer. Without `release`, those for any release. */
export function unsupportedPlatform(release?: string): Record<string, string> {
  const since = SUPPORTED_SINCE[HOST.ofGo];
  return since === undefined || (release !== undefined && isSince(release, since))
    ? {}
    : {ETCD_UNSUPPORTED_ARCH: HOST.ofGo};
}
