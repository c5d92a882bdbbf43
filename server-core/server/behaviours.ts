// server-core/server/behaviours.ts: what the server's own loops and calls do differently from release to release.
import {remembered} from '../../base/remembered.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {CORRUPTION_CHANGES} from '../release/ledger/corruption.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import {MAINTENANCE_CHANGES} from '../release/ledger/maintenance.ts';
import {MEMBERSHIP_CHANGES} from '../release/ledger/membership.ts';
import {RAFT_CHANGES} from '../release/ledger/raft.ts';

export interface ServerBehaviours
  extends Switches<typeof RAFT_CHANGES>,
    Switches<typeof MAINTENANCE_CHANGES>,
    Switches<typeof ERA_CHANGES> {
  /** Learners exist. */
  readonly hasLearners: boolean;
  /** The alarm CORRUPT exists, and the checks that raise it. */
  readonly knowsCorruption: boolean;
}

/** The behaviours of a release. */
export const serverBehaviours = remembered((release): ServerBehaviours => {
  return Object.freeze({
    ...switchesOf(ERA_CHANGES, release),
    ...switchesOf(RAFT_CHANGES, release),
    ...switchesOf(MAINTENANCE_CHANGES, release),
    hasLearners: switchesOf(MEMBERSHIP_CHANGES, release).knowsLearners,
    knowsCorruption: switchesOf(CORRUPTION_CHANGES, release).checksCorruption,
  });
});
