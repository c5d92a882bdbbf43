// explain/story/causality/permissions.ts: who sent a request, and what that user may do.
import {describeBytes} from '../../../base/byte-string.ts';
import type {LoggedCall} from '../../../history/call-log.ts';
import {listed} from '../../../reports/format.ts';
import type {Seen} from '../seen.ts';
import {isInRange, type KeyRange, keysText} from './phrases.ts';

const PERMISSIONS_MAX = 3;

/** The owner of the last token that a member checked in this period. The record of a request that was given a token has no user. */
export function tokenOwner({steps: {changes}}: Seen, fromUs: number, untilUs: number): string | undefined {
  const checked = changes.all.findLast(
    (one) => one.kind === 'token-checked' && one.atUs >= fromUs && one.atUs <= untilUs,
  );
  if (checked?.kind !== 'token-checked') return undefined;
  return changes.all.filter((one) => one.kind === 'token-issued').find(({token}) => token === checked.token)?.user;
}

/** 'On m1, user ann has READ on a (role red)': first what concerns these keys. Empty: not known. */
export function permissionsText(
  {steps}: Seen,
  name: string,
  {
    member,
    atUs,
    ranges,
  }: {readonly member: string | undefined; readonly atUs: number; readonly ranges: readonly KeyRange[]},
): string {
  const held = steps.parts.findLast((one) => one.atUs <= atUs && (member === undefined || one.member === member));
  if (held === undefined) return '';
  const where = `On ${held.member}, `;
  if (!held.isAuthEnabled) return `${where}authentication is disabled`;
  const user = held.users.find((one) => one.name === name);
  const who = `${where}user ${describeBytes(name)}`;
  if (user === undefined) return `${who} does not exist`;
  if (user.roles.includes('root')) return `${who} has the role root`;
  const all = held.roles
    .filter((role) => user.roles.includes(role.name))
    .flatMap((role) => role.permissions.map(({type, key, rangeEnd: end}) => ({role: role.name, type, key, end})));
  if (ranges.length === 0) return `${who} does not have the role root`;
  const own = all.filter((one) => ranges.some((range) => isInRange(range, one.key) || isInRange(one, range.key)));
  const texts = own
    .slice(0, PERMISSIONS_MAX)
    .map(({role, type, key, end}) => `${type.toUpperCase()} on ${keysText(key, end)} (role ${describeBytes(role)})`);
  const more = own.length > PERMISSIONS_MAX ? [`${own.length - PERMISSIONS_MAX} more`] : [];
  return own.length === 0
    ? `${who} has no permission for these keys`
    : `${who} has for these keys ${listed([...texts, ...more])}`;
}

/** Of a login: whether its password is the last one that was set. Passwords are recorded as numbers. */
export function passwordText({record}: Seen, {method, request, callUs}: LoggedCall): string {
  const set = record.calls?.findLast(
    (one) =>
      /^Auth\/User(Add|ChangePassword)$/.test(one.method) &&
      one.request['name'] === request['name'] &&
      one.outcome.kind === 'ok' &&
      one.callUs < callUs,
  );
  if (method !== 'Auth/Authenticate' || set?.request['passwordNumber'] === undefined) return '';
  return ` with ${set.request['passwordNumber'] === request['passwordNumber'] ? 'the current' : 'a wrong'} password`;
}
