// deployment/on-binaries/user-deployment.ts: starts binaries as the user's members start: with their settings,
// addresses and certificates.
import {isIP} from 'node:net';
import {addressOf, hostOf} from '../../base/address.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {Deployment, Launch, MemberStart} from '../../cluster/setup/deployment.ts';
import {hasPeerTls} from '../../cluster/setup/peer-tls.ts';
import {KEY_FILES, OWN_KEY, withOwnKeys} from '../../cluster/setup/token-key.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import {isOn} from '../config/rules.ts';
import {flagsOnRoute, type UserFlags} from '../steps/flags.ts';
import {type Configured, goDebugOf, isGivenToBinaries, ownConfigOf, settingsOf} from './member-settings.ts';
import {ROOT_NOTE, rootToken, rootTokenFlag} from './root-token.ts';
import {TLS_FILE, type TlsFiles, type TlsMachine} from './tls-files.ts';
import {launchWith, type Written, withValues} from './written-settings.ts';

/** Of the listener with the user's TLS. Our own clients have the usual port, without TLS. */
export const TLS_PORT = 12_379;
/** Each stream dials ten times a second, so this takes a few seconds. The gateway's own connection is retried far less often. */
const REJECTIONS_MAX = 200;
const LOOPBACK = '127.0.0.1';

const isTls = (url: string): boolean => url.startsWith('https:');
const hostIn = (url: string): string => hostOf(addressOf(url));
const isLoopback = (host: string): boolean => host === 'localhost' || host.startsWith('127.');

/** Why Go has rejected a certificate or a handshake, in a line of a log. */
export const tlsErrorIn = (text: string): string | undefined =>
  (/x509: (?:\\"|[^"\n])+/.exec(text) ?? /(?<!remote error: )tls: (?:\\"|[^"\n])+/.exec(text))?.[0].replace(
    /\\+"/g,
    '',
  );

interface UserMember {
  readonly data: MemberData | undefined;
  readonly settings: readonly Written[];
  readonly machine: TlsMachine;
}

type Store = (name: string, bytes: Uint8Array) => string;

export class UserDeployment implements Deployment {
  readonly hasPeerTls: boolean;
  readonly tokenFor: Deployment['tokenFor'];
  /** The machines that serve clients with TLS. */
  readonly tlsListeners = new Map<string, TlsMachine>();
  /** What each machine has printed. */
  readonly logs = new Map<string, string[]>();
  lastTlsError: string | undefined;
  private rejectionCount = 0;
  private readonly upgrade: Configured;
  private readonly tls: TlsFiles;
  private readonly notes: Set<string>;

  /** `notes` receives a sentence for each thing that is replaced. */
  constructor(upgrade: Configured, tls: TlsFiles, notes: Set<string>) {
    const {data, flags, facts} = upgrade;
    this.upgrade = upgrade;
    this.tls = tls;
    this.notes = notes;
    this.hasPeerTls = data?.some(({addresses}) => addresses.peerUrls.some(isTls)) ?? hasPeerTls(flags);
    this.tokenFor = data !== undefined && facts?.hasAuth === true ? rootToken : undefined;
    if (this.tokenFor !== undefined) notes.add(ROOT_NOTE);
  }

  printed(machine: string, text: string): void {
    const log = this.logs.getOrInsert(machine, []);
    log.push(text);
    // The JSON gateway connects to its own member, and such errors do not affect the cluster.
    const error = /peer|raft|cluster/.test(text) ? tlsErrorIn(text) : undefined;
    this.lastTlsError = error ?? this.lastTlsError;
    if (error?.startsWith('x509') === true || text.includes('remote error: tls: bad certificate'))
      this.rejectionCount++;
  }

  readonly rejectsPeers = (): boolean => this.rejectionCount >= REJECTIONS_MAX;

  launchOf(start: MemberStart): Launch {
    const {upgrade, tls} = this;
    const {machine: name, release} = start;
    const {data, settings, machine} = this.memberOf(start);
    const files = new Map([...KEY_FILES].map(([path, bytes]) => [`/${OWN_KEY}${path}`, bytes]));
    const store: Store = (file, bytes) => {
      files.set(`/etcdsim/${file}`, bytes);
      return `/etcdsim/${file}`;
    };
    const values = {...this.ofRun(start), ...this.filesOf(machine, store)};
    // As in the model, the answer is for a cluster with room.
    if (upgrade.data !== undefined) values['quota-backend-bytes'] = '-1';
    if (data !== undefined) values['advertise-client-urls'] = data.addresses.clientUrls.join();
    if (servesTls(machine)) {
      values['listen-client-urls'] += `,https://0.0.0.0:${TLS_PORT}`;
      this.tlsListeners.set(name, machine);
    }
    files.set('/etc/hosts', this.placeMachine(start));

    // A release must still see a setting that it does not have, because it may reject it.
    const kept = settings.filter(
      (one) => one.name in values || isGivenToBinaries(one.name) || !hasFlagNamed(release, one.name),
    );
    const launch = launchWith(withValues(kept, values, release));
    const goDebug = goDebugOf(machine.config);
    if (goDebug !== '') this.notes.add(`Members had GODEBUG=${goDebug}.`);
    // Without a file of trusted CAs, members use those of their system.
    const ofGo = {GODEBUG: goDebug, SSL_CERT_FILE: store('system.crt', tls.trusting())};
    return {...launch, variables: {...launch.variables, ...ofGo}, files: new Map([...files, ...launch.files])};
  }

