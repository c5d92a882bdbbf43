import {defineCase} from 'etcdsim';

export default defineCase(
  '#17665: a member of 3.4 with --next-cluster-version-compatible cannot join a cluster of 3.5',
  {members: 1, appliesTo: '3.4.31+', brokenIn: '3.4.31', brokenAs: 'incompatible with current running cluster'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await m1.restart({release: '3.5'});
    await cluster.healthy();
    await cluster.addMember('m2', {release, flags: {'next-cluster-version-compatible': true}});
  },
);
