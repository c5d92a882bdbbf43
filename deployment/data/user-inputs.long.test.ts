// A snapshot file of a real cluster of kubeadm: members on its database fail where the real ones do.
import {expect, test} from 'vitest';
import {findShared} from '../../base/testing/outside.ts';
import {usualIn} from '../steps/setting.ts';
import {failureOf} from '../steps/walk.ts';
import {staleLearners} from './cluster-facts.ts';
import {allowedWith} from './user-data.ts';
import {readUserInputs} from './user-inputs.ts';

const ARCHIVE = findShared('data/kubeadm/kubeadm-3.5.16.tar.gz');

test.runIf(ARCHIVE !== undefined)(
  '3.6 exits on the lost promotions in it, unless a raft snapshot has them',
  async () => {
    const data = await readUserInputs({snapshot: `${ARCHIVE}/young/snapshot.db`}, '3.5.16', []);
    expect([data.members.length, staleLearners(data.facts).length]).toEqual([3, 2]);
    const walk = {
      route: [{release: '3.5.16'}, {release: '3.6.14'}],
      now: '3.5.16',
      by: 'in-place',
      flags: {},
      setting: usualIn(allowedWith(data)),
    };
    expect((await failureOf({...walk, data: data.members}))?.exit?.message).toContain('too many learner members');
    expect(await failureOf({...walk, data: data.snapshot.withSavedPromotions})).toBeUndefined();
  },
);
