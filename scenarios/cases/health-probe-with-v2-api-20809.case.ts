import {defineCase} from 'etcdsim';

export default defineCase(
  '#20809: with --enable-v2, health probes of 3.5 stop 3.6 from starting',
  {
    members: 1,
    appliesTo: '3.5',
    brokenIn: '3.5',
    brokenAs: 'detected disallowed v2 WAL',
    flags: {'3.5:enable-v2': true},
  },
  async ({cluster}) => {
    const [m1] = cluster.members;
    await m1.http('/health'); // a read of the v2 store, which goes through the log
    await m1.restart({release: '3.6'});
    await cluster.healthy();
  },
);
