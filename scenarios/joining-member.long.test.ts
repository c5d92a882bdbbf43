// A binary that joins a cluster can exit for a good reason.
import {test} from 'vitest';
import {findCurrentBinaries} from '../base/testing/outside.ts';
import {findBuilds} from '../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../history/engine.ts';
import {passUntil} from './testing/plans.ts';

const current = findCurrentBinaries().get('3.7.5');
const START = {kind: 'start', member: 'm2'};
const wait = (us) => ({kind: 'wait', us});

test.runIf(current).each([
  [
    'is removed before it is ready',
    [START, wait(9_000), {kind: 'remove', member: 'm2'}, wait(1_500_000)],
    'server is stopping',
  ],
  [
    'finds no peer, and verifies a WAL that it lacks',
    [{kind: 'kill', member: 'm1'}, START, wait(100_000), {...START, member: 'm1'}],
    'readWALNames',
  ],
])('a new member may exit if it %s', (_, steps, words) => {
  const plan = {
    cluster: {memberCount: 1, release: '3.7.5', binaryFlags: {ETCD_VERIFY: 'all'}},
    traffic: {clientCount: 1, operationsPerSecond: 1},
    safetyUs: 1_000_000,
    steps: [{kind: 'wait-healthy'}, {kind: 'add', member: 'm2', release: '3.7.5', learner: true}, ...steps],
  };
  const engine = onBuilds(findBuilds([{path: current, place: current}]));
  passUntil(plan, ({timeline}) => timeline.some(({lastWords}) => lastWords?.includes(words)), engine);
});
