// checkers/auth/check-idle-tokens.ts: a simple token ends when it was not used for its TTL, so its client has to log in again.
// etcd documentation: --auth-token-ttl; etcd: simple_token.go, simpleTokenTTLKeeper, which looks for such tokens every second.
import type {LoggedCall} from '../../history/call-log.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import {Leadership} from '../lease/leadership.ts';
import type {RunEvidence} from '../run-evidence.ts';
import type {AuthTimeline} from './auth-timeline.ts';
import {needsOf} from './needs.ts';

const LOGIN = 'Auth/Authenticate';
/** Clocks of members may be 10 % slow. */
const TTL_SHARE_MAX = 1.15;
const TICK_US = 1_000_000;

/** A time in which a client may have used its token, or got another one. */
interface Use {
  readonly callUs: number;
  readonly returnUs: number;
  readonly by: Operation | LoggedCall | undefined;
}

/** At most one finding. */
export function checkIdleTokens(evidence: RunEvidence, timeline: AuthTimeline): Finding[] {
  const {tokenTtlUs} = evidence;
  if (tokenTtlUs === undefined) return [];
  const idleUsMax = tokenTtlUs * TTL_SHARE_MAX + TICK_US;
  const leadership = new Leadership(evidence.timeline ?? []);
  for (const uses of usesByClient(evidence).values()) {
    // Logins of other clients are not recorded.
    if (!uses.some(({by}) => isLogin(by))) continue;
    // The client may have used its token in an earlier part of the history.
    let lastUs = evidence.earlierParts?.sinceUs ?? 0;
    for (const use of uses) {
      const {callUs, returnUs, by} = use;
      const fromUs = lastUs;
      lastUs = Math.max(lastUs, returnUs);
      if (fromUs === 0 || callUs - fromUs <= idleUsMax || by === undefined || !('id' in by)) continue;
      const hasNewToken = uses.some((other) => isLogin(other.by) && other.callUs >= callUs && other.callUs <= returnUs);
      if (hasNewToken || by.outcome.kind !== 'ok' || needsOf(by.request, () => []).length === 0) continue;
      // Each member has times of its own. After a fault, it may receive a call late, which its client has repeated elsewhere, or apply the login again.
      const isDisturbed = leadership.isDisturbed(by.outcome.response.member, fromUs, returnUs);
      if (isDisturbed && callUs - (leadership.disturbedUntil(fromUs, returnUs) ?? fromUs) <= idleUsMax) continue;
      const states = timeline.statesAt({callUs: fromUs, returnUs, isLocal: false});
      if (states.length === 0 || states.some(({isEnabled}) => !isEnabled)) continue;
      const times = {idleSeconds: Math.floor((callUs - fromUs) / TICK_US), ttlSeconds: tokenTtlUs / TICK_US};
      return [
        finding('idle-token-accepted', {asked: by, user: by.user, ...times, atUs: returnUs, operations: [by.id]}),
      ];
    }
  }
  return [];
}

const isLogin = (by: Use['by']): boolean => by !== undefined && 'method' in by && by.method === LOGIN;

/** By client and user, in order of `callUs`. */
function usesByClient({operations, calls = [], watches = []}: RunEvidence): Map<string, Use[]> {
  const byClient = new Map<string, Use[]>();
  const add = (client: number, user: string | undefined, use: Use) => {
    if (user === undefined) return;
    const name = `${client} ${user}`;
    const uses = byClient.get(name);
    if (uses === undefined) byClient.set(name, [use]);
    else uses.push(use);
  };
  for (const by of [...operations, ...calls]) {
    const {client, user, callUs, returnUs = Number.POSITIVE_INFINITY} = by;
    add(client, user, {callUs, returnUs, by});
  }
  for (const {client, user, openedUs, entries} of watches) {
    // A watch that was interrupted is requested again.
    add(client, user, {callUs: openedUs, returnUs: entries.at(-1)?.atUs ?? openedUs, by: undefined});
  }
  for (const uses of byClient.values()) uses.sort((a, b) => a.callUs - b.callUs);
  return byClient;
}
