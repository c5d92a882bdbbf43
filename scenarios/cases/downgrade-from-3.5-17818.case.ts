import {defineCase} from 'etcdsim';

export default defineCase(
  '#17818: a downgrade from 3.5 with --next-cluster-version-compatible leaves the cluster version at 3.5',
  {members: 1, appliesTo: '3.4.31+', brokenIn: '3.4.31'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await m1.restart({release: '3.5'});
    await cluster.healthy();
    await m1.restart({release, flags: {'next-cluster-version-compatible': true}});
    await cluster.healthy();
  },
);
