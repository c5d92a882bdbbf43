// commands/upgrade/tls/certificate-faults.ts: why Go's TLS would reject the certificate of a member. Connections that
// exist are not checked again, so such a fault can stay hidden until the members restart.
import type {X509Certificate} from 'node:crypto';
import {isIP} from 'node:net';
import {goOfRelease} from './go-of-release.ts';

export interface CertificateUse {
  readonly certificate: X509Certificate;
  /** The others of its file, and those that its verifiers trust. Undefined: these are not known. */
  readonly intermediates: readonly X509Certificate[];
  readonly authorities: readonly X509Certificate[] | undefined;
  /** The names and addresses by which others reach the member. */
  readonly hosts: readonly string[];
  /** The member also shows it when it connects to others. */
  readonly isAlsoClient: boolean;
}

export interface CertificateFault {
  /** Completes "The certificate". */
  readonly what: string;
  /** The first release of the route whose Go rejects it. Undefined: every Go does. */
  readonly since?: string | undefined;
}

interface Place {
  readonly isLeaf: boolean;
  readonly isTrusted: boolean;
}

const [SERVER_AUTH, CLIENT_AUTH, ANY_USAGE] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2', '2.5.29.37.0'];
/** The encoded names of sha1WithRSAEncryption and ecdsa-with-SHA1. */
const SHA1_ALGORITHMS = ['06092a864886f70d010105', '06072a8648ce3d0401'].map((hex) => Buffer.from(hex, 'hex'));
const RSA_BITS_MIN = 1024;

const isSignedWithSha1 = (one: X509Certificate): boolean => SHA1_ALGORITHMS.some((name) => one.raw.includes(name));

/**
 * From Go's release notes: the minor that begins to reject it. `place`: that in its chain. Nobody verifies the signature of a
 * trusted CA.
 */
const OF_GO: readonly (readonly [
  go: number,
  what: string,
  has: (certificate: X509Certificate, place: Place) => boolean,
])[] = [
  [
    15,
    'has its name only in the CN, and no subject alternative name',
    ({subjectAltName}, {isLeaf}) => isLeaf && subjectAltName === undefined,
  ],
  [18, 'is signed with SHA-1', (one, {isTrusted}) => !isTrusted && !one.checkIssued(one) && isSignedWithSha1(one)],
  [23, 'has a negative serial number', ({serialNumber}) => serialNumber.startsWith('-')],
  [
    24,
    `has an RSA key of less than ${RSA_BITS_MIN} bits`,
    ({publicKey}) => (publicKey.asymmetricKeyDetails?.modulusLength ?? RSA_BITS_MIN) < RSA_BITS_MIN,
  ],
];

export const day = (time: string): string => new Date(time).toISOString().slice(0, 10);

/** From the certificate up to a trusted one. Undefined: there is no such chain. */
function chainOf(certificate: X509Certificate, use: CertificateUse, nowMs: number): X509Certificate[] | undefined {
  const {authorities = [], intermediates} = use;
  if (authorities.some(({raw}) => raw.equals(certificate.raw))) return [certificate];
  const chains = [...authorities, ...intermediates]
    .filter((one) => certificate.checkIssued(one) && certificate.verify(one.publicKey))
    .map((issuer) => chainOf(issuer, {...use, intermediates: intermediates.filter((one) => one !== issuer)}, nowMs))
    .filter((chain) => chain !== undefined);
  // While a CA is renewed, the file has the old one and the new one.
  const rest = chains.find((chain) => chain.every(({validTo}) => Date.parse(validTo) > nowMs)) ?? chains[0];
  return rest && [certificate, ...rest];
}

function shownIssuers(certificate: X509Certificate, others: readonly X509Certificate[]): X509Certificate[] {
  const issuer = others.find((one) => certificate.checkIssued(one) && certificate.verify(one.publicKey));
  // A root in the file need not be the one that is trusted.
  if (issuer === undefined || issuer.checkIssued(issuer)) return [];
  return [
    issuer,
    ...shownIssuers(
      issuer,
      others.filter((one) => one !== issuer),
    ),
  ];
}

function hasHost(certificate: X509Certificate, host: string): boolean {
  const found =
    isIP(host) === 0
      ? certificate.checkHost(host, {subject: 'never', partialWildcards: false})
      : certificate.checkIP(host);
  return found !== undefined;
}

/** `releases`: those that the members start with, in order. */
export function certificateFaults(use: CertificateUse, releases: readonly string[], nowMs: number): CertificateFault[] {
  const {certificate, authorities, hosts, isAlsoClient} = use;
  const {validFrom, validTo, keyUsage: usages, subjectAltName} = certificate;
  const lacks = (usage: string): boolean =>
    usages !== undefined && !usages.includes(usage) && !usages.includes(ANY_USAGE);
  const chain = authorities && chainOf(certificate, use, nowMs);
  // Without the trusted CAs, the chain is known as far as the member shows it.
  const issuers = chain?.slice(1) ?? shownIssuers(certificate, use.intermediates);
  const expired = issuers.find((one) => Date.parse(one.validTo) < nowMs);
  const early = issuers.find((one) => Date.parse(one.validFrom) > nowMs);
  const limited = (usage: string): boolean =>
    issuers.some(({keyUsage}) => keyUsage !== undefined && !keyUsage.includes(usage) && !keyUsage.includes(ANY_USAGE));
  const always = [
    Date.parse(validTo) < nowMs && `has expired on ${day(validTo)}`,
    Date.parse(validFrom) > nowMs && `is valid only from ${day(validFrom)} on`,
    authorities !== undefined && chain === undefined && 'is not signed by the trusted CA',
    expired !== undefined && `has a CA that has expired on ${day(expired.validTo)}`,
    early !== undefined && `has a CA that is valid only from ${day(early.validFrom)} on`,
    limited(SERVER_AUTH) && 'has a CA that lacks the key usage serverAuth',
    isAlsoClient && limited(CLIENT_AUTH) && 'has a CA that lacks the key usage clientAuth',
    lacks(SERVER_AUTH) && 'lacks the key usage serverAuth',
    isAlsoClient && lacks(CLIENT_AUTH) && 'lacks the key usage clientAuth',
    // One URL that fits is enough for the member to be reached.
    subjectAltName !== undefined &&
      hosts.length > 0 &&
      !hosts.some((host) => hasHost(certificate, host)) &&
      `is not for ${hosts.join(' or ')}`,
  ];
  const ofGo = OF_GO.flatMap(([go, what, has]) => {
    const since = releases.find((release) => goOfRelease(release) >= go);
    if (since === undefined) return [];
    const placeOf = (one: X509Certificate): Place => ({
      isLeaf: one === certificate,
      isTrusted: authorities?.some(({raw}) => raw.equals(one.raw)) === true,
    });
    if (has(certificate, placeOf(certificate))) return [{what, since}];
    return issuers.some((one) => has(one, placeOf(one))) ? [{what: `has a CA that ${what}`, since}] : [];
  });
  return [...always.filter((what) => what !== false).map((what) => ({what})), ...ofGo];
}
