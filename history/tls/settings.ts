// history/tls/settings.ts: the part of a plan's field `tls` that decides whom a listener serves. docs/plans.md has their flags.

/** etcd has one set of flags for its clients, and one for its peers. */
export type Side = 'client' | 'peer';

/** As TLS numbers them. */
export const VERSIONS = {'TLS1.0': 0x301, 'TLS1.1': 0x302, 'TLS1.2': 0x303, 'TLS1.3': 0x304} as const;

type ClientAuth = 'required' | 'by-ca';

export interface TlsSettings {
  readonly clientAuth?: ClientAuth | undefined;
  readonly peerAuth?: ClientAuth | undefined;
  readonly secondCa?: true | undefined;
  readonly ownPeerCa?: true | undefined;
  readonly clientCrl?: true | undefined;
  readonly peerCrl?: true | undefined;
  readonly clientHostnames?: readonly string[] | undefined;
  readonly peerHostnames?: readonly string[] | undefined;
  readonly peerCommonNames?: readonly string[] | undefined;
  readonly skipsPeerSan?: true | undefined;
  readonly cipherSuites?: readonly string[] | undefined;
  readonly minVersion?: keyof typeof VERSIONS | undefined;
  readonly maxVersion?: keyof typeof VERSIONS | undefined;
}

/** The settings of one side, under the same names. */
interface SideSettings {
  readonly auth: ClientAuth | undefined;
  readonly hasCrl: boolean;
  readonly hostnames: readonly string[];
  readonly commonNames: readonly string[];
}

export const settingsOf = (tls: TlsSettings, side: Side): SideSettings =>
  side === 'client'
    ? {auth: tls.clientAuth, hasCrl: tls.clientCrl === true, hostnames: tls.clientHostnames ?? [], commonNames: []}
    : {
        auth: tls.peerAuth,
        hasCrl: tls.peerCrl === true,
        hostnames: tls.peerHostnames ?? [],
        commonNames: tls.peerCommonNames ?? [],
      };
