// history/unexpected-response.ts: a message of a member that has no place in any operation, call or watch, or that a client library
// discards. Recorders write it into the timeline, so that checkers/unexpected-responses.ts can report it.

export const RESPONSE_PROBLEMS = [
  'unrequested',
  'undecodable',
  'no-header',
  'unknown-watch',
  'watch-id-in-use',
  'other-watch-id',
  'misplaced-events',
  'fragment',
  'after-end',
] as const;

export type ResponseProblem = (typeof RESPONSE_PROBLEMS)[number];

export interface UnexpectedResponse {
  readonly kind: 'unexpected-response';
  /** As in `Watch/Watch`. */
  readonly method: string;
  readonly problem: ResponseProblem;
  /** The id of the watch in the record, if it is about a recorded one. */
  readonly watch?: number | undefined;
  /** With `after-end`: the kind of the watch's end, and that of the response after it. */
  readonly end?: string | undefined;
  readonly next?: string | undefined;
}

const WORDS: Readonly<Record<ResponseProblem, string>> = {
  unrequested: 'a response for which there was no request',
  undecodable: 'a response that cannot be decoded',
  'no-header': 'a response without a header',
  'unknown-watch': 'a response for a watch that is not open on its stream',
  'watch-id-in-use': 'the id of an open watch for a new watch',
  'other-watch-id': 'another id for a new watch than the one that its client had chosen',
  'misplaced-events': 'events in a response that creates or ends a watch',
  fragment: 'a fragment to a watch that had not requested fragments',
  'after-end': 'a response for a watch that had ended',
};

/** Follows the name of the member. */
export const describeUnexpected = ({method, problem}: Pick<UnexpectedResponse, 'method' | 'problem'>): string =>
  `sent ${WORDS[problem]} (${method})`;
