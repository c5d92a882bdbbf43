import {defineCase, isAtLeast} from 'etcdsim';

export default defineCase(
  '#21263: two upgrades in a short time stop 3.7 from starting',
  {members: 1, appliesTo: '3.6-3.7', brokenIn: '3.6, 3.7', brokenAs: 'unmarshal should never fail'},
  async ({cluster}) => {
    const [{release}] = cluster.members;
    const snapshot = await cluster.members[0].snapshot();
    await cluster.restore(snapshot, {members: ['m2'], release: '3.5.37'});
    const [m2] = cluster.members;
    for (const next of isAtLeast(release, '3.7') ? ['3.6.18', release] : [release, '3.7.5']) {
      await m2.restart({release: next});
      await cluster.healthy();
    }
  },
);
