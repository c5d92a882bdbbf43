// commands/campaign/queue/postgres-tls.ts: gives sslmode and the files of TLS the meaning that they have for psql. The
// package pg reads them differently: it verifies the server in every mode, and never tries a second way to connect.
// Source: PostgreSQL's manual, libpq, "SSL Support" and "Parameter Key Words".

import {existsSync} from 'node:fs';
import {homedir} from 'node:os';
import {join} from 'node:path';
import type {ConnectionOptions} from 'node:tls';
import type {PoolConfig} from 'pg';
import {readText} from '../../../base/host/files.ts';
import {InputError} from '../../../base/input-error.ts';
import {listed} from '../../../reports/format.ts';
import {TLS_PARAMETERS} from './postgres-address.ts';

/** For each mode, whether its first and its second attempt use TLS. */
const ATTEMPTS: Readonly<Record<string, readonly boolean[]>> = {
  disable: [false],
  allow: [false, true],
  prefer: [true, false],
  require: [true],
  'verify-ca': [true],
  'verify-full': [true],
};

/** The parameters that name a file, and the names that libpq looks for in ~/.postgresql without them. */
const FILES = {sslrootcert: 'root.crt', sslcrl: 'root.crl', sslcert: 'postgresql.crt', sslkey: 'postgresql.key'};

const MODE_OF_SSL: Readonly<Record<string, string>> = {true: 'require', 1: 'require', false: 'disable', 0: 'disable'};

/** A parameter of the URL, or else its variable, such as PGSSLMODE. */
type Setting = (name: string) => string | undefined;

export type Connection = Pick<PoolConfig, 'connectionString' | 'ssl' | 'sslnegotiation'>;

/** The ways to connect to this URL, in the order in which psql tries them. Throws InputError. */
export function connectionsTo(url: string, env: NodeJS.ProcessEnv = process.env): Connection[] {
  const {hostname, searchParams} = new URL(url);
  const setting: Setting = (name) => searchParams.getAll(name).at(-1) || env[`PG${name.toUpperCase()}`] || undefined;
  const mode = modeOf(searchParams, setting);
  const plain = {connectionString: withoutTls(url), ssl: false, sslnegotiation: 'postgres'} as const;
  const isUnixSocket = /^(\/|%2f)/i.test(searchParams.get('host') || hostname || env['PGHOST'] || '');
  if (isUnixSocket || mode === 'disable') return [plain];
  const ssl = tlsOptions(mode, setting, env['HOME'] ?? homedir());
  const sslnegotiation = setting('sslnegotiation') === 'direct' ? 'direct' : 'postgres';
  // A direct handshake has no way to go on without TLS.
  const attempts = sslnegotiation === 'direct' ? [true] : (ATTEMPTS[mode] ?? []);
  return attempts.map((hasTls) => (hasTls ? {...plain, ssl, sslnegotiation} : plain));
}

function modeOf(parameters: URLSearchParams, setting: Setting): string {
  const ssl = parameters.has('sslmode') ? null : parameters.get('ssl');
  const trustsSystem = setting('sslrootcert') === 'system';
  const given = ssl === null ? setting('sslmode') : (MODE_OF_SSL[ssl] ?? ssl);
  // no-verify is pg's word for what require means.
  const mode = given === 'no-verify' ? 'require' : (given ?? (trustsSystem ? 'verify-full' : 'prefer'));
  if (!Object.hasOwn(ATTEMPTS, mode))
    throw new InputError(`sslmode or PGSSLMODE: use ${listed(Object.keys(ATTEMPTS), 'or')}`);
  if (trustsSystem && mode !== 'verify-full') throw new InputError('sslrootcert=system needs sslmode=verify-full');
  return mode;
}

function tlsOptions(mode: string, setting: Setting, home: string): ConnectionOptions {
  const textOf = (name: keyof typeof FILES): string | undefined => {
    const usual = join(home, '.postgresql', FILES[name]);
    const path = setting(name) ?? (existsSync(usual) ? usual : undefined);
    return path === undefined ? undefined : readText(path);
  };
  const ca = setting('sslrootcert') === 'system' ? undefined : textOf('sslrootcert');
  if (mode === 'verify-ca' && ca === undefined)
    throw new InputError('sslmode=verify-ca needs the certificate of the CA; name its file with sslrootcert');
  const cert = textOf('sslcert');
  return {
    ca,
    crl: ca && textOf('sslcrl'),
    cert,
    key: cert && textOf('sslkey'),
    passphrase: setting('sslpassword'),
    // With a root certificate, every mode verifies the chain. Only verify-full also verifies the name of the host.
    rejectUnauthorized: ca !== undefined || mode === 'verify-full',
    ...(mode === 'verify-full' ? {} : {checkServerIdentity: () => undefined}),
  };
}

/** In a URL, these parameters would replace our options. The rest stays as typed, because it can have a password. */
function withoutTls(url: string): string {
  const at = url.indexOf('?');
  if (at < 0) return url;
  const isTls = (pair: string): boolean => TLS_PARAMETERS.some((name) => new URLSearchParams(pair).has(name));
  const pairs = url.slice(at + 1).split('&');
  return `${url.slice(0, at)}?${pairs.filter((pair) => !isTls(pair)).join('&')}`;
}
