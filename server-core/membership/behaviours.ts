// server-core/membership/behaviours.ts: the switches of the member list and of the cluster version, and what follows from them.
import {remembered} from '../../base/remembered.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import {MEMBERSHIP_CHANGES} from '../release/ledger/membership.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {VERSION_CHANGES} from '../release/ledger/version.ts';

type AllSwitches = Switches<typeof MEMBERSHIP_CHANGES> & Switches<typeof VERSION_CHANGES>;

export interface MembershipBehaviours extends AllSwitches {
  /**
   * The copy of the member list that a member reads at a start and after a received snapshot: `RaftCluster.Recover`. The other copy is
   * written, but read only for repairs.
   */
  readonly recoversFrom: 'v2store' | 'backend';
  /**
   * What a conf change is checked against: `ValidateConfigurationChange`. Up to 3.5 the v2 store; 3.6 the backend for a
   * new entry, the v2 store in replay; 3.7 the backend for a new entry, and replayed ones are not checked.
   */
  readonly validatesAgainst: 'v2store' | 'backend-when-new' | 'backend-only';
  /** Releases that store the index with each commit do not apply replayed entries to the backend again: ShouldApplyV3 (#13048). */
  readonly replayWritesBackend: boolean;
  /** Members that one of the two stores already has, or does not have, are skipped; other releases panic. */
  readonly toleratesOneStoreAhead: boolean;
  /** Members that only the backend has are removed after every conf change, own publish and snapshot. */
  readonly removesZombies: boolean;
  /** When a learner that the v2 store has as a voter is fixed in the backend. */
  readonly syncsPromotion: 'never' | 'after-snapshot' | 'at-start';
  /** A release below the cluster version exits. */
  readonly rejectsLowerRelease: boolean;
  /** --force-new-cluster lists a member of a backup with both of its peer ports. */
  readonly hasOldPorts: boolean;
  /** The default logger: capnslog up to 3.4, whose lines the upgrade guides show; zap from 3.5. */
  readonly logger: 'capnslog' | 'zap';
  /** A downgrade job can be stored and waives the check of 3.5; in 3.6 it is only logged. */
  readonly downgradeJob: 'unknown' | 'waives-check' | 'logged';
}

/** The behaviours of a release, frozen. */
export const membershipBehaviours = remembered((release): MembershipBehaviours => {
  const switches = {...switchesOf(MEMBERSHIP_CHANGES, release), ...switchesOf(VERSION_CHANGES, release)};
  const {recoversRemovedMembers, startsFromBackend, dropsV2Store, hasDowngrades} = switches;
  const comparesStores = hasDowngrades && !startsFromBackend;
  return Object.freeze({
    ...switches,
    rejectsLowerRelease: switchesOf(ERA_CHANGES, release).rejectsLowerRelease,
    hasOldPorts: switchesOf(ERA_CHANGES, release).hasOldPorts,
    recoversFrom: startsFromBackend || recoversRemovedMembers ? 'backend' : 'v2store',
    validatesAgainst: dropsV2Store ? 'backend-only' : startsFromBackend ? 'backend-when-new' : 'v2store',
    replayWritesBackend: !switches.storesIndexBeforeCommits,
    toleratesOneStoreAhead: comparesStores && !recoversRemovedMembers,
    removesZombies: comparesStores && !switches.keepsZombies,
    syncsPromotion: syncOf(switches),
    logger: switchesOf(START_CHANGES, release).logsWithZap ? 'zap' : 'capnslog',
    downgradeJob: switches.lowersVersionByJob ? 'logged' : hasDowngrades ? 'waives-check' : 'unknown',
  });
});

function syncOf({startsFromBackend, dropsV2Store, hasDowngrades, snapshotKeepsLearner}: AllSwitches) {
  if (startsFromBackend) return dropsV2Store ? 'never' : 'at-start';
  return hasDowngrades && !snapshotKeepsLearner ? 'after-snapshot' : 'never';
}
