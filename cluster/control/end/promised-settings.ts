// cluster/control/end/promised-settings.ts: what the flags of all members promise about leases and tokens, for the checks of a run.
import {SECOND_US} from '../../../base/time-units.ts';
import {featureGatesOf} from '../../../server-core/release/feature-gates.ts';
import {hasFlagNamed} from '../../../server-core/release/flags.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {TOKEN_CHANGES} from '../../../server-core/release/ledger/tokens.ts';
import {type Flags, qualifyFlags} from '../../../server-core/server/qualify-flags.ts';

export const CHECKPOINT_PERSIST_FLAG = 'experimental-enable-lease-checkpoint-persist';
/** etcd: simpleTokenTTLDefault. */
const TOKEN_TTL_DEFAULT_S = 300;

/** A binary and the flags that its server reads. */
export interface CommandLine {
  readonly release: string;
  readonly flags: Flags;
}

/** Do all of them store the remaining time of leases? Releases without the second flag promise it for the first one alone. */
export function storeCheckpoints(lines: readonly CommandLine[]): boolean {
  return lines.every(({release, flags}) => {
    const outcome = qualifyFlags(release, flags);
    if (outcome.kind !== 'ok' || outcome.settings.leaseCheckpoint !== true) return false;
    const isChosen = featureGatesOf(release).length === 0 && hasFlagNamed(release, CHECKPOINT_PERSIST_FLAG);
    return !isChosen || outcome.settings.leaseCheckpointPersist === true;
  });
}

/** How long they keep a token that is not used. Undefined: not all have simple tokens that end after the same time. */
export function commonTokenTtlUs(lines: readonly CommandLine[]): number | undefined {
  const ttls = lines.map(({release, flags}) => {
    const outcome = qualifyFlags(release, flags);
    if (outcome.kind !== 'ok' || !switchesOf(TOKEN_CHANGES, release).endsTokens) return undefined;
    const {authToken = 'simple', authTokenTtl = TOKEN_TTL_DEFAULT_S} = outcome.settings;
    return authToken === 'simple' ? (authTokenTtl || TOKEN_TTL_DEFAULT_S) * SECOND_US : undefined;
  });
  return ttls.every((ttl) => ttl === ttls[0]) ? ttls[0] : undefined;
}
