import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {FEW_ENTRIES, returnBySnapshot} from './returns-by-snapshot.ts';
import {enableAuth} from './users.ts';

export default defineCase(
  '#13883: a revoked permission still works on a member that received a snapshot',
  {
    members: 3,
    flags: FEW_ENTRIES,
    appliesTo: '3.4, 3.5.2+, 3.6-', // before, clients of today cannot log in again after a change of permissions
    brokenIn: '3.4.0-3.4.21, 3.5.2-3.5.5',
    brokenAs: 'rejection',
  },
  async (context) => {
    const {cluster} = context;
    const userClient = await enableAuth(context, {type: 'readwrite', key: 'a', rangeEnd: ''});
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    const root = userClient('root', leader);
    const alice = userClient('alice', follower);
    await alice.put('a', '1');
    let written = 0;
    await returnBySnapshot(cluster, follower, async () => {
      await root.put('b', '').catch(() => {}); // up to 3.4.18, writes at the same time fail
      // The first entries reach the follower as such when it returns, and the last ones may follow the snapshot.
      if (++written === 12) await root.roleRevokePermission({role: 'alice', key: 'a', rangeEnd: ''});
    });
    // Without pre-vote, the follower can force an election when it returns, and gets the snapshot after that.
    await cluster.sleep('4s');
    await assert.rejects(alice.get('a', {serializable: true}), /permission denied/);
  },
);
