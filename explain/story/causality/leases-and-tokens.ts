// explain/story/causality/leases-and-tokens.ts: what members decide by their own clocks and memory, without an entry: that a lease has expired, and whether a
// token is valid.
import {describeBytes} from '../../../base/byte-string.ts';
import {SECOND_US} from '../../../base/time-units.ts';
import {duration} from '../../../reports/format.ts';
import {strong, type Text} from '../../../reports/story/story.ts';
import type {Seen} from '../seen.ts';
import {DIRECT, ESSENTIAL, type Happening, happening, NEAR, need, Thing} from './happening.ts';
import type {Subject} from './subject.ts';

export function expiryHappenings({steps, record}: Seen): Happening[] {
  const hasRightClock = (member: string) =>
    !record.timeline.some((one) => one.kind === 'fault' && one.fault === 'clock' && one.members.includes(member));
  return steps.changes.all.flatMap((change) => {
    if (change.kind !== 'lease-expired') return [];
    const {atUs, member: lane, lease} = change;
    const log = record.leases?.findLast((one) => one.lease === lease && one.calledUs <= atUs);
    const renewal = log?.renewals.findLast(({returnUs, ttl}) => returnUs <= atUs && ttl > 0);
    // The member has started the TTL at this time or later.
    const sinceUs = renewal?.sentUs ?? log?.calledUs;
    const isEarly =
      hasRightClock(lane) && log !== undefined && sinceUs !== undefined && atUs - sinceUs < log.ttl * SECOND_US;
    const leaders = record.timeline
      .filter((one) => one.kind === 'role')
      .filter((one) => one.role === 'leader' && one.atUs <= atUs);
    const newest = leaders.toSorted((a, b) => a.term - b.term).at(-1)?.member ?? lane;
    const age =
      sinceUs === undefined
        ? ''
        : `${duration(atUs - sinceUs)} after its ${renewal === undefined ? 'grant was requested' : 'last renewal'}`;
    const text: Text = [
      `${lane}${newest === lane ? '' : `, which ${newest} has replaced as the leader,`} takes lease ${lease} for expired`,
      ...(isEarly ? [', ', strong(`only ${age}`)] : age === '' ? [] : [`, ${age}`]),
      ', and proposes to revoke it',
    ];
    const needs = [
      need(DIRECT, Thing.renewal(lease)),
      need(DIRECT, Thing.grant(lease)),
      need(NEAR, Thing.lease(lease)),
      need(newest === lane ? NEAR : DIRECT, 'new leader', {fromUs: log?.calledUs}),
    ];
    return [
      happening({
        atUs,
        lane,
        text,
        isBad: isEarly,
        touches: [Thing.expiry(lease), ...(isEarly ? ['early expiry' as const] : [])],
        needs,
        deed: {lease, rest: age === '' ? [] : [`. That is ${isEarly ? 'only ' : ''}${age}`]},
      }),
    ];
  });
}

/** Logins, and the checks of tokens. A check that succeeds is shown only if the finding says that it must not. */
export function tokenHappenings({steps, record, finding}: Seen, {users}: Subject): Happening[] {
  const logins = new Map<string, {readonly user: string; readonly atUs: number}>();
  const usedUs = new Map<string, number>();
  return steps.changes.all.flatMap((change) => {
    const {atUs, member: lane} = change;
    if (change.kind === 'token-issued') {
      const {token, user} = change;
      usedUs.set(`${lane} ${token}`, atUs);
      if (logins.has(token)) return [];
      logins.set(token, {user, atUs});
      return [
        happening({
          atUs,
          lane,
          text: [`user ${describeBytes(user)} logs in, and ${lane} issues a token`],
          touches: [Thing.login(token)],
        }),
      ];
    }
    if (change.kind !== 'token-checked') return [];
    const {token, isValid} = change;
    const touches: Thing[] = ['token check'];
    if (token === undefined) {
      const text = [`${lane} checks the permission of a request or stream that has no token`];
      return isValid
        ? []
        : [happening({atUs, lane, text, touches, needs: [need(ESSENTIAL, 'auth')], deed: {rest: []}})];
    }
    const login = logins.get(token);
    const lastUs = usedUs.get(`${lane} ${token}`);
    if (isValid) usedUs.set(`${lane} ${token}`, atUs);
    if (
      (isValid && finding.check !== 'login') ||
      (login !== undefined && users.length > 0 && !users.includes(login.user))
    )
      return [];
    const whose = login === undefined ? 'a token' : `the token of user ${describeBytes(login.user)}`;
    const {tokenTtlUs = Number.POSITIVE_INFINITY} = record;
    const isIdle = lastUs !== undefined && atUs - lastUs > tokenTtlUs;
    const unused =
      lastUs === undefined || atUs - lastUs < SECOND_US
        ? ''
        : `, which ${lane} has not seen for ${duration(atUs - lastUs)}`;
    const idle = isIdle ? `${unused}; tokens expire after ${duration(tokenTtlUs)}` : unused;
    const unknown = login !== undefined && lastUs === undefined ? `, whose login ${lane} has not applied` : '';
    // Simple tokens are in memory only, and end with a change of their user.
    const ends: Thing[] = [
      Thing.start(lane),
      Thing.receivedSnapshot(lane),
      'auth',
      ...(login === undefined ? [] : [Thing.user(login.user)]),
    ];
    const needs = [need(ESSENTIAL, Thing.login(token)), need(isIdle ? NEAR : ESSENTIAL, ends, {fromUs: login?.atUs})];
    return [
      happening({
        atUs,
        lane,
        text: [`${lane} ${isValid ? 'accepts' : 'rejects'} ${whose}${idle}${unknown}`],
        touches,
        needs,
        deed: isValid ? undefined : {rest: idle + unknown === '' ? [] : [`. It is ${whose}${idle}${unknown}`]},
      }),
    ];
  });
}
