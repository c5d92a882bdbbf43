// commands/upgrade/on-binaries/binary-world.ts: what real binaries get in an upgrade that the model does not: TLS between
// the members, and the user's flags that are not simulated.

import {writeCertificate} from '../../../cluster/real/certificate.ts';
import {hostOf} from '../../../cluster/real/endpoint.ts';
import {hasPeerTls} from '../../../cluster/setup/peer-tls.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {minorOf} from '../../../server-core/release/release.ts';
import {formsInUse, uncheckedFlags} from '../flags.ts';
import type {Upgrade} from '../runs.ts';
import type {BinaryWorld} from '../walk.ts';

/** Histories and accidents use new machines, and each needs its name in the certificate. */
const MACHINES_MAX = 16;

/** Paths and addresses of the user's machines, TLS for clients, and what would end the cluster. */
const NOT_GIVEN =
  /-(?:file|dir|urls|address)$|^client-cert|auto-tls|^log-|^logger$|log-rotation|tracing|discovery|^proxy|^(?:host-whitelist|force-new-cluster)$/;

/** Feature gates share one flag with those that are simulated, and that is set for each release. */
export const isGivenToBinaries = (name: string): boolean => !NOT_GIVEN.test(name) && name !== 'feature-gates';

/** By minor, so that they stay when a step changes the flags of a release. */
function unsimulatedFlags({route, flags}: Upgrade): Record<string, string> {
  const releases = route.map(({release}) => release);
  const entries = releases.flatMap((release) => {
    const ofMinor = releases.filter((other) => minorOf(other) === minorOf(release));
    return formsInUse(release, flags)
      .filter(({name, text}) => isGivenToBinaries(name) && uncheckedFlags(release, {[name]: text}).length > 0)
      .filter(({name}) => ofMinor.every((one) => hasFlagNamed(one, name)))
      .map(({name, text}) => [`${minorOf(release)}:${name}`, text]);
  });
  return Object.fromEntries(entries);
}

/** `folder`: receives the certificate of the members. It is valid for a day from now. */
export function binaryWorldOf(upgrade: Upgrade, paths: readonly string[], folder: string): BinaryWorld {
  const {flags, data = []} = upgrade;
  const urls = data.flatMap(({addresses}) => addresses.peerUrls).map((url) => new URL(url));
  const hasTls = data.length === 0 ? hasPeerTls(flags) : urls.some(({protocol}) => protocol === 'https:');
  const world = {binary: paths, directory: folder, date: new Date().toISOString(), flags: unsimulatedFlags(upgrade)};
  if (!hasTls) return world;
  const machines = Array.from({length: MACHINES_MAX}, (_, index) => `m${index + 1}`);
  const [name = 'etcd'] = flags['peer-cert-allowed-cn']?.split(',') ?? [];
  const hosts = [...machines, ...urls.map(hostOf), ...(flags['peer-cert-allowed-hostname']?.split(',') ?? [])];
  const {cert, key} = writeCertificate(folder, 'peer', hosts, name);
  return {
    ...world,
    flags: {...world.flags, 'peer-cert-file': cert, 'peer-key-file': key, 'peer-trusted-ca-file': cert},
  };
}
