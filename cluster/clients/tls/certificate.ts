// cluster/clients/tls/certificate.ts: the files of certificates, which programs read.
import {type Authority, type Certificate, issuersOf} from '../../../history/tls/certificate.ts';
import {derivedKey} from '../../engines/binary/x509/derived-key.ts';
import {type Issuer, issued, revocationList} from '../../engines/binary/x509/reissue.ts';

/** Ed25519 is the cheapest to sign with here. Other keys have P-256, because TLS 1.1 must be able to succeed. */
const signerOf = ({name, key}: Authority): Required<Issuer> => ({commonName: name, key: derivedKey('Ed25519', key)});

const TEXTS_MAX = 10_000;
const texts = new Map<string, string>();

/** Most runs of a process have the same certificates. */
function remembered(facts: Authority | Certificate | string, make: () => string): string {
  const name = JSON.stringify(facts);
  if (texts.size >= TEXTS_MAX) texts.clear();
  return texts.getOrInsertComputed(name, () => make());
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
