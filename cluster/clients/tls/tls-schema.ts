// cluster/clients/tls/tls-schema.ts: the field `tls` of a plan. Every part is optional and off by default, so that the shrinker
// can remove each one.

import {z} from 'zod';
import {CRL_FORMS} from '../../../history/tls/certificate.ts';
import type {Side} from '../../../history/tls/settings.ts';
import {HOUR_US, TIME_US_MAX, whole} from '../../setup/limits.ts';

/** callers.ts says how each differs from the good one. */
export const CALLER_NAMES = [
  'good',
  'returning',
  'plain-text',
  'no-certificate',
  'foreign-ca',
  'second-ca',
  'other-port',
  'intermediate-ca',
  'revoked-intermediate-ca',
  'expired',
  'not-yet-valid',
  'revoked',
  'revoked-for-other-port',
  'server-certificate',
  'last-allowed-name',
  'similar-name',
  'no-name',
  'root',
  'tls-1.1',
  'tls-1.2',
  'tls-1.3',
  'aes-256',
  'chacha20',
  'other-host',
] as const;

export const CIPHER_SUITES = {
  /** Go's server for HTTP/2 does not start without it. */
  aes128: 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
  aes256: 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
  chacha20: 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
} as const;

const CHANGES_MAX = 1_000;

const atUs = whole(0, TIME_US_MAX);
const durationUs = whole(1, HOUR_US);
const member = z
  .string()
  .regex(/^m[1-9]\d*$/)
  .meta({examples: ['m1', 'm2']});
const holder = z
  .string()
  .regex(/^(m[1-9]\d*|driver|caller)$/)
  .meta({examples: ['m1', 'driver', 'caller']});
const callers = z.array(z.enum(CALLER_NAMES)).min(1).max(CALLER_NAMES.length);
const names = z
  .array(
    z
      .string()
      .regex(/^[a-z][a-z0-9.-]{0,50}$/)
      .meta({examples: ['peer', 'peer.example']}),
  )
  .min(1)
  .max(10);
const auth = z.enum(['required', 'by-ca']);
const version = z.enum(['TLS1.2', 'TLS1.3']);
const on = z.literal(true).optional();

const change = z.discriminatedUnion('kind', [
  z.strictObject({kind: z.literal('rotate'), atUs, holder}),
  z.strictObject({kind: z.literal('expire'), atUs, holder, durationUs}),
  z.strictObject({kind: z.literal('revoke'), atUs, holder, durationUs}),
  z.strictObject({kind: z.literal('call'), atUs, member, callers}),
]);

export const tlsSchema = z.strictObject({
  clientAuth: auth
    .optional()
    .describe('`required`: --client-cert-auth and --trusted-ca-file; `by-ca`: only the latter; absent: neither'),
  peerAuth: auth.optional().describe('the same for peers; absent: peers use no TLS'),
  logins: on.describe('calls through the driver log in by the common name of a certificate, and not with a password'),
  secondCa: on.describe('each file of trusted CAs has two, and rotations change the issuer'),
  ownPeerCa: on.describe('peers have other CAs than clients'),
  clientCrl: on.describe('--client-crl-file'),
  peerCrl: on.describe('--peer-crl-file'),
  clientHostnames: names.optional().describe('--client-cert-allowed-hostname'),
  peerHostnames: names.optional().describe('--peer-cert-allowed-hostname'),
  peerCommonNames: names.optional().describe('--peer-cert-allowed-cn'),
  clientCertFiles: on.describe('--client-cert-file and --peer-client-cert-file; each certificate has only one usage'),
  addresses: on.describe('certificates have the IP address of their host, besides its name'),
  skipsPeerSan: on.describe('--peer-skip-client-san-verification'),
  cipherSuites: z.array(z.enum(CIPHER_SUITES)).min(1).max(3).optional().describe('--cipher-suites'),
  minVersion: version.optional().describe('--tls-min-version'),
  maxVersion: version.optional().describe('--tls-max-version'),
  httpListener: on.describe('--listen-client-http-urls, with and without TLS'),
  metricsListener: z.enum(['http', 'https']).optional().describe('--listen-metrics-urls, with this scheme'),
  exportedFiles: on.describe(
    'files of certificates and keys have text before each block, and lines that end with CR LF',
  ),
  lastCrl: z
    .enum(CRL_FORMS)
    .optional()
    .describe('at the very end, each CRL is replaced by one of this form, and two callers try the listeners again'),
  callers: callers.optional().describe('who calls the listeners at the end of the run; by default, all callers'),
  changes: z
    .array(change)
    .max(CHANGES_MAX)
    .optional()
    .describe('certificates that are rotated, expire or are revoked, and further calls, each with its time'),
});

export type Tls = z.infer<typeof tlsSchema>;
export type TlsChange = z.infer<typeof change>;
export type CallerName = (typeof CALLER_NAMES)[number];

/** The names in a timeline. */
export type CertificateFault = `${'expire' | 'revoke'}-certificate`;

/** Can it keep members from reaching each other? */
export const disturbs = ({kind}: TlsChange): boolean => kind === 'expire' || kind === 'revoke';

export function withEachChange<Plan extends {readonly tls?: Tls | undefined}>(
  plan: Plan,
  changed: (one: TlsChange) => TlsChange,
): Plan {
  const {tls} = plan;
  return tls?.changes === undefined ? plan : {...plan, tls: {...tls, changes: tls.changes.map(changed)}};
}

/** `nameOf` gets only members, and no other holders. */
export const withTlsMembers = <Plan extends {readonly tls?: Tls | undefined}>(
  plan: Plan,
  nameOf: (member: string) => string,
): Plan =>
  withEachChange(plan, (one) => {
    if (one.kind === 'call') return {...one, member: nameOf(one.member)};
    return member.safeParse(one.holder).success ? {...one, holder: nameOf(one.holder)} : one;
  });

export const sidesOf = (tls: Tls): Side[] => (tls.peerAuth === undefined ? ['client'] : ['client', 'peer']);
