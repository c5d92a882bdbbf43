// cluster/control/members/discovery-flag.ts: the flags of v2 and v3 discovery of a member, simulated or real. They replace --initial-cluster.
import {InputError} from '../../../base/input-error.ts';
import type {DiscoveryOptions} from '../../../server-core/discovery/discovery.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {isOf0} from '../../../server-core/release/release.ts';
import {parseDuration} from '../../../server-core/server/flag-values.ts';
import {flagsInScope} from '../../../server-core/server/qualify-flags.ts';
import type {StartSpec} from '../../port.ts';
import {readEnvironment} from '../../setup/environment.ts';

type Given = (name: string) => string | undefined;

const READ_HERE = /^discovery(-(token|endpoints|user|password|(dial|request|keepalive)-timeout|keepalive-time))?$/;

/** `3.6:discovery-token` and `ETCD_DISCOVERY_TOKEN` name the same flag. */
const nameIn = (key: string): string =>
  key
    .replace(/^.*:|^ETCD_/, '')
    .toLowerCase()
    .replaceAll('_', '-');

export const hasV3Discovery = ({flags}: StartSpec): boolean =>
  Object.keys(flags).some((key) => nameIn(key) === 'discovery-endpoints');

/**
 * The same start with `discovery` in place of the flags. A member that was added to a running cluster starts without it, as etcd's guide says. Throws
 * InputError.
 */
export function withDiscovery(spec: StartSpec, name: string, peerUrl: string): StartSpec {
  const {release, initialCluster, initialClusterState} = spec;
  const isRead = (key: string): boolean => READ_HERE.test(nameIn(key)) && hasFlagNamed(release, nameIn(key));
  if (!Object.keys(spec.flags).some(isRead)) return spec;
  const inScope = flagsInScope(release, readEnvironment(release, spec.flags).flags);
  const given: Given = (flag) => (hasFlagNamed(release, flag) ? inScope.get(flag)?.text : undefined) || undefined;
  if (isOf0(release) && given('discovery') !== undefined)
    throw new InputError('--discovery: not supported with 0.4; use 2.0 or newer');
  const flags = Object.fromEntries(Object.entries(spec.flags).filter(([key]) => !isRead(key)));
  if (initialClusterState === 'existing' && initialCluster.length > 0) return {...spec, flags};
  const [v2, v3] = [v2Options(given), v3Options(given)];
  if (v2 !== undefined && v3 !== undefined)
    throw new InputError('--discovery and --discovery-endpoints exclude each other; remove one of them');
  const discovery = v2 ?? v3;
  if (discovery === undefined) return {...spec, flags};
  const self = {name: inScope.get('name')?.text ?? name, peerUrl};
  return {...spec, flags, discovery, initialCluster: [self], initialClusterState: 'new'};
}

function v2Options(given: Given): DiscoveryOptions | undefined {
  const token = given('discovery');
  if (token === undefined) return undefined;
  if (!/^https?:\/\//.test(token) || !URL.canParse(token))
    throw new InputError(`--discovery=${token}: takes a URL, such as https://discovery.etcd.io/token`);
  return {token, endpoints: [token], isV2: true};
}

/** The defaults are etcd's. It ignores a user without a password, also one in the form `user:password`. etcd: clientv3.newClient. */
function v3Options(given: Given): DiscoveryOptions | undefined {
  const [token, list] = [given('discovery-token'), given('discovery-endpoints')];
  if (token === undefined && list === undefined) return undefined;
  if (token === undefined || list === undefined)
    throw new InputError('both --discovery-token and --discovery-endpoints must be set');
  const endpoints = list.split(',').map((one) => (one.includes('://') ? one : `http://${one}`));
  if (!endpoints.every((url) => /^https?:\/\/[^/]+:\d+$/.test(url) && URL.canParse(url)))
    throw new InputError(`--discovery-endpoints=${list}: takes addresses with ports, such as http://m1:2379`);
  const [name, password] = [given('discovery-user'), given('discovery-password')];
  const timeMs = milliseconds(given, 'discovery-keepalive-time', '2s');
  // Zero is the default of gRPC.
  const timeoutMs = milliseconds(given, 'discovery-keepalive-timeout', '6s') || 20_000;
  return {
    token,
    endpoints,
    dialTimeoutMs: milliseconds(given, 'discovery-dial-timeout', '2s'),
    requestTimeoutMs: milliseconds(given, 'discovery-request-timeout', '5s'),
    ...(timeMs === 0 ? {} : {keepAlive: {timeMs, timeoutMs}}),
    ...(name === undefined || password === undefined ? {} : {user: {name, password}}),
  };
}

function milliseconds(given: Given, flag: string, usual: string): number {
  const text = given(flag) ?? usual;
  const parsed = parseDuration(text);
  if (parsed.kind === 'refused' || parsed.ns < 0 || parsed.ns % 1_000_000 !== 0)
    throw new InputError(`--${flag}=${text}: takes a time in whole milliseconds, such as ${usual}`);
  return parsed.ns / 1_000_000;
}

/** The way back, for the command line of a real member. */
export function flagsOfDiscovery(options: DiscoveryOptions): Record<string, string> {
  const {token, endpoints, isV2 = false, user, keepAlive, dialTimeoutMs, requestTimeoutMs} = options;
  if (isV2) return {discovery: token};
  const time = (flag: string, ms: number | undefined) => (ms === undefined ? {} : {[`discovery-${flag}`]: `${ms}ms`});
  return {
    'discovery-token': token,
    'discovery-endpoints': endpoints.join(','),
    ...time('dial-timeout', dialTimeoutMs),
    ...time('request-timeout', requestTimeoutMs),
    ...time('keepalive-time', keepAlive?.timeMs ?? 0),
    ...time('keepalive-timeout', keepAlive?.timeoutMs),
    ...(user === undefined ? {} : {'discovery-user': user.name, 'discovery-password': user.password}),
  };
}
