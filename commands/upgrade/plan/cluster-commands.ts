// commands/upgrade/plan/cluster-commands.ts: the commands for the steps that talk to the cluster.
import {unreachable} from '../../../base/assert.ts';
import {byHand} from '../../../deployment/plan/lines.ts';
import type {ClusterStep} from '../../../deployment/steps/steps.ts';
import {isSince, minorOf, versionOf} from '../../../server-core/release/release.ts';
import type {Item} from './numbered.ts';

export const ALL_HEALTHY = "within 'all members to be healthy' on_each healthy";

/** `needsUrls`: during a move, a list can lack client URLs that only a later restart brings back (#19557). */
export const listCheck = (needsUrls: boolean): string =>
  `within 'the lists of members' on_each lists_members${needsUrls ? ' ://' : ''}`;

/** First, so that a member with the wrong binary is named at once. */
export const releaseCheck = (release: string, prefix = ''): string =>
  `within 'the member to answer' ${prefix}runs_release ${versionOf(release)}`;

/** The same after a restart in the member's turn. */
export const restartCheck = (release: string): string =>
  `within 'the member to answer' came_back_with ${versionOf(release)}`;

/** HashKV exists from 3.3 on. */
export const comparison = (release: string): string[] => [
  "within 'all members to answer' others_serve",
  `within 'a comparison of the members' ${isSince(release, '3.3.0') ? 'have_same_data' : 'common_revision'}`,
];

export function clusterCommands(step: ClusterStep): Item[] {
  switch (step.kind) {
    case 'check-endpoints':
      return [ALL_HEALTHY, 'on_url "$all" etcdctl endpoint status -w table', 'name_leader'];
    case 'check-alarms':
      return ['has_no_alarm'];
    case 'disarm-alarms':
      return ["within 'the alarms to end' etcdctl alarm disarm"];
    case 'check-members':
      return [listCheck(true)];
    case 'check-cluster-version':
      return [{leaves: ['has_cluster_version', minorOf(step.version)]}];
    case 'downgrade':
      // The job of an earlier downgrade ends some seconds after its last member.
      return [`within 'the downgrade' downgrade ${step.action} ${step.target}`];
    case 'check-storage-version':
      // A member that is replaced earlier does not start.
      return [
        `within 'the storage version' on_each has_storage_version ${step.target}`,
        {leaves: ['is_downgrading', step.target]},
      ];
    case 'wait':
      return [`sleep ${step.seconds}`];
    case 'write':
      return [`write_keys ${step.key} ${step.count}`];
    case 'delete':
      return [`within 'the deletion' etcdctl del ${step.key}`];
    case 'delete-v2-keys':
      return [
        'save_v2_keys',
        byHand('copy the keys of v2-keys.json that you need to the v3 API: the next step deletes all of them'),
        'delete_v2_keys',
      ];
    default:
      return unreachable(step);
  }
}
