import assert from 'node:assert/strict';
import {defineCase, isAtLeast} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#11943: during an upgrade to 3.5, a changed password is empty on 3.4',
  {members: 3, appliesTo: '3.4-', brokenIn: '3.4', brokenAs: 'rejection'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await m1.restart({release: isAtLeast(release, '3.5') ? release : '3.5'});
    await enableAuth({cluster, client: m1.client});
    await cluster.sleep('1s');
    await assert.rejects(cluster.member('m2').client.authenticate({name: 'root', password: ''}));
  },
);
