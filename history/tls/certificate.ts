// history/tls/certificate.ts: certificates as plain facts, from which both their files and the expectations of the check follow.
import type {Side, TlsSettings} from './settings.ts';

export interface Authority {
  readonly name: string;
  /** The label of its key. A foreign CA can have the name of a trusted one. */
  readonly key: string;
  readonly serial: number;
  /** Absent: it is a root. */
  readonly issuer?: Authority;
}

export interface Certificate {
  readonly serial: number;
  readonly issuer: Authority;
  readonly key: string;
  readonly commonName: string;
  /** Its alternative names and addresses. */
  readonly hosts: readonly string[];
  /** Both are whole seconds, in milliseconds since 1970. */
  readonly notBeforeMs?: number;
  readonly notAfterMs?: number;
  readonly onlyFor?: 'server' | 'client' | undefined;
}

/** Those below the first one are fixed. All later certificates of a run are numbered from it. */
export const SERIALS = {root: 1, intermediate: 2, caller: 3, first: 1_000} as const;

/** The only revoked ones at the start of a run. The two lists have no entry in common. */
export const REVOKED_SERIALS = {
  client: {caller: 10, intermediate: 11},
  peer: {caller: 200, intermediate: 201},
} as const;

export function rootOf(tls: TlsSettings, side: Side, number: 1 | 2): Authority {
  const name = `${side === 'peer' && tls.ownPeerCa ? 'peer' : 'etcd'} CA ${number}`;
  return {name, key: name, serial: SERIALS.root};
}

export const trustedBy = (tls: TlsSettings, side: Side): Authority[] => [
  rootOf(tls, side, 1),
  ...(tls.secondCa ? [rootOf(tls, side, 2)] : []),
];

/** Its issuer first, and the root last. */
export const issuersOf = ({issuer}: Authority | Certificate): Authority[] =>
  issuer === undefined ? [] : [issuer, ...issuersOf(issuer)];

/** What a CRL can be, other than valid and in DER. `forged`: it has the name of the CA, and the signature of another key. */
export const CRL_FORMS = ['pem', 'expired', 'forged'] as const;

export type CrlForm = (typeof CRL_FORMS)[number];
