// An upgrade that is rolled back half-way: as long as one old member is left, the binaries can be replaced by older
// ones, and the cluster version has not changed. Then the upgrade is finished, and the older binary rejects the files
// of the newer one (etcd-io/etcd#6457, #9306).

import type {Step} from '../../cluster/setup/steps/steps.ts';
import {TWO_RELEASES} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkOneHop, hopOf, rollingSteps, swapSteps} from '../operations/paths.ts';
import {refusalOfNewerFiles, survivesOlder} from '../operations/ways-back.ts';

/** A kill could lose the last batch, and with it the data that the older binary rejects. */
const tooLateSteps = (older: string, newer: string, member: string): Step[] => [
  {kind: 'stop', member},
  {kind: 'replace-binary', member, release: older},
  {kind: 'start', member, refused: refusalOfNewerFiles(older)},
  {kind: 'replace-binary', member, release: newer},
  {kind: 'start', member},
  {kind: 'wait-healthy'},
];

export const upgradeThenRollback = lifeScenario({
  name: 'upgrade-then-rollback',
  summary: 'all members but one are upgraded, rolled back to the old binary, and upgraded again',
  promise: 'rollback works until the last old member is replaced, and clients lose no data',
  paths: TWO_RELEASES,
  direction: 'up',
  checkPath: checkOneHop,
  memberCounts: [3, 3, 5],
  steps: ({path: [older = '', newer = ''], rolling}) => {
    const upgraded = rolling.order.slice(0, -1);
    return [
      ...upgraded.flatMap((member) => swapSteps(member, newer, rolling)),
      ...upgraded.flatMap((member) => swapSteps(member, older, rolling)),
      ...rollingSteps(newer, rolling),
      ...(hopOf(older, newer) === 'up' && survivesOlder(older, newer)
        ? tooLateSteps(older, newer, rolling.order[0] ?? '')
        : []),
    ];
  },
});
