// commands/upgrade/tls/examination.ts: what goes into the examination of certificates, and what it says in an answer.
import type {X509Certificate} from 'node:crypto';

/** What an endpoint has shown in its handshake. */
export interface ShownCertificate {
  readonly url: URL;
  readonly certificate: X509Certificate;
}

export interface TlsExamination {
  /** Files and URLs whose certificates were read. */
  readonly examined: readonly string[];
  /** Files that could not be read, and sides of TLS for which no input names one. */
  readonly unexamined: readonly string[];
  /** Sentences. */
  readonly notes: readonly string[];
}
