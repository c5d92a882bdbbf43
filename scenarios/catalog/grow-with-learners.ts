// From one member to three or five and back to one; every new member joins as a learner.
import * as fc from 'fast-check';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {LEARNER_RELEASES} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkLearnerRelease} from '../operations/paths.ts';

const JOINING_COUNT = 4;

export const growWithLearners = lifeScenario({
  name: 'grow-with-learners',
  summary: 'members join as learners and are promoted, then all but the last are removed',
  promise: 'all members have the same member list at every size, and clients lose no data',
  paths: fc.constantFrom(...LEARNER_RELEASES.map((release) => [release])),
  takesOneRelease: true,
  checkPath: checkLearnerRelease,
  memberCounts: [1, 1, 3],
  steps: ({path, rolling, newName}) => {
    const release = path.at(-1) ?? '';
    const joining = Array.from({length: JOINING_COUNT}, (_, index) => newName(index));
    const grow = joining.flatMap((member): Step[] => [
      {kind: 'add', member, release, learner: true},
      {kind: 'start', member},
      {kind: 'wait-healthy'},
      {kind: 'promote', member},
      {kind: 'wait-healthy'},
    ]);
    const leaving = [...rolling.order, ...joining].slice(0, -1);
    // Only followers are removed. The last member gets the leadership before each removal, because
    // faults and clients move the leadership, too.
    const staying: Step = {kind: 'move-leader', to: joining.at(-1) ?? ''};
    const shrink = leaving.flatMap((member): Step[] => [staying, {kind: 'remove', member}, {kind: 'wait-healthy'}]);
    return [...grow, ...shrink];
  },
});
