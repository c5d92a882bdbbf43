import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  'during an upgrade from 3.4 to 3.5, requests with a simple token fail',
  {members: 3, appliesTo: '3.4', brokenIn: '3.4', brokenAs: 'invalid auth token'},
  async (context) => {
    await enableAuth(context);
    const {cluster} = context;
    const [m1, m2 = m1, m3 = m1] = cluster.members;
    await m3.restart({release: '3.5'});
    await m2.stop(); // the next one to be upgraded
    for (let i = 0; i < 4; i++) {
      const client = cluster.client({name: 'root', password: 'pw', members: [m1, m3], timeout: '5s'});
      await client.get('a');
      await client.get('a');
    }
  },
);
