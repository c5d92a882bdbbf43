// Downgrades with a downgrade job, from 3.6 on: enabled, awaited, and then executed member by member. The job ends on
// its own after the last one.
import {DOWNGRADE_PATHS} from '../operations/default-paths.ts';
import {lifeScenario} from '../operations/draw-life.ts';
import {checkDowngradePath, downgradeSteps} from '../operations/paths.ts';

/** The leader looks every five seconds whether the job is done (--downgrade-check-time); twice that is given. */
const JOB_ENDS_US = 12_000_000;

export const rollingDowngrade = lifeScenario({
  name: 'rolling-downgrade',
  summary: 'a downgrade job is enabled and members get older binaries, one after the other, during traffic',
  promise:
    'cluster and storage versions are lowered before the first member is replaced, the job ends on its own, and clients lose no data',
  paths: DOWNGRADE_PATHS,
  direction: 'down',
  checkPath: checkDowngradePath,
  memberCounts: [3, 3, 3, 5, 1],
  steps: ({path, rolling}) => [
    ...path.slice(1).flatMap((release) => downgradeSteps(release, rolling)),
    {kind: 'wait', us: JOB_ENDS_US},
  ],
});
