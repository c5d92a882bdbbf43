import {defineCase} from 'etcdsim';
import {beginWith, TWO_CLUSTERS, V2_FLAGS, v2Keys} from './v2-keys.ts';

export default defineCase(
  '#12913: 3.6 does not start if the members have keys of the v2 API',
  {
    members: 1,
    flags: V2_FLAGS,
    appliesTo: '3.5-3.6',
    brokenIn: '3.6',
    brokenAs: 'detected disallowed',
    accept: TWO_CLUSTERS,
  },
  async ({cluster}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await beginWith(m1, '3.5');
    await v2Keys(cluster).put('/a', '1');
    if (release !== m1.release) await m1.restart({release});
    await cluster.healthy();
  },
);
