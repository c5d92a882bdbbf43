// deployment/on-binaries/tls-files.ts: the certificates, keys and CAs on each machine of an upgrade on binaries.
import type {X509Certificate} from 'node:crypto';
import type {MemberConfig} from '../config/member-config.ts';
import {countingSettings} from '../config/rules.ts';
import type {UserFlags} from '../steps/flags.ts';
import {certificatesIn, givenKey, revocationsIn} from '../tls/certificate-files.ts';
import {type Identity, LookAlikes} from '../tls/look-alikes.ts';

export const TLS_FILE = /(?:cert|key|ca|crl)-file$/;
const RSA_BITS = 2048;

type Side = 'peer' | 'client';

export interface TlsMachine {
  readonly config: MemberConfig | undefined;
  /** False: the certificate of the configuration was not made for these hosts. */
  readonly isOwn: Readonly<Record<Side, boolean>>;
  readonly hosts: Readonly<Record<Side, readonly string[]>>;
  /** Its settings, whatever their source is. */
  readonly flags: UserFlags;
}

const ORIGINS = {
  given: 'Members had your certificates, with the keys next to the configuration.',
  same: 'Members had look-alikes of your certificates: only the keys and signatures differ.',
  similar:
    'Machines that are generated or new, or have no configuration of their own, had a look-alike with their name.',
  made: 'Where none of your certificates was read, members had one that etcdsim made.',
} as const;

const pemOf = (certificates: readonly X509Certificate[]): Buffer => Buffer.from(certificates.join(''));
const keyPemOf = ({key}: Identity): Buffer => Buffer.from(key.export({type: 'pkcs8', format: 'pem'}));
const firstIn = (list = ''): string[] => list.split(',', 1).filter(Boolean);

/** On the host, if the configuration shows that. */
function pathOf(name: string, config: MemberConfig): string {
  const {certFile, keyFile, caFile} = name.startsWith('peer-') ? config.peerTls : config.tls;
  const onHost = {'cert-file': certFile, 'key-file': keyFile, 'trusted-ca-file': caFile}[name.replace('peer-', '')];
  const written = countingSettings(config.settings).findLast((one) => one.name === name)?.value;
  return onHost ?? written ?? '';
}

const readBy = (name: string, config: MemberConfig | undefined): X509Certificate[] =>
  config === undefined ? [] : certificatesIn(pathOf(name, config), config);

export class TlsFiles {
  /** Sentences about where the files have come from. */
  readonly notes = new Set<string>();
  /** Fingerprints of the user's certificates that a member has had, or a look-alike of them. */
  readonly used = new Set<string>();
  readonly originals: readonly X509Certificate[];
  private readonly shown: readonly X509Certificate[];
  private readonly lookAlikes: LookAlikes;

  constructor(configs: readonly MemberConfig[]) {
    const read = (ending: string): X509Certificate[] =>
      configs.flatMap((config) =>
        config.settings.flatMap(({name}) => (name.endsWith(ending) ? readBy(name, config) : [])),
      );
    this.shown = read('cert-file');
    this.originals = [...this.shown, ...read('ca-file')];
    this.lookAlikes = new LookAlikes(this.originals);
  }

  /** The file that this flag names. Undefined: there is nothing to put in its place. */
  contentOf(name: string, machine: TlsMachine): Uint8Array | undefined {
    const {config} = machine;
    if (name.endsWith('crl-file')) return config && revocationsIn(pathOf(name, config), config);
    if (name.endsWith('ca-file')) return this.trusting(readBy(name, config));
    const identity = this.identityOf(name.replace(TLS_FILE, ''), machine);
    return name.endsWith('key-file') ? keyPemOf(identity) : pemOf(identity.chain);
  }

  /** Default: every issuer. */
  trusting(listed: readonly X509Certificate[] = []): Uint8Array {
    return pemOf(this.lookAlikes.trusting(listed, this.shown));
  }

  /** By the options of etcdctl. */
  ofClient(flags: UserFlags): Record<string, Uint8Array> {
    const identity = this.lookAlikes.made('root', ['etcdctl', ...firstIn(flags['client-cert-allowed-hostname'])]);
    return {cacert: this.trusting(), cert: pemOf(identity.chain), key: keyPemOf(identity)};
  }

  /** `prefix`: of the flags for a certificate and its key. */
  private identityOf(prefix: string, machine: TlsMachine): Identity {
    const {lookAlikes, notes} = this;
    const {config, flags} = machine;
    const side = prefix.startsWith('peer-') ? 'peer' : 'client';
    const hosts = machine.hosts[side];
    const [own, ...others] = readBy(`${prefix}cert-file`, config);
    if (own === undefined || config === undefined) {
      notes.add(ORIGINS.made);
      const [name = 'etcd'] = firstIn(flags['peer-cert-allowed-cn']);
      const kind = flags['cipher-suites']?.includes('_RSA_') === true ? RSA_BITS : 'P-256';
      return lookAlikes.made(name, [...hosts, ...firstIn(flags['peer-cert-allowed-hostname'])], kind);
    }
    this.used.add(own.fingerprint256);
    if (!machine.isOwn[side]) {
      notes.add(ORIGINS.similar);
      return lookAlikes.similar(own, others, hosts);
    }
    // Without its issuer, nobody could verify the original.
    const key = lookAlikes.issuerOf(own) && givenKey(pathOf(`${prefix}key-file`, config), config);
    notes.add(key === undefined ? ORIGINS.same : ORIGINS.given);
    return key === undefined ? lookAlikes.same(own, others) : {chain: [own, ...others], key};
  }
}