  private memberOf({machine: name, peerUrl, release}: MemberStart): UserMember {
    const {upgrade} = this;
    const index = Number(name.slice(1)) - 1;
    const data = upgrade.data?.[index];
    const own = data && ownConfigOf(data, upgrade.configs);
    const config = own ?? upgrade.configs[index % upgrade.configs.length];
    const settings = settingsOf(upgrade, config, release);
    const given = Object.fromEntries(settings.filter(({value}) => value !== '').map((one) => [one.name, one.value]));
    const peerHosts = (data?.addresses.peerUrls ?? [peerUrl]).map(hostIn);
    // A snapshot can lack the client URLs.
    const advertised = (own && given['advertise-client-urls']?.split(',')) ?? data?.addresses.clientUrls ?? [];
    // The virtual network has no IPv6.
    const tlsUrls = advertised.filter((url) => isTls(url) && !url.includes('['));
    const machine: TlsMachine = {
      config,
      isOwn: {peer: own !== undefined, client: own !== undefined && tlsUrls.length > 0},
      hosts: {
        peer: [...peerHosts, ...(peerHosts.some(isLoopback) ? [LOOPBACK] : [])],
        client: tlsUrls.length > 0 ? tlsUrls.map(hostIn) : [name],
      },
      flags: {...missingTls('peer-', this.hasPeerTls, given), ...missingTls('', tlsUrls.length > 0, given), ...given},
    };
    return {data, settings, machine};
  }

  /** The flags of the cluster and of the steps, without those that the model has from the first configuration. */
  private ofRun({release, flags}: MemberStart): Record<string, string> {
    const ofModel = flagsOnRoute([release], this.upgrade.flags, false);
    const isOfRun = ([name, text]: readonly [string, string]): boolean =>
      name.endsWith('-urls') || ofModel[`${release}:${name}`] !== text;
    return Object.fromEntries(Object.entries(flags).filter(isOfRun));
  }

  /** New values for the flags that name files. */
  private filesOf(machine: TlsMachine, store: Store): Record<string, string> {
    const values: Record<string, string> = {};
    for (const [name, text] of Object.entries(machine.flags)) {
      if (name === 'auth-token') values[name] = withOwnKeys(text);
      if (!TLS_FILE.test(name)) continue;
      const bytes = this.tls.contentOf(name, machine);
      if (bytes === undefined) this.notes.add(`Members had no --${name}, because that file was not read.`);
      values[name] = bytes === undefined ? '' : store(name, bytes);
    }
    return this.tokenFor === undefined ? values : {...values, 'auth-token': rootTokenFlag(store)};
  }

  /**
   * Gives the machine its address, and returns its /etc/hosts. A member compares the address of a peer with the
   * certificate, and needs a reverse lookup for a wildcard. etcd: transport.checkCertSAN.
   */
  private placeMachine({machine, peerUrl, names}: MemberStart): Uint8Array {
    const host = hostIn(peerUrl);
    names.sources.set(machine, isLoopback(host) ? LOOPBACK : names.ipOf(host));
    const lines = (this.upgrade.data ?? [])
      .flatMap(({addresses}) => addresses.peerUrls.map(hostIn))
      .filter((one) => isIP(one) === 0 && !isLoopback(one))
      .map((one) => `${names.ipOf(one)} ${one}\n`);
    return Buffer.from(`${LOOPBACK} localhost\n${lines.join('')}`);
  }
}

/** Data can have https URLs although no configuration was given. */
function missingTls(prefix: string, isNeeded: boolean, given: UserFlags): UserFlags {
  if (!isNeeded || isOn(given[`${prefix}auto-tls`] ?? '')) return {};
  const files = `${prefix}cert-file` in given ? ['key'] : ['cert', 'key', 'trusted-ca'];
  return Object.fromEntries(files.map((file) => [`${prefix}${file}-file`, '']));
}

/** A certificate has no effect without an https URL. */
function servesTls({flags, config}: TlsMachine): boolean {
  const urls = [...(config?.clientUrls ?? []), ...(flags['listen-client-urls']?.split(',') ?? [])];
  const isPlain = urls.length > 0 && urls.every((url) => url.startsWith('http:'));
  return !isPlain && ('cert-file' in flags || isOn(flags['auto-tls'] ?? ''));
}
