// cluster/setup/member-tls.ts: how binaries get listeners with TLS, for a plan or for the user's program. etcdsim's own
// clients cannot speak TLS, so members keep their plain listeners beside these.

/** Each is ten above the port of the plain listener. */
export const TLS_PORTS = {client: 2389, metrics: 2391, http: 2392} as const;

export interface MemberTls {
  /** Called for each start. `flags` are those that the member would get without TLS. */
  launchOf(
    member: string,
    release: string,
    flags: Readonly<Record<string, string>>,
    /** The read-only files of that process, by absolute path. They may be replaced while it runs. */
    files: Map<string, Uint8Array>,
  ): Record<string, string>;
}

/** A list of URLs to listen on, with one more for TLS. */
export const withTlsUrl = (urls: string | undefined, listener: keyof typeof TLS_PORTS): string =>
  [urls ?? [], `https://0.0.0.0:${TLS_PORTS[listener]}`].flat().join();
