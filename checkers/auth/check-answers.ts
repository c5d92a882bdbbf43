// checkers/auth/check-answers.ts: what the Auth service answers fits the users and roles at some moment of the call: lists and entries, and errors such as
// "user name not found". Written from etcd's documentation (Role-based access control, api_reference_v3) and its errors (api/v3rpc/rpctypes).
import {type LoggedCall, type LoggedFields, TOKEN_OWNER} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {beganWithData, type RunEvidence} from '../run-evidence.ts';
import {type AuthState, ROOT} from './auth-state.ts';
import {AuthTimeline, revisionOf} from './auth-timeline.ts';
import {isEmptyRange, isSameRange} from './permissions.ts';

const NO_USER = 'user name not found';
const NO_ROLE = 'role name not found';
const IS_ROOT = 'invalid auth management';

/** What the call may get in a state: an error that must come, or a response; undefined: any response; 'any': also an error. */
type Answer =
  | 'any'
  | {readonly error: string; readonly otherError?: string}
  | {readonly fits: (response: LoggedFields) => boolean}
  | undefined;

type Asked = Pick<LoggedCall, 'method' | 'request'>;

const failed = (error: string): Answer => ({error});
const text = ({request}: Asked, field: string): string => String(request[field] ?? '');

/** `names` without order. Up to 3.5, some releases list no names from \xff on; no client uses such names. */
const lists = (field: string, names: Iterable<string>): Answer => {
  const expected = [...names].sort().join('\n');
  return {
    fits: (response) => [...((response[field] as readonly string[] | undefined) ?? [])].sort().join('\n') === expected,
  };
};

/** A role's permissions: for each range the last one that was granted. */
function listsGrants({roles}: AuthState, role: string): Answer {
  // Since 3.5, the role root shows a permission for all keys, which it need not have.
  if (role === ROOT) return undefined;
  const grants = (roles.get(role) ?? []).filter(({isReplaced}) => isReplaced !== true);
  return {
    fits: ({perm = []}) => {
      const listed = perm as readonly {readonly key: string; readonly rangeEnd: string}[];
      return (
        listed.every(({key, rangeEnd: end}) => grants.some((grant) => isSameRange(grant, {key, end}))) &&
        grants.every((grant) => listed.some(({key, rangeEnd: end}) => isSameRange(grant, {key, end})))
      );
    },
  };
}

const RULES: Readonly<Record<string, (state: AuthState, call: Asked) => Answer>> = {
  'Auth/UserAdd': ({users}, call) => (users.has(text(call, 'name')) ? failed('user name already exists') : undefined),
  'Auth/UserDelete': ({users, isEnabled}, call) => {
    const name = text(call, 'name');
    if (isEnabled && name === ROOT) return failed(IS_ROOT);
    return users.has(name) ? undefined : failed(NO_USER);
  },
  'Auth/UserChangePassword': ({users}, call) => (users.has(text(call, 'name')) ? undefined : failed(NO_USER)),
  'Auth/UserGrantRole': ({users, roles}, call) => {
    const role = text(call, 'role');
    if (!users.has(text(call, 'user'))) return failed(NO_USER);
    return role === ROOT || roles.has(role) ? undefined : failed(NO_ROLE);
  },
  'Auth/UserRevokeRole': ({users, isEnabled}, call) => {
    const [name, role] = [text(call, 'name'), text(call, 'role')];
    if (isEnabled && name === ROOT && role === ROOT) return failed(IS_ROOT);
    const own = users.get(name);
    if (own === undefined) return failed(NO_USER);
    return own.includes(role) ? undefined : failed('role is not granted to the user');
  },
  'Auth/RoleAdd': ({roles}, call) => (roles.has(text(call, 'name')) ? failed('role name already exists') : undefined),
  'Auth/RoleDelete': ({roles, isEnabled}, call) => {
    const role = text(call, 'role');
    if (isEnabled && role === ROOT) return failed(IS_ROOT);
    return roles.has(role) ? undefined : failed(NO_ROLE);
  },
  'Auth/RoleGrantPermission': ({roles}, call) => {
    const {key = '', rangeEnd: end = ''} = (call.request.perm ?? {}) as {
      readonly key?: string;
      readonly rangeEnd?: string;
    };
    // Newer releases reject an empty range before they look for the role (#15294).
    const isEmpty = isEmptyRange({key, end});
    if (roles.has(text(call, 'name'))) return isEmpty ? 'any' : undefined;
    return isEmpty ? {error: NO_ROLE, otherError: IS_ROOT} : failed(NO_ROLE);
  },
  'Auth/RoleRevokePermission': ({roles}, call) => {
    const own = roles.get(text(call, 'role'));
    if (own === undefined) return failed(NO_ROLE);
    const range = {key: text(call, 'key'), end: text(call, 'rangeEnd')};
    return own.some((grant) => isSameRange(grant, range)) ? undefined : failed('permission is not granted to the role');
  },
  'Auth/UserGet': ({users}, call) => {
    const roles = users.get(text(call, 'name'));
    return roles === undefined ? failed(NO_USER) : lists('roles', roles);
  },
  'Auth/RoleGet': (state, call) =>
    state.roles.has(text(call, 'role')) ? listsGrants(state, text(call, 'role')) : failed(NO_ROLE),
  'Auth/UserList': ({users}) => lists('users', users.keys()),
  'Auth/RoleList': ({roles}) => lists('roles', roles.keys()),
};

