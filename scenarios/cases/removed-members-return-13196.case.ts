import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#13196: after a restore with 3.4 and an upgrade to 3.5.0, the members before the restore exist again',
  {members: 1, appliesTo: '3.5', brokenIn: '3.5.0'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await cluster.restore(await m1.snapshot(), {members: ['m2'], release: '3.4'});
    const m2 = cluster.member('m2');
    await m2.restart({release});
    assert.equal((await m2.client.memberList()).members.length, 1);
  },
);
