// cluster/control/faults/situations.ts: what a fault met: the role of the member, what its store was doing, and which call was in progress. Campaigns count
// the combinations that they have reached.
import type {EtcdServer} from '../../../server-core/server/server.ts';
import type {ClusterPort} from '../../port.ts';
import type {CurrentStep} from '../../setup/steps/steps.ts';

/** `partition: leader, appending, put`; undefined for members that are seen only from outside. */
export function situationOf(port: ClusterPort, fault: string, member: string): string | undefined {
  if (port.inside === undefined) return undefined;
  const server = port.inside.server(member);
  const met = server === undefined ? `${port.stateOf(member).kind}, no store` : `${roleOf(server)}, ${phaseOf(server)}`;
  return `${fault}: ${met}, ${port.recorder.newestOpenCall() ?? 'no call'}`;
}

/** `step promote: kill of the leader`: a fault that begins while the operator executes a step. */
export function interruptionOf(
  port: Pick<ClusterPort, 'leader'>,
  fault: string,
  member: string,
  step: CurrentStep,
): string {
  const isLeader = member === port.leader();
  const whom = isLeader ? 'the leader' : member === step.member ? 'its member' : 'another member';
  return `step ${step.kind}: ${fault} of ${whom}`;
}

const roleOf = ({isLearner, raft}: EtcdServer): string => (isLearner ? 'learner' : raft.node.role);

/** What the store does, the rarest first. */
function phaseOf({applier, appliedIndex, raft}: EtcdServer): string {
  const {node} = raft;
  if (applier.backend.isDefragmenting) return 'defragmenting';
  if (node.firstIndex > node.lastIndex && node.lastIndex > appliedIndex) return 'receiving a snapshot';
  if (applier.store.hasCompaction) return 'compacting';
  if (node.committed > appliedIndex) return 'applying';
  if (node.lastIndex > node.committed) return 'appending';
  return applier.backend.pendingCount > 0 ? 'uncommitted batch' : 'idle';
}
