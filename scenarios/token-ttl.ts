// scenarios/token-ttl.ts: how long the members of a plan keep a token that is not used.
import {SECOND_US} from '../base/time-units.ts';
import {hasUsers} from '../cluster/traffic/users.ts';
import {switchesOf} from '../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../server-core/release/ledger/tokens.ts';
import {qualifyFlags} from '../server-core/server/qualify-flags.ts';
import type {Plan} from './plan-schema.ts';
import {releasesOf} from './plan-schema.ts';

/** etcd: simpleTokenTTLDefault. */
const DEFAULT_S = 300;

/** In microseconds. Undefined: the plan has no users, or not all members have simple tokens that end after the same time. */
export function tokenTtlOf({cluster, steps, traffic}: Pick<Plan, 'cluster' | 'steps' | 'traffic'>): number | undefined {
  if (!hasUsers(traffic)) return undefined;
  const ttls = releasesOf({cluster, steps}).map((release) => {
    const outcome = qualifyFlags(release, cluster.flags);
    if (outcome.kind !== 'ok' || !switchesOf(TOKEN_CHANGES, release).endsTokens) return undefined;
    const {authToken = 'simple', authTokenTtl = DEFAULT_S} = outcome.settings;
    return authToken === 'simple' ? (authTokenTtl || DEFAULT_S) * SECOND_US : undefined;
  });
  return ttls.every((ttl) => ttl === ttls[0]) ? ttls[0] : undefined;
}
