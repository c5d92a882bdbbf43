// checkers/auth/check-logins.ts: only the current password of a user gives a token, and a new password or the end of the user ends its tokens.
// etcd API: Auth.Authenticate; etcd: authStore.UserChangePassword. A record has no passwords, but numbers that distinguish them.
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import type {AuthTimeline} from './auth-timeline.ts';
import {needsOf} from './needs.ts';

/** Gives a user a password, or removes the user. */
interface Change {
  readonly method: string;
  readonly user: string;
  /** Undefined: the user has none, or does not exist. */
  readonly password: number | undefined;
  /** The user is made with no_password, and keeps none whatever is set later. etcd: authStore.UserChangePassword. */
  readonly forbidsPassword: boolean;
  readonly callUs: number;
  /** Infinity: it may take effect at any time, or never. */
  readonly returnUs: number;
}

const LOGIN = 'Auth/Authenticate';
const ADD = 'Auth/UserAdd';
const CHANGES = [ADD, 'Auth/UserChangePassword', 'Auth/UserDelete'];
const WRONG_PASSWORD = 'authentication failed';

/** At most one finding of each kind. */
export function checkLogins(
  calls: readonly LoggedCall[],
  operations: readonly Operation[],
  timeline: AuthTimeline,
): Finding[] {
  const changes = calls.filter(({method}) => CHANGES.includes(method)).flatMap(changeOf);
  const logins = calls.filter(({method}) => method === LOGIN);
  const wrong = logins.map((login) => wrongLogin(login, changes)).find((found) => found !== undefined);
  const old = operations.map((operation) => withOldToken(operation, {changes, logins, timeline}));
  const first = old.find((found) => found !== undefined);
  return [wrong, first].filter((found) => found !== undefined);
}

function changeOf({method, request, callUs, returnUs, outcome}: LoggedCall): readonly Change[] {
  if (outcome.kind === 'error' && outcome.effect === 'none') return [];
  const isCertain = outcome.kind === 'ok' && returnUs !== undefined;
  const password = method === 'Auth/UserDelete' ? undefined : (request.passwordNumber as number | undefined);
  const forbidsPassword = (request.options as {readonly noPassword?: boolean} | undefined)?.noPassword === true;
  return [
    {
      method,
      user: String(request.name),
      password,
      forbidsPassword,
      callUs,
      returnUs: isCertain ? returnUs : Number.POSITIVE_INFINITY,
    },
  ];
}

/** Changes of which the result may be current in some moment of this time. */
function possibleIn(changes: readonly Change[], user: string, fromUs: number, untilUs: number): readonly Change[] {
  const own = changes.filter((change) => change.user === user);
  return own.filter((change) => {
    const isReplaced = own.some(({callUs, returnUs}) => callUs > change.returnUs && returnUs < fromUs);
    return change.callUs < untilUs && !isReplaced;
  });
}

function wrongLogin({request, callUs, returnUs, outcome}: LoggedCall, changes: readonly Change[]): Finding | undefined {
  const given = request.passwordNumber;
  if (returnUs === undefined || given === undefined) return undefined;
  const name = String(request.name);
  const possible = possibleIn(changes, name, callUs, returnUs);
  if (possible.length === 0) return undefined;
  const isDenied = outcome.kind === 'error' && outcome.error.includes(WRONG_PASSWORD);
  const isWrong = outcome.kind === 'ok' && possible.every(({password}) => password !== given);
  const additions = changes.filter(({method}) => method === ADD);
  const mayHaveNone = possibleIn(additions, name, callUs, returnUs).some(({forbidsPassword}) => forbidsPassword);
  // A user whose addition has no response yet may not exist.
  const isKnown = possible.some((change) => change.returnUs < callUs);
  const isRight = isDenied && isKnown && !mayHaveNone && possible.every(({password}) => password === given);
  if (!isWrong && !isRight) return undefined;
  return finding(isWrong ? 'wrong-password-accepted' : 'right-password-rejected', {user: name, atUs: returnUs});
}

interface Tokens {
  readonly changes: readonly Change[];
  readonly logins: readonly LoggedCall[];
  readonly timeline: AuthTimeline;
}

/** Linearizable operations only: a member that lags behind still has the token. */
function withOldToken(operation: Operation, {changes, logins, timeline}: Tokens): Finding | undefined {
  const {id, client, user, request, callUs, returnUs, outcome} = operation;
  if (user === undefined || returnUs === undefined || outcome.kind !== 'ok' || request.serializable === true) return;
  if (needsOf(request, () => []).length === 0) return;
  const own = logins.filter((login) => login.client === client && login.user === user && login.callUs < returnUs);
  const last = own.findLast((login) => login.outcome.kind === 'ok');
  if (last?.returnUs === undefined) return;
  const loginUs = last.returnUs;
  const end = changes.find((change) => change.user === user && change.callUs > loginUs && change.returnUs < callUs);
  const states = end === undefined ? [] : timeline.statesAt({callUs, returnUs, isLocal: false});
  if (states.length === 0 || states.some(({isEnabled}) => !isEnabled)) return;
  return finding('old-token-accepted', {asked: operation, user, atUs: returnUs, operations: [id]});
}
