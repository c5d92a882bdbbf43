import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#20547: a lease that was revoked is renewed successfully',
  {
    members: 2,
    flags: {'experimental-enable-lease-checkpoint': true, '3.4:logger': 'zap'},
    // In between, a renewal contacts a quorum first, so a revocation at the same time is applied before it: #18439.
    appliesTo: '3.4.0-3.4.30, 3.4.34+, 3.5.0-3.5.12, 3.5.16+, 3.6',
    brokenIn: '3.4.0-3.4.37, 3.5.0-3.5.22, 3.6.0-3.6.4',
  },
  async ({cluster}) => {
    const leader = await cluster.leader();
    const lease = await leader.client.lease(1_000);
    await cluster.sleep('6m'); // the remaining time is recorded every five minutes, and a renewal has to delete that first
    // The renewal arrives while the revocation is in the log, but not yet committed.
    const stall = await cluster.fault({kind: 'stall-disk', on: cluster.members});
    const revoked = lease.revoke();
    await cluster.sleep('50ms');
    const {ended} = lease.keepAlive();
    await cluster.sleep('50ms');
    await stall.stop();
    await revoked;
    assert.equal(await Promise.race([ended, cluster.sleep('1s')]), 'expired');
  },
);
