// The cluster is lost and restored from a snapshot on new machines, or one member continues with --force-new-cluster
// and the cluster grows again. In some runs more writes follow after the snapshot, and the restored cluster starts
// above their revisions (--bump-revision), so that no revision is used twice.

import * as fc from 'fast-check';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {RESTORE_CHANGES} from '../../server-core/release/ledger/restore.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {SINGLE_RELEASES} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {forcedSteps, restoreSteps, saveSteps} from '../operations/histories.ts';
import {checkRecoveryPath, restoreUnder} from '../operations/ways-back.ts';

const SPENT_COUNT = 20;
/** Leases that expire while no client writes use revisions, too. */
const MARGIN = 200;

/**
 * As restoreSteps, with writes after the snapshot whose revisions the new cluster does not reuse. The tool of some
 * releases cannot do this.
 */
function raisedSteps(release: string, from: readonly string[], into: readonly string[]): Step[] {
  const members = [...into];
  const raised = {
    kind: 'snapshot-restore',
    members,
    release,
    bumpRevision: SPENT_COUNT + MARGIN,
    markCompacted: true,
  } as const;
  const restoring: Step[] = switchesOf(RESTORE_CHANGES, release).restoreRaisesRevision
    ? [{kind: 'spend-revisions', count: SPENT_COUNT}, raised]
    : [
        {...raised, refused: 'unknown flag: --bump-revision'},
        {kind: 'snapshot-restore', members, release},
      ];
  return [...saveSteps(from), ...restoring, {kind: 'wait-healthy'}, {kind: 'traffic', flow: 'resume'}];
}

export const disasterRecovery = lifeScenario({
  name: 'disaster-recovery',
  summary:
    'a new cluster starts from a snapshot; then all members but one are lost and it continues with --force-new-cluster',
  promise: 'without writes in between, all acknowledged writes survive',
  paths: fc.oneof(
    {weight: 12, arbitrary: SINGLE_RELEASES.map((release) => [release])},
    {
      weight: 1,
      arbitrary: fc.constantFrom(
        [newestOf('3.7'), newestOf('3.6')],
        [newestOf('3.6'), newestOf('3.4')],
        [newestOf('3.5'), newestOf('3.4')],
      ),
    },
  ),
  takesOneRelease: true,
  checkPath: checkRecoveryPath,
  memberCounts: [3, 3, 5],
  steps: ({path, rolling: {order}, newName, isQuiet, lot}) => {
    const [from = '', release = from] = path;
    const count = order.length;
    const restored = order.map((_, index) => newName(index));
    const joining = restored.slice(1).map((_, index) => newName(count + index));
    const under = restoreUnder(from, release);
    if (under.kind === 'ends') {
      const second = order.map((_, index) => newName(2 * count + index));
      const ends = restored.map((member) => ({member, text: under.text}));
      return [
        ...saveSteps(order),
        {kind: 'snapshot-restore', members: restored, release, ends},
        {kind: 'snapshot-restore', members: second, release: from},
        {kind: 'wait-healthy'},
        {kind: 'traffic', flow: 'resume'},
        ...forcedSteps(from, second[0] ?? '', joining),
      ];
    }
    // A write whose answer is lost leaves open how many revisions were spent: only where nothing disturbs.
    const restoring = isQuiet && lot < 50 ? raisedSteps : restoreSteps;
    return [...restoring(release, order, restored), ...forcedSteps(release, restored[0] ?? '', joining)];
  },
});
