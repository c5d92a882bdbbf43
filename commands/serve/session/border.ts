// commands/serve/session/border.ts: what members receive from the real world. Inputs get real URLs here, and lose what only ports and the user's keys need.

import type {MemberData} from '../../../cluster/engines/model/simulated-options.ts';
import type {MemberAddresses, StartSpec} from '../../../cluster/port.ts';
import {readEnvironment} from '../../../cluster/setup/environment.ts';
import {configOfFlags} from '../../../cluster/setup/start-flags.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {LISTENER_FLAGS} from '../../../server-core/server/listeners.ts';
import {flagsInScope, qualifyFlags} from '../../../server-core/server/qualify-flags.ts';
import {isOfPorts, type MemberPorts, type PlainFlags, reachable} from './member-ports.ts';
import type {SigningKeys} from './signing-keys.ts';

const ADVERTISED = 'advertise-client-urls';

type Started = Pick<StartSpec, 'release' | 'flags'>;

/** Without what is for other releases, and with what variables set. */
export function plainFlags({release, flags}: Started): PlainFlags {
  const given = flagsInScope(release, readEnvironment(release, flags).flags);
  return Object.fromEntries([...given].map(([name, {text}]) => [name, text]));
}

/** What a member advertises. A member on the user's data keeps its peer URLs, by which the others know it. Throws InputError. */
export function addressesOf(
  ports: MemberPorts,
  member: string,
  first: Started,
  data: MemberData | undefined,
): MemberAddresses {
  const flags = plainFlags(first);
  const {client = [], peer = []} = ports.urlsOf(member, flags);
  const advertised = flags['initial-advertise-peer-urls']?.split(',');
  return {clientUrls: client.map(reachable), peerUrls: data?.addresses.peerUrls ?? advertised ?? peer.map(reachable)};
}

/** The flag that a key sets: `3.6:auth-token` and `ETCD_AUTH_TOKEN` set auth-token. */
const nameOf = (key: string): string =>
  key.startsWith('ETCD_') ? key.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-') : key.replace(/^.*:/, '');

/** How the simulated process is started. Throws InputError, before the journal has the input. */
export function simulatedStart(member: string, spec: StartSpec, ports: MemberPorts, keys: SigningKeys): StartSpec {
  const {release} = spec;
  const plain = plainFlags(spec);
  const urls = ports.urlsOf(member, plain);
  const clientUrls = plain[ADVERTISED]?.split(',') ?? (urls.client ?? []).map(reachable);
  // Members read the flag itself only with http.
  const isSecure = clientUrls.some((url) => /^(https|unixs?):/.test(url));
  // A release that lacks a flag of the ports must exit, as the real one does.
  const isOfBorder = (name: string): boolean =>
    name === 'auth-token' || (name === ADVERTISED && isSecure) || (isOfPorts(name) && hasFlagNamed(release, name));
  const flags = Object.fromEntries(Object.entries(spec.flags).filter(([key]) => !isOfBorder(nameOf(key))));
  if (urls.http !== undefined && flags[LISTENER_FLAGS.http] !== undefined)
    flags[LISTENER_FLAGS.http] = urls.http.join();
  qualifyFlags(release, configOfFlags(release, flags).flags ?? {});
  const token = keys.started(member, plain['auth-token']);
  return {...spec, clientUrls, flags: token === undefined ? flags : {...flags, 'auth-token': token}};
}
