// cluster/clients/tls/certificate.ts: certificates as plain facts, which the check reads, and their files, which programs read.
import {derivedKey} from '../../engines/binary/x509/derived-key.ts';
import {type Issuer, issued, type Limits, revocationList} from '../../engines/binary/x509/reissue.ts';
import type {Side, Tls} from './tls-schema.ts';

export interface Authority {
  readonly name: string;
  /** The label of its key. A foreign CA can have the name of a trusted one. */
  readonly key: string;
  readonly serial: number;
  /** Absent: it is a root. */
  readonly issuer?: Authority;
}

export interface Certificate extends Limits {
  readonly serial: number;
  readonly issuer: Authority;
  readonly key: string;
  readonly commonName: string;
  /** Its alternative names and addresses. */
  readonly hosts: readonly string[];
}

/** Those below the first one are fixed. All later certificates of a run are numbered from it. */
export const SERIALS = {root: 1, intermediate: 2, caller: 3, first: 1_000} as const;

/** The only revoked ones at the start of a run. The two lists have no entry in common. */
export const REVOKED_SERIALS = {
  client: {caller: 10, intermediate: 11},
  peer: {caller: 200, intermediate: 201},
} as const;

export function rootOf(tls: Tls, side: Side, number: 1 | 2): Authority {
  const name = `${side === 'peer' && tls.ownPeerCa ? 'peer' : 'etcd'} CA ${number}`;
  return {name, key: name, serial: SERIALS.root};
}

export const trustedBy = (tls: Tls, side: Side): Authority[] => [
  rootOf(tls, side, 1),
  ...(tls.secondCa ? [rootOf(tls, side, 2)] : []),
];

/** Its issuer first, and the root last. */
export const issuersOf = ({issuer}: Authority | Certificate): Authority[] =>
  issuer === undefined ? [] : [issuer, ...issuersOf(issuer)];

/** Ed25519 is the cheapest to sign with here. Other keys have P-256, because TLS 1.1 must be able to succeed. */
const signerOf = ({name, key}: Authority): Required<Issuer> => ({commonName: name, key: derivedKey('Ed25519', key)});

const TEXTS_MAX = 10_000;
const texts = new Map<string, string>();

/** Most runs of a process have the same certificates. */
function remembered(facts: Authority | Certificate | string, make: () => string): string {
  const name = JSON.stringify(facts);
  if (texts.size >= TEXTS_MAX) texts.clear();
  const text = texts.get(name) ?? make();
  texts.set(name, text);
  return text;
}

export const authorityPem = (authority: Authority): string =>
  remembered(authority, () => {
    const {name, issuer = authority, serial} = authority;
    return issued(name, {key: signerOf(authority).key, issuer: signerOf(issuer)}, {serial}).toString();
  });

/** With the intermediate CAs. */
export function chainPem(certificate: Certificate): string {
  const {commonName, key, issuer, hosts} = certificate;
  const own = remembered(certificate, () =>
    issued(commonName, {key: derivedKey('P-256', key), issuer: signerOf(issuer), hosts}, certificate).toString(),
  );
  return [own, ...issuersOf(certificate).slice(0, -1).map(authorityPem)].join('');
}

export const keyPem = ({key}: Certificate): string =>
  remembered(key, () => derivedKey('P-256', key).export({type: 'pkcs8', format: 'pem'}).toString());

export const crlOf = (serials: readonly number[], issuer: Authority): Uint8Array =>
  revocationList(serials, signerOf(issuer));
