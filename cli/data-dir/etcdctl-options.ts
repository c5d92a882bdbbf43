// cli/data-dir/etcdctl-options.ts: etcdctl's options and variables for a connection. No message contains a password.
import {createPrivateKey, X509Certificate} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {InputError} from '../../base/input-error.ts';
import type {Endpoint} from '../../cluster/engines/real/endpoint.ts';
import type {Login} from '../../deployment/examination/live/read-cluster.ts';
import {parseDuration} from '../../server-core/server/flag-values.ts';
import {parseTimeLimitMs} from '../options/values.ts';

/** As typed by the user. */
export interface EtcdctlGiven {
  /** True: without a value. */
  readonly endpoints?: string | true;
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly user?: string;
  readonly password?: string;
  readonly insecureSkipTlsVerify?: boolean;
  readonly dialTimeout?: string;
  readonly commandTimeout?: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** A value, and the option or variable that has it. */
interface Setting {
  readonly text: string;
  readonly source: string;
}

export interface Connections {
  readonly endpoints: readonly Endpoint[];
  readonly login: Login | undefined;
}

const dashed = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** An option replaces its variable. Undefined without --endpoints, whatever the variables say. Throws InputError. */
export function connectionsOf(given: EtcdctlGiven, environment: Environment): Connections | undefined {
  if (given.endpoints === undefined) return undefined;
  const setting = (name: keyof EtcdctlGiven): Setting | undefined => {
    const value = name === 'endpoints' && given[name] === true ? undefined : given[name];
    if (value !== undefined) return {text: `${value}`, source: `--${dashed(name)}`};
    const source = `ETCDCTL_${dashed(name).replaceAll('-', '_').toUpperCase()}`;
    const text = environment[source];
    return text === undefined || text === '' ? undefined : {text, source};
  };
  const limitMs = (name: keyof EtcdctlGiven, usual: string): number => {
    const {text = usual, source = ''} = setting(name) ?? {};
    const ofGo = parseDuration(text);
    return parseTimeLimitMs(ofGo.kind === 'ok' && ofGo.ns > 0 ? `${Math.ceil(ofGo.ns / 1e6)}ms` : text, source);
  };
  const list = setting('endpoints');
  if (list === undefined)
    throw new InputError('--endpoints: add client URLs, as in https://10.0.0.1:2379, or set ETCDCTL_ENDPOINTS');
  const tls = {
    ...authorityOf(setting('cacert')),
    ...identityOf(setting('cert'), setting('key')),
    rejectUnauthorized: !isTrue(setting('insecureSkipTlsVerify')),
  };
  const source = 'ETCDCTL_INSECURE_TRANSPORT';
  const isPlain = isTrue({text: environment[source] || 'true', source});
  const hasTls = tls.ca !== undefined || tls.cert !== undefined || !tls.rejectUnauthorized || !isPlain;
  const limits = {dialMs: limitMs('dialTimeout', '2s'), commandMs: limitMs('commandTimeout', '5s')};
  const endpoints = list.text.split(',').map((text) => ({url: urlOf({...list, text}, hasTls), tls, ...limits}));
  return {endpoints, login: loginOf(setting('user'), setting('password'))};
}

/** As in etcdctl, an address without a scheme has TLS if there is an option for it. */
function urlOf({text, source}: Setting, hasTls: boolean): URL {
  if (text.includes('@')) throw new InputError(`${source}: a URL must not contain a user; use --user`);
  const whole = text.includes('://') ? text.trim() : `${hasTls ? 'https' : 'http'}://${text.trim()}`;
  if (/^https?:\/\/[^/?#]+:\d+\/?$/.test(whole) && URL.canParse(whole)) return new URL(whole);
  throw new InputError(`${source} ${text}: write each client URL with its port, as in https://10.0.0.1:2379`);
}

/** Go's strconv.ParseBool. */
function isTrue(setting: Setting | undefined): boolean {
  if (setting === undefined || /^(?:0|f|false)$/i.test(setting.text)) return false;
  if (/^(?:1|t|true)$/i.test(setting.text)) return true;
  throw new InputError(`${setting.source}=${setting.text}: use true or false`);
}

function loginOf(user: Setting | undefined, password: Setting | undefined): Login | undefined {
  if (user === undefined) {
    if (password?.source === '--password') throw new InputError('--password: add --user');
    return undefined;
  }
  const [, name, own] = /^([^:]*):(.*)$/s.exec(user.text) ?? [];
  // A name with a colon needs the separate password; the variable does not replace that of the option.
  const isSeparate = password !== undefined && (own === undefined || password.source[0] === user.source[0]);
  if (isSeparate) return {name: user.text, password: password.text};
  if (name !== undefined && own !== undefined)
    return {name, password: password?.source === '--password' ? password.text : own};
  throw new InputError(`${user.source}: add its password with ETCDCTL_PASSWORD or --password`);
}

/** The content of a PEM file, and what `parse` makes of it. */
function pemOf<T>({text, source}: Setting, what: string, parse: (pem: Buffer) => T): readonly [Buffer, T] {
  if (text.includes('-----BEGIN')) throw new InputError(`${source}: give the path of the file, not its content`);
  let pem: Buffer;
  try {
    pem = readFileSync(text);
  } catch (error) {
    const {code} = error as NodeJS.ErrnoException;
    const reason = code === 'ENOENT' ? 'no such file' : `it cannot be read (${code})`;
    throw new InputError(`${source} ${text}: ${reason}; give the path of ${what} that this user can read`);
  }
  try {
    return [pem, parse(Buffer.from(pem.toString('utf8')))];
  } catch {
    throw new InputError(`${source} ${text}: not ${what} in PEM format`);
  }
}

const certificateOf = (setting: Setting) => pemOf(setting, 'a certificate', (pem) => new X509Certificate(pem));

const authorityOf = (cacert: Setting | undefined): Endpoint['tls'] =>
  cacert === undefined ? {} : {ca: certificateOf(cacert)[0]};

function identityOf(certFile: Setting | undefined, keyFile: Setting | undefined): Endpoint['tls'] {
  if (certFile === undefined && keyFile === undefined) return {};
  if (certFile === undefined || keyFile === undefined)
    throw new InputError(`${(certFile ?? keyFile)?.source}: add ${keyFile === undefined ? '--key' : '--cert'}`);
  const [cert, certificate] = certificateOf(certFile);
  const [key, privateKey] = pemOf(keyFile, 'an unencrypted private key', createPrivateKey);
  if (certificate.checkPrivateKey(privateKey)) return {cert, key};
  throw new InputError(`${keyFile.source} ${keyFile.text}: not the key of ${certFile.text}; give the pair`);
}
