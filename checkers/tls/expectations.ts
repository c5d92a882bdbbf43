// checkers/tls/expectations.ts: whether the settings of a member refuse a caller. The sources are `etcd --help` for each
// flag that is named, and the page "Transport security model" of etcd's documentation.

import type {Moment} from '../../history/tls/attempt.ts';
import {CALLERS_HOST, type Offer} from '../../history/tls/attempt.ts';
import {type Certificate, issuersOf, trustedBy} from '../../history/tls/certificate.ts';
import type {TlsSettings} from '../../history/tls/settings.ts';
import {type Side, settingsOf, VERSIONS} from '../../history/tls/settings.ts';

/** By the names that findings have in their details. */
export const REFUSALS = {
  'plain text': 'it did not use TLS',
  version: '--tls-min-version and --tls-max-version allow none of its versions',
  'cipher suite': '--cipher-suites does not have its only suite',
  'no certificate': 'it had no certificate',
  'untrusted CA': 'no trusted CA has issued its certificate',
  expired: "its certificate had expired by the member's clock",
  'not yet valid': "its certificate was not yet valid by the member's clock",
  usage: 'its certificate is only for servers',
  'common name': '--peer-cert-allowed-cn does not have its common name',
  hostname: 'its certificate has none of the allowed host names',
  address: 'its certificate is for another host',
  revoked: 'the CRL lists its certificate or its issuer',
} as const;

export type Refusal = keyof typeof REFUSALS;

function handshakeRefusal(tls: TlsSettings, {minVersion, maxVersion, cipherSuite}: Offer): Refusal | undefined {
  const highest = Math.min(maxVersion, VERSIONS[tls.maxVersion ?? 'TLS1.3']);
  if (highest < Math.max(minVersion, VERSIONS[tls.minVersion ?? 'TLS1.2'])) return 'version';
  // The suites of TLS 1.3 cannot be configured. Go: tls.Config.CipherSuites.
  const isLimited = highest < VERSIONS['TLS1.3'] && cipherSuite !== undefined;
  return isLimited && tls.cipherSuites?.every((one) => one !== cipherSuite) ? 'cipher suite' : undefined;
}

function certificateRefusal(
  tls: TlsSettings,
  side: Side,
  own: Certificate,
  {wallMs, revoked}: Moment,
): Refusal | undefined {
  const {hasCrl, hostnames, commonNames} = settingsOf(tls, side);
  const {hosts, notBeforeMs = wallMs, notAfterMs = wallMs} = own;
  const issuers = issuersOf(own);
  // RFC 5280, 6.1.3 and 4.2.1.12.
  if (!trustedBy(tls, side).some(({key}) => key === issuers.at(-1)?.key)) return 'untrusted CA';
  if (wallMs > notAfterMs) return 'expired';
  if (wallMs < notBeforeMs) return 'not yet valid';
  if (own.onlyFor === 'server') return 'usage';
  if (commonNames.length > 0 && !commonNames.includes(own.commonName)) return 'common name';
  if (hostnames.length > 0 && !hostnames.some((name) => hosts.includes(name))) return 'hostname';
  // "Notes for TLS authentication": if the certificate of a peer has names or addresses, it must come from one of them.
  if (side === 'peer' && !tls.skipsPeerSan && hosts.length > 0 && !hosts.includes(CALLERS_HOST)) return 'address';
  return hasCrl && [own, ...issuers].some(({serial}) => revoked.includes(serial)) ? 'revoked' : undefined;
}

/** For a listener with TLS. Undefined: it must serve the caller. */
export function refusalOf(tls: TlsSettings, side: Side, offer: Offer | undefined, moment: Moment): Refusal | undefined {
  if (offer === undefined) return 'plain text';
  const refusal = handshakeRefusal(tls, offer);
  // A file of trusted CAs is enough to demand a certificate. etcd: transport.TLSInfo.ServerConfig.
  if (refusal !== undefined || settingsOf(tls, side).auth === undefined) return refusal;
  return offer.certificate === undefined ? 'no certificate' : certificateRefusal(tls, side, offer.certificate, moment);
}
