import {defineCase} from 'etcdsim';

export default defineCase(
  '780ec338f: after a downgrade to 3.4 and another upgrade, entries are applied twice',
  {members: 1, appliesTo: '3.5', brokenIn: '3.5.0-3.5.2', brokenAs: 'linearizability'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    for (let i = 0; i < 4; i++) await m1.restart(); // each start begins a term
    const client = await cluster.restore(await m1.snapshot(), {members: ['m4'], release: '3.4'});
    await cluster.member('m4').restart({release: m1.release});
    await client.put('a', '1');
    await cluster.sleep('1s');
    await cluster.member('m4').restart();
    await client.get('a');
  },
);
