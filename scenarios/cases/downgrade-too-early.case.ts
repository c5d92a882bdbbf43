import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#14588: a downgrade does not continue if the first member is replaced too early',
  {members: 3, appliesTo: '3.6-', brokenIn: '3.6-', brokenAs: /etcdcluster|is not supported/},
  async ({cluster, client}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    const older = `3.${Number(leader.release.split('.')[1]) - 1}`;
    await cluster.healthy();
    await client.downgrade({action: 'enable', version: `${older}.0`});
    await follower.client.get('a'); // it has applied the request now
    await follower.restart({release: older});
    await cluster.sleep('30s');
    assert.match((await leader.http('/version')).body, new RegExp(`"etcdcluster":"${older}`));
  },
);
