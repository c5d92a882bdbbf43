import {defineCase} from 'etcdsim';
import {beginWith, TWO_CLUSTERS} from './v2-keys.ts';

export default defineCase(
  '#21263: two upgrades in a short time stop 3.7 from starting',
  {
    members: 1,
    appliesTo: '3.7',
    brokenIn: '3.7.0-3.7.3',
    brokenAs: 'unmarshal should never fail',
    accept: [...TWO_CLUSTERS, {check: 'leader-completeness', why: 'm1 starts a second cluster'}],
  },
  async ({cluster}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await beginWith(m1, '3.5');
    for (const next of ['3.6', release]) {
      await cluster.healthy();
      await m1.restart({release: next});
    }
    await cluster.healthy();
  },
);
