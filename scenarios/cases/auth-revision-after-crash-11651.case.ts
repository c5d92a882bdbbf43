import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#11651: with authentication, a member that crashes after a change of users rejects writes',
  {members: 3, appliesTo: '3.2-', brokenIn: '3.2, 3.3.0-3.3.20, 3.4.0-3.4.7', brokenAs: 'linearizability'},
  async (context) => {
    const {cluster} = context;
    const userClient = await enableAuth(context);
    await userClient('root').userChangePassword({name: 'alice', password: 'pw'});
    await cluster.sleep('1s');
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    await follower.kill();
    await follower.start();
    await userClient('root', leader).put('a', '1');
    await userClient('root', follower).get('a');
  },
);
