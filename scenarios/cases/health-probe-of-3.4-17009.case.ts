import {defineCase} from 'etcdsim';

export default defineCase(
  '#17009: health probes of 3.4 stop 3.6 from starting',
  {members: 1, appliesTo: '3.4', brokenIn: '3.4.0-3.4.28', brokenAs: 'detected disallowed v2 WAL'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    await m1.http('/health'); // a read of the v2 store, which goes through the log
    for (const release of ['3.5', '3.6']) {
      await m1.restart({release});
      await cluster.healthy();
    }
  },
);
