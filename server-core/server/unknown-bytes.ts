// server-core/server/unknown-bytes.ts: fields of a request that the release does not have. Go's messages keep them, so they make a proposal longer.
// Modelled: their size, for --max-request-bytes. Not modelled: their bytes in the log.

/** A symbol, so that copies of the request have it, and JSON has not. */
const UNKNOWN_BYTES = Symbol('unknown bytes');

export const withUnknownBytes = (request: object, count: number): object => ({...request, [UNKNOWN_BYTES]: count});

/** Of the request in a proposal. */
export const unknownBytesOf = (body: object): number =>
  (body as {readonly request?: {readonly [UNKNOWN_BYTES]?: number}}).request?.[UNKNOWN_BYTES] ?? 0;
