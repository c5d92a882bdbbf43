// checkers/auth/check-rejected-tokens.ts: "invalid auth token" needs a reason. A login needs no token, no request does while authentication
// is disabled, and each member that has applied a login knows its simple token. etcd documentation: "etcd v3 authentication design";
// etcd: authStore.AuthInfoFromCtx, processInternalRaftRequestOnce.
import {SECOND_US} from '../../base/time-units.ts';
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {isNoteAbout} from '../../history/notes.ts';
import type {Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {RunEvidence} from '../run-evidence.ts';
import type {AuthTimeline} from './auth-timeline.ts';

/** How etcd's error ends. */
const INVALID = 'auth token';
const LOGIN = 'Auth/Authenticate';
const END_TOKENS_OF_USER = ['Auth/UserChangePassword', 'Auth/UserDelete'];
/** Clocks of members may be 10 % fast. */
const TTL_SHARE_MIN = 0.85;
/** A member can serve the data of a snapshot before it reports the snapshot. */
const REPORT_US = SECOND_US;

type Asked = Operation | LoggedCall;

/** At most one finding for each rule. */
export function checkRejectedTokens(evidence: RunEvidence, timeline: AuthTimeline): Finding[] {
  const found = new Map<string, Finding>();
  for (const asked of [...evidence.operations, ...(evidence.calls ?? [])]) {
    const {outcome, returnUs, user} = asked;
    if (outcome.kind !== 'error' || returnUs === undefined || !outcome.error.endsWith(INVALID)) continue;
    const rule = brokenRule(asked, returnUs, evidence, timeline);
    if (rule === undefined || found.has(rule)) continue;
    const subject = 'id' in asked ? {user, operations: [asked.id]} : {user: nameInLogin(asked) ?? user};
    const error = outcome.error.replace(/^.*: /, '');
    found.set(rule, finding(rule, {asked, error, atUs: returnUs, ...subject}));
  }
  return [...found.values()];
}

const nameInLogin = (asked: Asked): string | undefined =>
  'method' in asked && asked.method === LOGIN ? String(asked.request['name']) : undefined;

function brokenRule(
  asked: Asked,
  returnUs: number,
  evidence: RunEvidence,
  timeline: AuthTimeline,
): 'login-rejected-for-token' | 'token-rejected-without-auth' | 'valid-token-rejected' | undefined {
  if (nameInLogin(asked) !== undefined) return 'login-rejected-for-token';
  // Only for a linearizable read does a member catch up before it looks at the token. etcd: EtcdServer.Range.
  const isLocal = !('id' in asked) || asked.request.kind !== 'range' || asked.request.serializable === true;
  const states = timeline.statesAt({callUs: asked.callUs, returnUs, isLocal});
  if (states.length > 0 && states.every(({isEnabled}) => !isEnabled)) return 'token-rejected-without-auth';
  return !isLocal && hasValidToken(asked, returnUs, evidence) ? 'valid-token-rejected' : undefined;
}

/** A client can have any token that it has ever got, so its first login counts. */
function hasValidToken({client, user, callUs}: Asked, returnUs: number, evidence: RunEvidence): boolean {
  const {tokenTtlUs, calls = [], timeline = []} = evidence;
  if (tokenTtlUs === undefined || user === undefined || !showsEndsOfTokens(evidence)) return false;
  const login = calls.find(
    (call) => call.client === client && call.user === user && call.method === LOGIN && call.outcome.kind === 'ok',
  );
  if (login?.returnUs === undefined || login.returnUs > callUs) return false;
  if (returnUs - login.callUs >= tokenTtlUs * TTL_SHARE_MIN) return false;
  const isLost = timeline.some((event) => event.atUs >= login.callUs && losesTokens(event, returnUs));
  return !isLost && !mayEndTokens(evidence, user, login.callUs, returnUs);
}

/** A binary reports its snapshots only at some levels of its log, and the requests of a fault are not among the calls. */
function showsEndsOfTokens({authEntries, timeline = []}: RunEvidence): boolean {
  if (authEntries !== undefined) return true;
  const hasFault = timeline.some((event) => event.kind === 'fault' && event.fault === 'expire-tokens');
  const members = new Set(timeline.flatMap((event) => (event.kind === 'start' ? [event.member] : [])));
  // Nobody can send a snapshot to the only member.
  return !hasFault && (members.size === 1 || timeline.some((event) => isNoteAbout(event, 'snapshot-installed')));
}

/** Can a change that ends the tokens of this user have taken effect in this time? */
function mayEndTokens({authEntries, calls = []}: RunEvidence, user: string, fromUs: number, untilUs: number): boolean {
  const ends = ({method, request}: Pick<LoggedCall, 'method' | 'request'>): boolean =>
    method === 'Auth/AuthDisable' || (END_TOKENS_OF_USER.includes(method) && request['name'] === user);
  if (authEntries !== undefined) return authEntries.filter(ends).some(({atUs}) => atUs >= fromUs && atUs <= untilUs);
  return calls.filter(ends).some(({callUs, returnUs = untilUs, outcome}) => {
    if (callUs > untilUs) return false;
    return outcome.kind === 'error' ? outcome.effect === 'unknown' : returnUs >= fromUs;
  });
}

/** Simple tokens are only in memory, and no snapshot has them. */
function losesTokens(event: TimelineEvent, untilUs: number): boolean {
  if (isNoteAbout(event, 'snapshot-installed')) return event.atUs <= untilUs + REPORT_US;
  return event.kind === 'start' && event.atUs <= untilUs;
}
