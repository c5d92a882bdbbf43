// cluster/clients/tls/tls-flags.ts: the flags that the field `tls` of a plan gives each member.

import {type Side, settingsOf} from '../../../history/tls/settings.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {LISTENER_FLAGS, LISTENER_PORTS} from '../../../server-core/server/listeners.ts';
import {withTlsUrl} from '../../setup/member-tls.ts';
import {sidesOf, type Tls} from './tls-schema.ts';

type Flags = Record<string, string>;

const SKIP_SAN = 'peer-skip-client-san-verification';

/** `server` is presented by listeners, and `client` by the connections that the member opens. */
type TlsFile = `${'server' | 'client'}.${'crt' | 'key'}` | `${string}.user.crt` | 'ca.crt' | 'revoked.crl';

export const folderOf = (side: Side): string => `/etc/etcd/tls/${side}`;
export const pathOf = (side: Side, file: TlsFile): string => `${folderOf(side)}/${file}`;

const given = (flags: Readonly<Record<string, string | false | undefined>>): Flags =>
  Object.fromEntries(Object.entries(flags).flatMap(([name, text]) => (text ? [[name, text]] : [])));

function flagsOfSide(tls: Tls, side: Side): Flags {
  const {auth, hasCrl, hostnames, commonNames} = settingsOf(tls, side);
  const prefix = side === 'peer' ? 'peer-' : '';
  return given({
    [`${prefix}cert-file`]: pathOf(side, 'server.crt'),
    [`${prefix}key-file`]: pathOf(side, 'server.key'),
    [`${prefix}client-cert-file`]: tls.clientCertFiles && pathOf(side, 'client.crt'),
    [`${prefix}client-key-file`]: tls.clientCertFiles && pathOf(side, 'client.key'),
    [`${prefix}trusted-ca-file`]: auth && pathOf(side, 'ca.crt'),
    [`${prefix}client-cert-auth`]: auth === 'required' && 'true',
    [`${side}-crl-file`]: hasCrl && pathOf(side, 'revoked.crl'),
    [`${side}-cert-allowed-hostname`]: hostnames.join(),
    [`${side}-cert-allowed-cn`]: commonNames.join(),
  });
}

/** The further listeners without TLS. etcdsim's own tools need the one for HTTP, because the client port loses that. */
export const plainListenersOf = (tls: Tls): Flags =>
  given({
    [LISTENER_FLAGS.http]: tls.httpListener && `http://0.0.0.0:${LISTENER_PORTS.http}`,
    [LISTENER_FLAGS.metrics]: tls.metricsListener === 'http' && `http://0.0.0.0:${LISTENER_PORTS.metrics}`,
  });

/** `plain` has the URLs that the member listens on without TLS. */
export function tlsFlagsOf(tls: Tls, release: string, plain: Readonly<Flags> = plainListenersOf(tls)): Flags {
  const {client, http, metrics} = LISTENER_FLAGS;
  const own = given({
    [client]: withTlsUrl(plain[client], 'client'),
    ...(tls.httpListener && {[http]: withTlsUrl(plain[http], 'http')}),
    ...(tls.metricsListener === 'https' && {[metrics]: withTlsUrl(undefined, 'metrics')}),
    ...Object.assign({}, ...sidesOf(tls).map((side) => flagsOfSide(tls, side))),
    [hasFlagNamed(release, SKIP_SAN) ? SKIP_SAN : `experimental-${SKIP_SAN}`]: tls.skipsPeerSan && 'true',
    'cipher-suites': tls.cipherSuites?.join(),
    'tls-min-version': tls.minVersion,
    'tls-max-version': tls.maxVersion,
  });
  return {...plain, ...own};
}
