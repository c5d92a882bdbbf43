import {defineCase} from 'etcdsim';

export default defineCase(
  '#12972: lease checkpoints of 3.4 end all members of 3.3',
  {members: 3, appliesTo: '3.3-3.4', brokenIn: '3.3', brokenAs: 'not implemented'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    await m1.restart({release: '3.4', flags: {'experimental-enable-lease-checkpoint': true, logger: 'zap'}});
    await (await cluster.leader()).client.moveLeader({targetId: await m1.id()});
    await m1.client.lease(1_000);
    await cluster.sleep('6m');
  },
);
