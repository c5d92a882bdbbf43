import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#20494: after an upgrade to 3.6, the storage version of an old cluster is unknown',
  {
    members: 1,
    flags: {'snapshot-count': 10},
    appliesTo: '3.6',
    brokenIn: '3.6.0-3.6.4',
    accept: ['election-safety', 'log-matching', 'state-machine-safety'].map((check) => ({
      check,
      why: 'm1 starts a second cluster',
    })),
  },
  async ({cluster, client}) => {
    const [m1] = cluster.members;
    const {release} = m1;
    await m1.stop();
    await m1.wipe();
    await m1.start({release: '3.4', initialClusterState: 'new'});
    for (let i = 0; i < 30; i++) await client.put('a', `${i}`); // so that a snapshot contains the first change of the members
    for (const next of ['3.5', release]) {
      await m1.restart({release: next});
      await cluster.sleep('10s');
    }
    assert.match((await client.status()).storageVersion, /^3.6/);
  },
);
