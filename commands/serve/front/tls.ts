// commands/serve/front/tls.ts: what etcd's flags say about the connections of a listener. etcd: embed/config.go, transport.TLSInfo.
import {InputError} from '../../../base/input-error.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';

export interface TlsSettings {
  /** 'peer-' for the flags of the peer port. */
  readonly prefix: string;
  /** Undefined: --auto-tls. */
  readonly files: {readonly cert: string; readonly key: string} | undefined;
  /** What the JSON gateway shows to its member. Undefined: there is no gateway, or nobody asks for it. */
  readonly gatewayFiles: TlsSettings['files'];
  readonly trustedCaFile: string | undefined;
  readonly clientCertAuth: boolean;
  readonly crlFile: string | undefined;
  /** Empty lists allow everything. */
  readonly allowedNames: readonly string[];
  readonly allowedHosts: readonly string[];
  readonly cipherSuites: readonly string[];
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  readonly maxVersion: 'TLSv1.2' | 'TLSv1.3';
}

export const GATEWAY_FLAG = 'enable-grpc-gateway';

const isOn = (text: string | undefined): boolean => /^(1|t|true)$/i.test(text ?? '');
const listOf = (text: string | undefined): string[] => text?.split(',') ?? [];

/** From etcd's flags, by name and without dashes. Undefined: they give this listener no certificate. Throws InputError. */
export function tlsOfFlags(flags: Readonly<Record<string, string>>, listener: ListenerName): TlsSettings | undefined {
  const prefix = listener === 'peer' ? 'peer-' : '';
  const flag = (name: string) => flags[name] || undefined;
  const own = (name: string) => flag(prefix + name);
  const [cert, key] = [own('cert-file'), own('key-file')];
  if ((cert === undefined) !== (key === undefined))
    throw new InputError(`give both --${prefix}cert-file and --${prefix}key-file, or neither`);
  const files = cert === undefined || key === undefined ? undefined : {cert, key};
  if (files === undefined && !isOn(own('auto-tls'))) return undefined;
  // --auto-tls replaces all settings about clients' certificates. etcd: Config.ClientSelfCert.
  const checked = (text: string | undefined) => (files === undefined ? undefined : text);
  const side = prefix === '' ? 'client' : 'peer';
  return {
    prefix,
    files,
    gatewayFiles: listener === 'peer' || listener === 'metrics' ? undefined : gatewayFilesOf(flags, files),
    trustedCaFile: checked(own('trusted-ca-file') ?? own('ca-file')),
    clientCertAuth: isOn(checked(own('client-cert-auth'))),
    crlFile: checked(flag(`${side}-crl-file`)),
    allowedNames: listOf(checked(flag(`${side}-cert-allowed-cn`))),
    allowedHosts: listOf(checked(flag(`${side}-cert-allowed-hostname`))),
    cipherSuites: listOf(flag('cipher-suites')),
    minVersion: versionOf('tls-min-version', flag('tls-min-version') ?? 'TLS1.2'),
    maxVersion: versionOf('tls-max-version', flag('tls-max-version') ?? 'TLS1.3'),
  };
}

/** etcd: TLSInfo.baseConfig, GetClientCertificate. */
function gatewayFilesOf(flags: Readonly<Record<string, string>>, files: TlsSettings['files']): TlsSettings['files'] {
  if (files === undefined || !isOn(flags[GATEWAY_FLAG] ?? 'true')) return undefined;
  return {cert: flags['client-cert-file'] || files.cert, key: flags['client-key-file'] || files.key};
}

function versionOf(name: string, text: string): TlsSettings['minVersion'] {
  if (text === 'TLS1.2') return 'TLSv1.2';
  if (text === 'TLS1.3') return 'TLSv1.3';
  throw new InputError(`--${name} is ${JSON.stringify(text)}: give TLS1.2 or TLS1.3`);
}
