import {defineCase} from 'etcdsim';

export default defineCase(
  '#11414: the first login after an upgrade from 3.3 ends the server',
  {members: 1, appliesTo: '3.4', brokenIn: '3.4.0-3.4.3', brokenAs: 'nil pointer dereference'},
  async ({cluster}) => {
    const [{release}] = cluster.members;
    const snapshot = await cluster.members[0].snapshot();
    const client = await cluster.restore(snapshot, {members: ['m2'], release: '3.3'});
    await client.userAdd({name: 'root', password: 'pw', options: null});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    await cluster.members[0].restart({release});
    await cluster.client({timeout: '2s'}).authenticate({name: 'root', password: 'pw'});
  },
);
