// cluster/evidence/program-rules/retry-rule.ts: a client must not keep sending a request that can never succeed.
import {hashText} from '../../../base/digest.ts';
import {type Finding, finding} from '../../../history/findings/finding.ts';
import * as errors from '../../../server-core/rpctypes/errors.ts';
import {type ClientRule, type ProgramClient, Recent} from './program-client.ts';

/** Clients that repeat every error a few times are common, and do no harm. */
const ATTEMPTS = 10;
const CHANGE_IT = 'changes the request, or gives up';

/** The errors that do not pass with time, and what a correct client does instead. */
const REMEDIES: ReadonlyMap<string, string> = new Map([
  [errors.ERR_COMPACTED.message, 'reads the keys at the current revision, and continues from there'],
  [errors.ERR_LEASE_NOT_FOUND.message, 'gets a new lease'],
  [errors.ERR_INVALID_AUTH_TOKEN.message, 'logs in again'],
  [errors.ERR_AUTH_OLD_REVISION.message, 'logs in again'],
  [errors.ERR_REQUEST_TOO_LARGE.message, CHANGE_IT],
  [errors.ERR_TOO_MANY_OPS.message, CHANGE_IT],
  [errors.ERR_DUPLICATE_KEY.message, CHANGE_IT],
  [errors.ERR_EMPTY_KEY.message, CHANGE_IT],
]);

interface Series {
  readonly request: string;
  readonly error: string;
  readonly firstUs: number;
  readonly lastUs: number;
  readonly count: number;
}

/** A request: `name` is for people, and `content` tells it from others. */
export interface Attempt {
  readonly name: string;
  readonly content: object;
  readonly sentUs: number;
}

const identityOf = (content: object): number => hashText(JSON.stringify(content));

export class RetryRule implements ClientRule {
  private readonly client: ProgramClient;
  private readonly series = new Recent<number, Series>();

  constructor(client: ProgramClient) {
    this.client = client;
  }

  rejected({name, content, sentUs}: Attempt, error: string): void {
    if (!REMEDIES.has(error)) return;
    const identity = identityOf(content);
    const before = this.series.get(identity);
    const nowUs = this.client.nowUs();
    if (before?.error !== error)
      this.series.set(identity, {request: name, error, firstUs: sentUs, lastUs: nowUs, count: 1});
    // Several callers can send the same request at once, and none of them repeats anything.
    else if (sentUs >= before.lastUs) this.series.set(identity, {...before, lastUs: nowUs, count: before.count + 1});
  }

  /** With a new token, the same request can succeed. */
  loggedIn(): void {
    for (const [identity, {error, count}] of this.series)
      if (REMEDIES.get(error) === 'logs in again' && count < ATTEMPTS) this.series.delete(identity);
  }

  judge(): Finding[] {
    const {replica} = this.client;
    return [...this.series.values()]
      .filter(({count}) => count >= ATTEMPTS)
      .map(({lastUs, ...facts}) =>
        finding('hopeless-retries', {...facts, replica, atUs: lastUs, remedy: REMEDIES.get(facts.error) ?? CHANGE_IT}),
      );
  }
}
