// deployment/plan/site-of.ts: what the configuration and the facts of a cluster say about how its members are run and reached.

import type {MemberConfig, TlsFiles} from '../config/member-config.ts';
import {countingSettings} from '../config/rules.ts';
import type {ClusterFacts} from '../data/cluster-facts.ts';
import type {UserFlags} from '../steps/flags.ts';
import type {ClientTls, Manager, Site} from './site.ts';
import {UNKNOWN_SITE} from './site.ts';

const KUBEADM_PKI = '/etc/kubernetes/pki/etcd';
const KUBEADM_CERT = `${KUBEADM_PKI}/server.crt`;
const KUBEADM_MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

/** The parts of an answer that describe the cluster. */
export interface SiteInputs {
  readonly upgrade: {readonly flags: UserFlags; readonly size?: {readonly counts: readonly number[]}};
  readonly facts?: ClusterFacts | undefined;
  readonly configs?: readonly MemberConfig[] | undefined;
  readonly states?: Site['states'];
  readonly restartProblems?: Site['restartProblems'];
  readonly halfWay?: Site['halfWay'];
}

/** Undefined: a variable is in it, or it is only the address that the member listens on. */
export const clientUrlOf = ({clientUrls: [url]}: MemberConfig): string | undefined =>
  url === undefined || /[$%{]|\/\/(?:0\.0\.0\.0|\[::\])?:/.test(url) ? undefined : url.trim();

/** Empty unless each member has a file of its own, with its name and a URL that no other has. */
function membersIn(configs: readonly MemberConfig[], counts: readonly number[] = []): Site['members'] {
  const named = configs.flatMap((config) =>
    config.name === undefined || (config.replicas ?? 1) > 1 ? [] : {name: config.name, clientUrl: clientUrlOf(config)},
  );
  const [names, urls] = [named.map(({name}) => name), named.flatMap(({clientUrl}) => clientUrl ?? [])];
  const isWhole = counts.length === 1 && [names, urls].every((all) => new Set(all).size === counts[0]);
  return isWhole && named.length === counts[0] ? named : [];
}

export function siteOf(inputs: SiteInputs): Site {
  const {upgrade, facts, configs = [], states = [], restartProblems = [], halfWay} = inputs;
  const {flags} = upgrade;
  const [config] = configs;
  const members =
    facts?.members?.map(({name, id, clientUrls}) => ({name: name || id, clientUrl: clientUrls[0]})) ??
    membersIn(configs, upgrade.size?.counts);
  const [url] = [
    ...members.flatMap(({clientUrl}) => clientUrl ?? []),
    ...(flags['advertise-client-urls']?.split(',') ?? []),
  ];
  const names = [flags['name'], ...members.map(({name}) => name)];
  const dirs = (name: 'dataDir' | 'walDir', flag: string) =>
    config === undefined ? [flags[flag] || undefined] : configs.map((one) => one[name]);
  const walDirs = dirs('walDir', 'wal-dir');
  // A setting can come from a variable, so that its value is not known.
  const has = (flag: string): boolean =>
    Boolean(flags[flag]) ||
    configs.some(({settings}) => countingSettings(settings).some(({name, value}) => name === flag && value !== ''));
  return {
    manager: managerOf(flags, configs),
    members,
    hasHttpUrls: has('listen-client-http-urls'),
    tls: withoutRejected(
      tlsOf(config?.tls ?? filesOf(flags, ''), config?.peerTls ?? filesOf(flags, 'peer-'), url),
      flags,
    ),
    hasAuth: facts?.hasAuth,
    dataDir: commonPath(dirs('dataDir', 'data-dir'), names),
    ...(has('wal-dir') ? {wal: {dir: commonPath(walDirs, names)}} : {}),
    configs,
    states,
    restartProblems,
    halfWay,
  };
}

/** Undefined: the owner of its directory shows it. The name of a user in a container means nothing on the host. */
export function ownerOf(config: MemberConfig | undefined): string | undefined {
  const {user} = config?.environment ?? {};
  if (config?.runner !== undefined) return /^\d+(:\d+)?$/.test(user ?? '') ? user : undefined;
  return user ?? (config?.form === 'static-pod' || config?.form === 'kubeadm' ? 'root' : undefined);
}

/** Only a path that is the same on every machine, and from every folder. */
export function commonPath(
  [path, ...others]: readonly (string | undefined)[],
  names: readonly (string | undefined)[],
): string | undefined {
  const isOwn = names.some((name) => name !== undefined && name !== 'etcd' && path?.includes(name));
  return path?.startsWith('/') && !isOwn && others.every((other) => other === path) ? path : undefined;
}

function managerOf(flags: UserFlags, configs: readonly MemberConfig[]): Manager {
  const [, name] = /\/rancher\/(k3s|rke2)\//.exec(flags['data-dir'] ?? '') ?? [];
  if (name !== undefined) return {kind: 'embedded', product: name === 'k3s' ? 'k3s' : 'RKE2'};
  const {form = 'command-line', path = '', runner, settings = []} = configs[0] ?? {};
  if (form === 'systemd-unit') {
    const [, unit = 'etcd'] = /([^/\\]+)\.(?:service|container)(?:\.d[/\\][^/\\]+)?$/.exec(path) ?? [];
    const tagVariable = settings.find(({written}) => written === 'ETCD_IMAGE_TAG')?.written;
    return {
      kind: 'systemd',
      unit,
      tagVariable,
      engine: runner?.kind === 'container' ? runner.engine : undefined,
    };
  }
  if (runner?.kind === 'compose') {
    const services = configs.flatMap((one) => (one.runner?.kind === 'compose' ? one.runner.service : []));
    return {kind: 'compose', file: path, services: [...new Set(services)]};
  }
  if (runner?.kind === 'container' && configs.length > 1) return {...runner, name: undefined};
  if (runner !== undefined) return runner;
  // The user's file can be a copy, which says nothing about kubelet's folder.
  if (form === 'static-pod' || form === 'kubeadm')
    return {kind: 'static-pod', manifest: /^\/etc\/.*\/manifests\/[^/]+$/.test(path) ? path : KUBEADM_MANIFEST};
  const isKubeadm = form === 'command-line' && flags['cert-file'] === KUBEADM_CERT;
  return isKubeadm ? {kind: 'static-pod', manifest: KUBEADM_MANIFEST} : UNKNOWN_SITE.manager;
}

function filesOf(flags: UserFlags, prefix: '' | 'peer-'): TlsFiles {
  const [caFile, certFile, keyFile] = ['trusted-ca-file', 'cert-file', 'key-file'].map(
    (name) => flags[prefix + name] || undefined,
  );
  return {caFile, certFile, keyFile, needsCertificate: flags[`${prefix}client-cert-auth`] === 'true'};
}

function tlsOf(server: TlsFiles, peer: TlsFiles, url: string | undefined): ClientTls | 'none' | undefined {
  const {caFile: ca, certFile, needsCertificate} = server;
  if (url?.startsWith('http:')) return 'none';
  if (url?.startsWith('https:') !== true && certFile === undefined) return undefined;
  if (certFile === KUBEADM_CERT)
    return {ca, client: {cert: `${KUBEADM_PKI}/healthcheck-client.crt`, key: `${KUBEADM_PKI}/healthcheck-client.key`}};
  // With a trusted CA, etcd requires a certificate also without --client-cert-auth (TLSInfo.ServerConfig).
  if (certFile !== undefined && ca === undefined && !needsCertificate) return {ca};
  // A peer certificate is always one for clients, too; that of the server need not be.
  const isPeerTrusted = ca !== undefined && ca === peer.caFile;
  return {ca, client: isPeerTrusted ? {cert: peer.certFile, key: peer.keyFile} : {cert: undefined, key: undefined}};
}

/** The member then accepts only a certificate for that host name, and no input shows which file that is. */
function withoutRejected(tls: Site['tls'], flags: UserFlags): Site['tls'] {
  const isLimited = typeof tls === 'object' && (flags['client-cert-allowed-hostname'] ?? '') !== '';
  return isLimited ? {...tls, client: {cert: undefined, key: undefined}} : tls;
}

/** With it, etcd ignores member/wal in the data directory. */
export const hasWalDirSetting = ({settings}: MemberConfig): boolean =>
  countingSettings(settings).some(({name, value}) => name === 'wal-dir' && !/^$|\/member\/wal\/?$/.test(value ?? ''));
