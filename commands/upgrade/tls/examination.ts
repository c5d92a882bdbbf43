// commands/upgrade/tls/examination.ts: what goes into the examination of certificates, and what it says in an answer.

export interface TlsExamination {
  /** Files and URLs whose certificates were read. */
  readonly examined: readonly string[];
  /** Files that could not be read, and sides of TLS for which no input names one. */
  readonly unexamined: readonly string[];
  /** Sentences. */
  readonly notes: readonly string[];
}
