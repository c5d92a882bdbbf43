// cluster/clients/tls/certificate.ts: the files of certificates, which programs read.
import {toBytes} from '../../../base/byte-string.ts';
import {type Authority, type Certificate, type CrlForm, issuersOf} from '../../../history/tls/certificate.ts';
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

/** A day after the list was issued, in 1970. */
const EXPIRED_MS = 86_400_000;

export function crlOf(serials: readonly number[], issuer: Authority, form?: CrlForm): Uint8Array {
  const signer = signerOf(form === 'forged' ? {...issuer, key: 'foreign'} : issuer);
  const der = revocationList(serials, signer, form === 'expired' ? EXPIRED_MS : undefined);
  if (form !== 'pem') return der;
  const lines = der.toBase64().match(/.{1,64}/g) ?? [];
  return toBytes(['-----BEGIN X509 CRL-----', ...lines, '-----END X509 CRL-----', ''].join('\n'));
}

/** As `openssl pkcs12` writes it on Windows. RFC 7468, 2 allows both. */
export const exported = (pem: string): string =>
  pem.replaceAll('-----BEGIN', 'Bag Attributes: <No Attributes>\n-----BEGIN').replaceAll('\n', '\r\n');
