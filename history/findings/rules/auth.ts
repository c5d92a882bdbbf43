// history/findings/rules/auth.ts: the rules for users, roles, logins and permissions.
import {describeBytes} from '../../../base/byte-string.ts';
import type {LoggedCall} from '../../call-log.ts';
import type {Operation} from '../../operation.ts';
import type {WatchLog} from '../../watch-log.ts';
import {describeOperation} from '../describe-operation.ts';
import {describeWatch} from '../describe-watch.ts';
import {type Names, type Numbers, rule, withDetail} from '../rule.ts';

/** What a user requested. */
export type Asked = Operation | WatchLog | LoggedCall;

interface Need {
  readonly access: string;
  readonly range: {readonly key: string; readonly end?: string | undefined};
}

interface Breach {
  readonly asked: Asked;
  /** How many more of this kind the run has. */
  readonly more?: number | undefined;
}

function describeAsked(asked: Asked): string {
  const who = asked.user === undefined ? 'a client without a user' : `user ${asked.user}`;
  if ('method' in asked) return `${asked.method} of ${who}`;
  return `${'entries' in asked ? describeWatch(asked) : `operation ${asked.id} (${describeOperation(asked)})`} of ${who}`;
}

/** All requests for keys are one kind, because the same code checks their permissions. */
const kindOfAsked = ({asked}: Breach): string =>
  'method' in asked ? asked.method : 'entries' in asked ? 'watch' : 'keys';

function describeNeed({access, range: {key, end = ''}}: Need): string {
  const from = describeBytes(key);
  return `${access} ${end === '' ? from : end === '\0' ? `${from} and all keys after it` : `${from} to before ${describeBytes(end)}`}`;
}

const describeFields = ({request}: LoggedCall): string =>
  Object.entries(request)
    .filter(([, value]) => typeof value === 'string' && value !== '')
    .map(([name, value]) => `${name} ${value}`)
    .join(', ');

const breach = <Facts>(what: (facts: Facts) => string) =>
  rule('permission', (facts: Facts & Breach) => {
    const {asked, more = 0} = facts;
    return `${describeAsked(asked)} ${what(facts)}${more > 0 ? `; and ${more} more` : ''}`;
  });

/** The story of a watch shows what happened to it, and that of an operation what its user had. */
const breachOfUser = <Facts>(outcome: (facts: Facts) => string, had: (facts: Facts) => string) => {
  const what = (facts: Facts): string => `${outcome(facts)}, but the user ${had(facts)}`;
  return {...breach(what), brief: (facts: Facts & Breach) => ('entries' in facts.asked ? what(facts) : had(facts))};
};

const rejectedAlthough = (fact: string) =>
  rule(
    'login',
    ({asked, error}: Breach & Names<'error'>) =>
      `${describeAsked(asked)} was rejected with "${error}", although ${fact}`,
  );

export const AUTH_RULES = {
  'access-without-permission': withDetail(
    breachOfUser<{readonly need: Need}>(
      () => 'succeeded',
      ({need}) => `had no permission to ${describeNeed(need)}`,
    ),
    ({asked, need}) => ('entries' in asked ? 'watch' : need.access),
  ),
  'call-without-permission': withDetail(
    breach(() => 'succeeded without permission'),
    kindOfAsked,
  ),
  'denied-despite-permission': withDetail(
    breachOfUser<Names<'error'>>(
      ({error}) => `was rejected with "${error}"`,
      () => 'had permission all the time',
    ),
    kindOfAsked,
  ),
  'wrong-auth-answer': withDetail(
    rule(
      'auth-answers',
      ({call, error}: {readonly call: LoggedCall; readonly error: string | undefined}) =>
        `${call.method} (${describeFields(call)}) got ${error === undefined ? 'a response' : `"${error}"`} that fits the users and roles at no moment of the call`,
    ),
    ({call}) => call.method,
  ),
  'wrong-password-accepted': rule(
    'login',
    ({user}: Names<'user'>) => `a login of user ${user} succeeded with a wrong password`,
  ),
  'right-password-rejected': rule(
    'login',
    ({user}: Names<'user'>) => `a login of user ${user} was rejected with the current password`,
  ),
  'old-token-accepted': rule(
    'login',
    ({asked}: {readonly asked: Operation}) =>
      `${describeAsked(asked)} succeeded with a token from before the last change of the password or the user`,
  ),
  'login-rejected-for-token': rejectedAlthough('a login needs no token'),
  'token-rejected-without-auth': rejectedAlthough('authentication was disabled'),
  'valid-token-rejected': rejectedAlthough('nothing had ended the token since its login'),
  'idle-token-accepted': rule(
    'login',
    ({asked, idleSeconds, ttlSeconds}: {readonly asked: Operation} & Numbers<'idleSeconds' | 'ttlSeconds'>) =>
      `${describeAsked(asked)} succeeded with a token that was not used for ${idleSeconds} s, but its TTL is ${ttlSeconds} s`,
  ),
};
