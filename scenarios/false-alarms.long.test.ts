// Runs of correct members that a long campaign reported. Each needs a rare order of events, so only its seed shows it.
import {expect, test} from 'vitest';
import {runScenario} from './run-scenario.ts';

test.each<[what: string, scenario: string, seed: number, release?: string]>([
  ['a mistake of the operator is first rejected as "unhealthy cluster"', 'grow-with-learners', 100_005],
  ['members start from different snapshots after etcdctl migrate', 'v2-data', 100_006],
  ['a removed member exits with the panic of #21966', 'replace-all-members', 100_009],
  ['a new member revokes a lease right after its snapshot', 'faults-in-steps', 100_025],
  ['the response to the removal of a member is lost', 'faults-in-steps', 110_066, '3.6.14'],
  ['nested transactions put and delete the same key', 'upgrade-then-rollback', 11],
  ['a client ends while it revokes its session', 'pause-leader', 200_118, '3.5.33'],
  ['automatic compaction would keep members from comparing their data', 'damaged-database', 200_201, '3.6.14'],
  ['automatic compaction would come before that of the operator', 'damaged-database', 200_511, '3.5.33'],
  ['a lease outlives a long time without a leader', 'disaster-recovery', 200_602, '3.6.14'],
  ['slow disks revoke a thousand leases', 'faults-in-steps', 200_704, '3.7.1'],
  ['transfers of leadership drop two requests of the operator', 'replace-all-members', 200_718, '3.7.1'],
  ['the operator gets a list without the learner that it has added', 'disaster-recovery', 200_801, '3.4.45'],
  ['a rejection of a new member arrives after its snapshot', 'damaged-database', 201_007, '3.6.14'],
  ['a member crashes soon after --force-new-cluster', 'disaster-recovery', 201_101, '3.7.1'],
  ['clients flood a cluster', 'rare-faults', 201_603, '3.4.45'],
  ['requests wait for a thousand revocations', 'slow-disk', 300_201, '3.6.14'],
  ['a lease expires while a failpoint delays its renewal', 'rare-faults', 300_313, '3.7.1'],
  ['a transfer of leadership drops a mistake of the operator', 'grow-with-learners', 300_702, '3.7.1'],
  ['the leader itself drops a mistake of the operator', 'grow-with-learners', 600_046, '3.6.14'],
  ['a client requests a lock again with a new token', 'slow-disk', 301_116, '3.7.1'],
  ['the new leader is not in the list of another member yet', 'disaster-recovery', 301_211, '3.4.45'],
  ['a new segment has records of a cut that a crash interrupted', 'rare-setups', 400_110, '3.5.33'],
  ['a rejected compaction is the last entry before --force-new-cluster', 'disaster-recovery', 400_604, '3.6.14'],
  ['large values fill the send buffer of a client during a power cut', 'power-loss', 401_117, '3.7.1'],
  ['a learner is added while the first cluster version is proposed', 'rare-setups', 403_915, '3.7.1'],
  ['raft drops one of two membership changes', 'partition-leader', 402_008, '3.4.45'],
  ['the audit tries a comparison on a member that lags', 'audit-keys', 407_806, '3.6.14'],
  ['an initial member of 0.4 exits because it cannot join yet', 'swarm', 155, '0.4.9+2245'],
])('no finding if %s', (_what, scenario, seed, release) => {
  const overrides = typeof release === 'string' ? [{path: 'cluster.release', value: release}] : [];
  expect(runScenario(scenario, {seed, overrides}).findings).toEqual([]);
});

test('clients of the v3 API do not wait for a connection after a long time on etcd 2', () => {
  const overrides = [{path: 'path', value: '2.0.13,2.1.3,2.2.5,2.3.8,3.0.17,3.1.20,3.2.32'}];
  expect(runScenario('upgrade-from-2', {seed: 2, overrides}).findings).toEqual([]);
});

test('a member of 0.4 that skips a torn entry has a known bug', () => {
  const others = '0.4.9+fsync-error-on-0.4+late-messages-on-0.4+sync-on-0.4+votes-on-0.4+2245';
  const verdicts = [others, `${others}+torn-entries-on-0.4`].map(
    (value) => runScenario('swarm', {seed: 136, overrides: [{path: 'cluster.release', value}]}).verdict,
  );
  expect(verdicts).toEqual(['violation', 'ok']);
});

test('a single member whose disk has lost its writes is no violation', () => {
  const overrides = [{path: 'cluster.release', value: '3.4.45'}];
  const {verdict, findings} = runScenario('lying-majority', {seed: 300_810, overrides});
  expect(verdict).toBe('unknown');
  expect(findings[0]?.message).toContain('no quorum of good copies');
});
