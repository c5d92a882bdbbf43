// cluster/setup/peer-tls.ts: whether the flags of a cluster ask for TLS between its members.

/** etcd uses these flags only if its peer URLs begin with https. etcd: embed.configurePeerListeners. */
export const hasPeerTls = (flags: Readonly<Record<string, unknown>>): boolean =>
  (flags['peer-cert-file'] ?? '') !== '' || ['true', '1'].includes(String(flags['peer-auto-tls']));
