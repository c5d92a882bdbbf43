import {defineCase} from 'etcdsim';

export default defineCase(
  '#12988: a member of 3.6 ends all members of 3.4',
  {members: 3, appliesTo: '3.4-3.5', brokenIn: '3.4', brokenAs: 'not implemented'},
  async ({cluster, client}) => {
    await client.put('a', '1');
    await cluster.members[0].restart({release: '3.6', wait: false});
    await cluster.sleep('5s');
  },
);
