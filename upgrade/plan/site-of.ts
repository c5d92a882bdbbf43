// upgrade/plan/site-of.ts: what the configuration and the facts of a cluster say about how its members are run and reached.
import {posix} from 'node:path';
import type {ClusterFacts} from '../cluster-facts.ts';
import type {UserFlags} from '../flags.ts';
import type {ClientTls, Manager, Site} from './site.ts';
import {UNKNOWN_SITE} from './site.ts';

const KUBEADM_PKI = '/etc/kubernetes/pki/etcd';
const KUBEADM_MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';

export interface SiteInputs {
  readonly upgrade: {readonly flags: UserFlags};
  readonly facts?: ClusterFacts | undefined;
}

export function siteOf({upgrade: {flags}, facts}: SiteInputs): Site {
  const members = (facts?.members ?? []).map(({name, id, clientUrls}) => ({
    name: name || id,
    clientUrl: clientUrls[0],
  }));
  const urls = [
    ...members.flatMap(({clientUrl}) => clientUrl ?? []),
    ...(flags['advertise-client-urls']?.split(',') ?? []),
  ];
  return {
    manager: managerOf(flags),
    members,
    clientUrl: members.length === 1 ? urls[0] : commonLocalUrl(flags),
    tls: tlsOf(flags, urls[0]),
    hasAuth: facts?.hasAuth,
    dataDir: sharedPath(flags['data-dir'], flags),
    walDir: flags['wal-dir'] || undefined,
    files: [],
  };
}

/** Only a path that is the same on every machine, and from every folder. */
const sharedPath = (path: string | undefined, {name}: UserFlags): string | undefined =>
  path?.startsWith('/') && (name === undefined || name === 'etcd' || !path.includes(name)) ? path : undefined;

/** A member that listens on loopback besides its own address, as kubeadm's do, has that URL on every machine. */
function commonLocalUrl(flags: UserFlags): string | undefined {
  const urls = flags['listen-client-urls']?.split(',') ?? [];
  const local = urls.filter((url) => /^https?:\/\/(127\.0\.0\.1|localhost):2379$/.test(url));
  return local.length < urls.length ? local[0] : undefined;
}

const isKubeadm = (flags: UserFlags): boolean => flags['cert-file'] === `${KUBEADM_PKI}/server.crt`;

function managerOf(flags: UserFlags): Manager {
  const [, name] = /\/rancher\/(k3s|rke2)\//.exec(flags['data-dir'] ?? '') ?? [];
  if (name !== undefined)
    return {kind: 'systemd', unit: 'etcd', reloads: false, embeddedIn: name === 'k3s' ? 'k3s' : 'RKE2'};
  return isKubeadm(flags) ? {kind: 'static-pod', manifest: KUBEADM_MANIFEST} : UNKNOWN_SITE.manager;
}

function tlsOf(flags: UserFlags, url: string | undefined): ClientTls | 'none' | undefined {
  if (url?.startsWith('http:')) return 'none';
  if (url?.startsWith('https:') !== true && !flags['cert-file']) return undefined;
  const ca = flags['trusted-ca-file'] || undefined;
  if (isKubeadm(flags)) {
    const file = posix.join(KUBEADM_PKI, 'healthcheck-client');
    return {ca, client: {cert: `${file}.crt`, key: `${file}.key`}};
  }
  // With a trusted CA, etcd requires a certificate also without --client-cert-auth (TLSInfo.ServerConfig).
  if (flags['cert-file'] && ca === undefined && flags['client-cert-auth'] !== 'true') return {ca};
  // A peer certificate is always one for clients, too; that of the server need not be.
  const isPeerTrusted = ca !== undefined && ca === flags['peer-trusted-ca-file'];
  const [cert, key] = isPeerTrusted ? [flags['peer-cert-file'], flags['peer-key-file']] : [];
  return {ca, client: {cert, key}};
}
