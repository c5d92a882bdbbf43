// Two real releases stand for the builds before and after a change: only the older one has #22314, and both have #18055.
import {expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {buildOverride} from '../../history/overrides.ts';
import {fakeSpec} from '../testing/fake-shards.ts';
import {fixTasks, isFixedByChange} from './fixed-by-change.ts';
import {NO_STATE} from './state.ts';

const [before, after] = [findRealBinaries().get('3.5.16'), findCurrentBinaries().get('3.6.18')];
const buildAt = (path) => Object.values(findBuilds([{path, place: path}]))[0];
const SAVING = 'snap.(*Snapshotter).SaveDBFrom';

test.runIf(before && after).each([
  ['22314', SAVING, true],
  ['18055', SAVING, false],
  ['22314', 'auth.(*authStore).RoleDelete', false],
])(
  'does it fix %s by a change of %s: %s',
  async (name, changed, isFixed) => {
    const baseline = buildAt(before);
    const spec = fakeSpec({
      targets: [{scenario: 'search'}],
      overrides: [buildOverride('3.6.18', buildAt(after))],
      baseline: {build: baseline, release: '3.5.16', replaces: '3.6.18', changed: [changed]},
    });
    const task = fixTasks({spec, state: NO_STATE, local: {baseline}}).find((one) => one.name === name);
    expect(await isFixedByChange(task)).toBe(isFixed);
  },
  300_000,
);
