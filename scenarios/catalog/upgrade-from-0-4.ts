// The upgrade from etcd 0.4 to 2.0, which converts the data: all members stop, and start again with the new binary.
// `etcdsim upgrade --from 0.4.9 --to 2.0.13` shows which keys this loses.

import * as fc from 'fast-check';
import {SECOND_US} from '../../base/time-units.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {isOf0} from '../../server-core/release/release.ts';
import type {LifeParts} from '../operations/draw-life.ts';
import {lifeArbitrary} from '../operations/draw-life.ts';
import {badPath, checkUpgradePath, rollingSteps} from '../operations/paths.ts';
import {scenario} from '../scenario.ts';

const PATHS = [
  ['0.4.9', '2.0.13'],
  ['0.4.9', '2.0.13', '2.1.3'],
];

/**
 * 2.0 does not convert a log with a quorum read. A snapshot leaves 200 entries in the log. While clients pause, there are two entries in a second.
 */
const WITHOUT_READS_US = 130 * SECOND_US;
const SNAPSHOT_COUNT = 20;

/** Clients pause, because no member answers in the meantime. */
const conversion = (members: readonly string[], release: string): Step[] => [
  {kind: 'traffic', flow: 'pause'},
  {kind: 'wait', us: WITHOUT_READS_US},
  ...members.map((member): Step => ({kind: 'stop', member})),
  ...members.map((member): Step => ({kind: 'replace-binary', member, release})),
  ...members.map((member): Step => ({kind: 'start', member})),
  {kind: 'wait-healthy'},
  {kind: 'traffic', flow: 'resume'},
];

const name = 'upgrade-from-0.4';

const parts: LifeParts = {
  scenario: name,
  paths: fc.constantFrom(...PATHS),
  checkPath: (scenario, path) => {
    checkUpgradePath(scenario, path, 'v2-and-v3');
    if (!isOf0(path[0] ?? '')) throw badPath(scenario, path, 'begin with 0.4.9, as in 0.4.9,2.0.13');
  },
  memberCounts: [3, 3, 5, 1],
  // Raft of 0.4 loses writes during some faults.
  isCalm: () => true,
  steps: ({path: [, first = '', ...others], rolling}) => [
    ...conversion(rolling.order, first),
    ...others.flatMap((release) => rollingSteps(release, rolling)),
  ],
};

export const upgradeFrom04 = scenario({
  name,
  summary:
    'all members of etcd 0.4 stop and start with 2.0, which converts their data; then come newer releases, one member after the other',
  promise: 'every member joins the others again, and writes and quorum reads are linearizable before and after',
  plansFor: (choice) =>
    lifeArbitrary(parts, choice).map(({cluster, ...plan}) => ({
      ...plan,
      cluster: {...cluster, snapshotCount: SNAPSHOT_COUNT},
    })),
});
