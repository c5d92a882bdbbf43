// A cluster that stays in the middle of an upgrade: members of two releases run together, with all other operations.

import type {Step} from '../../cluster/setup/steps/steps.ts';
import {isSince, minorOf} from '../../server-core/release/release.ts';
import {TWO_RELEASES} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkOneHop, swapSteps} from '../operations/paths.ts';

interface LearnerTooEarly {
  readonly newer: string;
  readonly learner: string;
  readonly through: string;
  readonly others: readonly string[];
}

/**
 * 3.3 does not support the change that adds a learner, and exits on it at every start (etcd 3.3: applyConfChange): only the newer
 * binary reads its log.
 */
const learnerSteps = ({newer, learner, through, others}: LearnerTooEarly): Step[] => [
  {
    kind: 'add',
    member: learner,
    release: newer,
    learner: true,
    through,
    ends: others.map((member) => ({member, text: 'ConfChange type should be'})),
  },
  ...others.flatMap((member): Step[] => [
    {kind: 'replace-binary', member, release: newer},
    {kind: 'start', member},
  ]),
  {kind: 'start', member: learner},
  {kind: 'wait-healthy'},
];

export const mixedForever = lifeScenario({
  name: 'mixed-forever',
  summary: 'members of two releases run together; each becomes leader, is compacted, defragmented and restarted',
  promise: 'the cluster version stays at the older release, and clients lose no data',
  paths: TWO_RELEASES,
  direction: 'up',
  checkPath: checkOneHop,
  memberCounts: [3, 3, 5],
  steps: ({path: [older = '', newer = ''], rolling, newName, lot}) => {
    const {order} = rolling;
    const upgraded = order.slice(0, Math.ceil(order.length / 2));
    const others = order.slice(upgraded.length);
    const endsByLearner = lot < 50 && !isSince(older, '3.4.0') && minorOf(newer) === '3.4';
    return [
      ...upgraded.flatMap((member) => swapSteps(member, newer, rolling)),
      // Each member becomes leader once, is compacted and defragmented, and restarts next to members of the other
      // release.
      ...order.flatMap((member): Step[] => [
        {kind: 'move-leader', to: member},
        {kind: 'compact', physical: false},
        {kind: 'defragment', member},
        {kind: 'restart', member},
        {kind: 'wait-healthy'},
      ]),
      ...(endsByLearner ? learnerSteps({newer, learner: newName(0), through: upgraded[0] ?? '', others}) : []),
    ];
  },
});
