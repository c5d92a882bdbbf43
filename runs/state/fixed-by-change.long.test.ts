// Two real releases stand for the builds before and after a change: a role without a name ends a member of 3.3, and none of 3.4.
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {buildOverride} from '../../history/overrides.ts';
import {runStored} from '../../scenarios/testing/plans.ts';
import {fakeSpec} from '../testing/fake-shards.ts';
import {presenceAmong} from '../trials/presence.ts';
import {fixTasks, trialsOfChange} from './fixed-by-change.ts';
import {smallCaseOf} from './replay.ts';
import {NO_STATE} from './state.ts';

const [before, after] = ['3.3.25', '3.4.23'].map((release) => findRealBinaries().get(release));
const buildAt = (path) => Object.values(findBuilds([{path, place: path}]))[0];

const isFixedByChange = async (task) => presenceAmong(await trialsOfChange(task)) === 'absent';

const PLAN = {
  cluster: {release: '3.3.25', memberCount: 1},
  traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
  requests: [{atUs: 1_500_000, target: {who: 'all'}, calls: [{op: 'call', rpc: 'Auth/RoleAdd', request: {name: ''}}]}],
  safetyUs: 2_000_000,
};

function reviewOf(changed) {
  const baseline = buildAt(before);
  const spec = fakeSpec({
    targets: [{scenario: 'search'}],
    overrides: [buildOverride('3.4.23', buildAt(after))],
    baseline: {build: baseline, release: '3.3.25', replaces: '3.4.23', changed: [changed]},
  });
  return {spec, local: {baseline}};
}

describe.runIf(before && after)('a review', () => {
  test.each([
    ['auth.(*authStore).RoleAdd', true],
    ['auth.(*authStore).RoleDelete', false],
  ])('of a change of %s fixes the open cause: %s', async (changed, isFixed) => {
    const record = runStored(PLAN, {seed: 1, engine: onBuilds({'3.3.25': buildAt(before)})});
    const task = {kind: 'fix', name: 'member-exited', small: smallCaseOf(record, 'search'), ...reviewOf(changed)};
    expect(await isFixedByChange(task)).toBe(isFixed);
  });

  test('tries the public bugs, and does not claim one that both builds have', async () => {
    const tasks = fixTasks({...reviewOf('rafthttp.checkVersionCompability'), state: NO_STATE});
    expect(tasks.map(({name}) => name)).toEqual(expect.arrayContaining(['18055', '21829']));
    expect(await isFixedByChange(tasks.find(({name}) => name === '21829'))).toBe(false);
  });
});
