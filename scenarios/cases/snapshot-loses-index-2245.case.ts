import {defineCase} from 'etcdsim';
import {FORGOTTEN_VOTE, v2Keys} from './v2-keys.ts';

export default defineCase(
  '#2245: after a restart from a snapshot, a write with the right prevIndex is rejected',
  {
    members: 1,
    flags: {'snapshot-count': 10},
    appliesTo: '0.4-2.0',
    brokenIn: '0.4, 2.0.0',
    brokenAs: 'Compare failed',
    accept: [FORGOTTEN_VOTE],
  },
  async ({cluster}) => {
    const keys = v2Keys(cluster);
    await keys.put('/lock', 'free');
    const {modifiedIndex} = await keys.put('/lock', 'host1', {prevValue: 'free'});
    for (let i = 0; i < 20; i++) await keys.put('/other', `${i}`);
    await cluster.sleep('4s'); // 0.4 checks every three seconds whether a snapshot is due
    await cluster.members[0].restart();
    await cluster.eventually(() => keys.quorumGet('/lock'));
    await keys.put('/lock', 'free', {prevIndex: modifiedIndex});
  },
);
