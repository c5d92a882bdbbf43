// library/run/mistake.ts: tells a programming error in a case from a failed expectation, and suggests its likely reason.
import {InputError} from '../../base/input-error.ts';
import {placeOf} from './source-place.ts';

const PROGRAMMING_ERRORS = [TypeError, ReferenceError, SyntaxError, RangeError];

/** Did the case pass a wrong argument, or did its own code crash? Neither says anything about etcd. */
export function isMistake(failure: unknown): failure is Error {
  if (failure instanceof InputError) return true;
  return PROGRAMMING_ERRORS.some((type) => failure instanceof type) && placeOf(failure) !== undefined;
}

/** The usual reason for an error of JavaScript in a case; undefined if there is none. */
export function hintFor({message}: Error): string | undefined {
  // A case gets these two as its arguments, so they are never promises.
  const [, owner, method] = /^(cluster|client)\.(\w+) is not a function/.exec(message) ?? [];
  if (method !== undefined) return `A ${owner} has no method ${method}(); its type declaration lists its methods.`;
  if (/ is not (a function|iterable)/.test(message))
    return 'Did you forget await? Most methods return a promise, as in: await (await cluster.leader()).kill()';
  if (message.startsWith('Cannot read properties of undefined'))
    return 'Did you forget await, or does the response lack what the case expects? A missing key gives an empty kvs.';
  return undefined;
}
