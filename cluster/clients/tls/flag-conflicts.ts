// cluster/clients/tls/flag-conflicts.ts: the combinations of TLS flags with which a member exits. The model has no TLS, so
// it would not show them. etcd: embed.Config.Validate, tlsutil.GetTLSVersion, transport.TLSInfo.baseConfig.

export interface FlagRefusal {
  /** The flag without which it starts. */
  readonly name: string;
  readonly message: string;
}

const VERSIONS = ['TLS1.2', 'TLS1.3'];

/** `flags`: only those that the release has. */
export function tlsRefusal(flags: Readonly<Record<string, string>>): FlagRefusal | undefined {
  const has = (name: string): boolean => (flags[name] ?? '') !== '';
  const unknown = ['tls-min-version', 'tls-max-version'].find(
    (name) => has(name) && !VERSIONS.includes(`${flags[name]}`),
  );
  if (unknown !== undefined) return {name: unknown, message: 'unexpected TLS version'};
  if (flags['tls-min-version'] === 'TLS1.3' && flags['tls-max-version'] === 'TLS1.2')
    return {name: 'tls-max-version', message: 'min version (TLS1.3) is greater than max version (TLS1.2)'};
  if (flags['tls-min-version'] === 'TLS1.3' && has('cipher-suites'))
    return {name: 'cipher-suites', message: 'cipher suites cannot be configured when only TLS1.3 is enabled'};
  if (['peer-cert-file', 'peer-cert-allowed-cn', 'peer-cert-allowed-hostname'].every(has))
    return {name: 'peer-cert-allowed-hostname', message: 'are mutually exclusive'};
  return undefined;
}
