// server-core/server/start-flags.ts: the stages of --v2-deprecation, which decide whether a member starts with data of the v2 API.
import {switchesOf} from '../release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../release/ledger/membership.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {VERSION_CHANGES} from '../release/ledger/version.ts';

/** How far a member has gone in giving up the v2 store: --v2-deprecation. etcd: V2DeprecationEnum. */
export type V2Stage = 'not-yet' | 'write-only' | 'write-only-skip-check' | 'write-only-drop-data' | 'gone';

export interface V2Stages {
  /** The stages that the flag takes; none before 3.5. */
  readonly known: readonly V2Stage[];
  readonly default: V2Stage;
  /** The stages that have an effect. 3.6 continues with its default except for the one that skips the check; 3.7 always does. */
  readonly honoured: readonly V2Stage[];
}

export function v2StagesOf(release: string): V2Stages {
  const {hasDowngrades: is35, exitsAtV2Keys} = switchesOf(VERSION_CHANGES, release);
  const {dropsV2Store} = switchesOf(MEMBERSHIP_CHANGES, release);
  const skips: V2Stage[] = switchesOf(START_CHANGES, release).skipsV2Check ? ['write-only-skip-check'] : [];
  const early: V2Stage[] = exitsAtV2Keys ? [] : ['not-yet'];
  const known: V2Stage[] = is35 ? [...early, 'write-only', ...skips, 'write-only-drop-data', 'gone'] : [];
  return Object.freeze({
    known,
    default: exitsAtV2Keys ? 'write-only' : 'not-yet',
    honoured: dropsV2Store ? [] : exitsAtV2Keys ? skips : known,
  });
}
