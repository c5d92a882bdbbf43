// cluster/members/discovery-flag.ts: --discovery among the flags of a member, simulated or real. It replaces --initial-cluster.
import {InputError} from '../../base/input-error.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isOf0} from '../../server-core/release/release.ts';
import {flagsInScope} from '../../server-core/server/qualify-flags.ts';
import type {StartSpec} from '../port.ts';
import {readEnvironment} from '../setup/environment.ts';

const FLAG = /(?:^|:)discovery$|^ETCD_DISCOVERY$/;

/**
 * The same start with `discovery` in place of the flag. A member that was added to a running cluster starts without it, as etcd's guide says. Throws
 * InputError.
 */
export function withDiscovery(spec: StartSpec, name: string, peerUrl: string): StartSpec {
  const {release, initialCluster, initialClusterState} = spec;
  const given = flagsInScope(release, readEnvironment(release, spec.flags).flags);
  const token = given.get('discovery')?.text;
  if (token === undefined || !hasFlagNamed(release, 'discovery')) return spec;
  if (isOf0(release)) throw new InputError('--discovery: not supported with 0.4; use 2.0 or newer');
  const flags = Object.fromEntries(Object.entries(spec.flags).filter(([key]) => !FLAG.test(key)));
  if (token === '' || (initialClusterState === 'existing' && initialCluster.length > 0)) return {...spec, flags};
  if (!/^https?:\/\//.test(token) || !URL.canParse(token))
    throw new InputError(`--discovery=${token}: takes a URL, such as https://discovery.etcd.io/token`);
  return {
    ...spec,
    flags,
    discovery: {token, endpoints: [token], isV2: true},
    initialCluster: [{name: given.get('name')?.text ?? name, peerUrl}],
    initialClusterState: 'new',
  };
}