/** The error that a permitted call gets because of the users and roles that exist; undefined: none. */
export function authErrorOf(state: AuthState, call: Asked): string | undefined {
  const answer = RULES[call.method]?.(state, call);
  return typeof answer === 'object' && 'error' in answer ? answer.error : undefined;
}

/** Errors that say something about users and roles. Others, such as a lost connection, are possible at any time. */
const ERRORS: readonly string[] = [
  NO_USER,
  NO_ROLE,
  IS_ROOT,
  'user name already exists',
  'role is not granted to the user',
  'role name already exists',
  'permission is not granted to the role',
];

/** At most one finding: the first answer that fits no state of users and roles during the call. */
export function checkAuthAnswers(evidence: RunEvidence): Finding[] {
  const {authEntries, calls = []} = evidence;
  // The first data may contain users as well.
  if (beganWithData(evidence)) return [];
  const timeline = AuthTimeline.of({authEntries, calls});
  for (const call of calls) {
    const rule = RULES[call.method];
    const {outcome, callUs, returnUs, method} = call;
    if (rule === undefined || returnUs === undefined || outcome.kind === 'open') continue;
    const error = outcome.kind === 'error' ? ERRORS.find((one) => outcome.error.endsWith(`: ${one}`)) : undefined;
    // Up to 3.3, members that have restarted also say "user name not found" about callers that exist.
    if (outcome.kind === 'error' && (error === undefined || (error === NO_USER && !method.startsWith('Auth/User'))))
      continue;
    // The caller may have been deleted, and its token is still valid. Up to 3.4.9, a call without a token gets this error, too.
    const isOfCaller = (state: AuthState) =>
      error === NO_USER && state.isEnabled && (!state.users.has(call.user ?? '') || mayLackToken(call, calls));
    const revision = outcome.kind === 'ok' ? revisionOf(outcome.response) : undefined;
    const states = timeline.statesAt({callUs, returnUs, revision, isLocal: false});
    const fits = (state: AuthState): boolean => {
      if (isOfCaller(state)) return true;
      const answer = rule(state, call);
      if (answer === 'any') return true;
      if (outcome.kind === 'error')
        return answer !== undefined && 'error' in answer && [answer.error, answer.otherError].includes(error);
      return answer === undefined || ('fits' in answer && answer.fits(outcome.response));
    };
    if (states.length === 0 || states.some(fits)) continue;
    return [finding('wrong-auth-answer', {call, error, atUs: returnUs})];
  }
  return [];
}

/** The client has not logged in as this user, or the last login has failed. Old clients log in only when they connect. */
function mayLackToken({client, user, callUs}: LoggedCall, calls: readonly LoggedCall[]): boolean {
  const logins = calls.filter((one) => one.method === 'Auth/Authenticate' && one.callUs <= callUs);
  // A history without logins says nothing about tokens.
  if (logins.length === 0 || user === TOKEN_OWNER) return false;
  return logins.findLast((one) => one.client === client && one.request.name === user)?.outcome.kind !== 'ok';
}
