import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'k8s-snap #2795, #2839: 3.7 back to 3.6 without a downgrade job does not start',
  {members: 1, release: '3.7', appliesTo: '3.7'},
  async ({cluster, client}) => {
    const [m1] = cluster.members;
    await client.put('a', '1');
    await m1.stop();
    await m1.start({release: '3.6', wait: false});
    assert.match(await m1.exited(), /version "3.7.0" is not supported/);
  },
);
