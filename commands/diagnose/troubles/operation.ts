// commands/diagnose/troubles/operation.ts: what happens to a running cluster: its quota, its disks, its network and its clocks.
import type {Stage, Troubles} from '../trouble.ts';

/** Writes and reads through each member for some time, whatever the answers are. */
async function keepUsing({cluster, refused}: Stage, seconds: number): Promise<void> {
  const clients = cluster.members.map((member) => cluster.client({members: [member], timeout: `${seconds}s`}));
  await Promise.all(clients.flatMap((client) => [refused(client.put('k', 'v')), refused(client.get('k'))]));
}

export const OPERATION_TROUBLES = {
  quota: {
    title: 'The database has reached its quota, and the alarm NOSPACE blocks writes',
    check: '`etcdctl alarm list` prints NOSPACE. `endpoint status` shows the size, and how much of it is in use.',
    remedy:
      'Compact, run `etcdctl defrag` on one member after the other, and then `alarm disarm`. Set --auto-compaction-retention, and raise --quota-backend-bytes if the live data needs it.',
    provocations: [
      {
        flags: {'quota-backend-bytes': 100_000},
        run: async ({client, first, refused}) => {
          for (let i = 0; i < 2; i++) await refused(client.put('k', 'v'.repeat(100_000)));
          await refused(client.put('k', 'v'));
          await first.http('/health');
        },
      },
    ],
  },
  'slow-disk': {
    title: 'The disk or the processor is too slow for etcd',
    check:
      'The 99th percentile of etcd_disk_wal_fsync_duration_seconds should be below 10 ms. If it is, look for CPU limits, swapping and large ranges. A few such lines are normal.',
    remedy:
      'Give etcd an SSD of its own and enough CPU. Longer --heartbeat-interval and --election-timeout only prevent elections.',
    isSymptom: true,
    provocations: [
      {
        members: 3,
        run: async (stage) => {
          const {cluster} = stage;
          for (const time of ['400ms', '1500ms', '8s'] as const) {
            await cluster.fault({kind: 'stall-disk', on: 'all', for: time});
            await keepUsing(stage, 10);
            await cluster.sleep('1s');
          }
        },
      },
      {
        run: async (stage) => {
          await stage.cluster.fault({kind: 'slow-disk', on: 'all', factor: 2_000});
          await keepUsing(stage, 20);
        },
      },
    ],
  },
  'no-quorum': {
    title: 'The member cannot reach a majority of the cluster',
    check:
      'Request /version on each peer URL from its machine. "connection refused" means that no member listens there, and a timeout means a firewall, a wrong address or a machine that is off.',
    remedy:
      'Start the other members, and open the peer port between all of them. If a majority is lost for good, restore a backup, or start one member once with --force-new-cluster.',
    isSymptom: true,
    provocations: (['kill', 'power-off'] as const).map((kind) => ({
      members: 3,
      run: async (stage) => {
        const {cluster, first, restart} = stage;
        await cluster.fault({kind, on: cluster.members.slice(1)});
        await Promise.all([keepUsing(stage, 9), first.http('/health').catch(() => undefined)]);
        await first.http('/health').catch(() => undefined);
        await stage.refused(cluster.client({members: [first], requireLeader: true, timeout: '1s'}).get('k'));
        await first.kill();
        await restart(first);
        await cluster.sleep('10s');
      },
    })),
  },
  'unknown-host': {
    title: 'The host name of a member does not resolve',
    check:
      'Look the name up on this machine. In Kubernetes, a pod has its name only when it is ready, unless the Service publishes others too.',
    remedy: 'Correct the name or the DNS. Give the headless Service `publishNotReadyAddresses: true`.',
    provocations: [
      {
        members: 3,
        run: async ({cluster, first, last, restart}) => {
          await cluster.fault({kind: 'unknown-host', on: last});
          await restart(first);
        },
      },
      {
        run: async ({cluster, first, restart}) => {
          await first.kill();
          await first.wipe();
          await cluster.fault({kind: 'unknown-host', on: first});
          await restart(first, {flags: {'initial-advertise-peer-urls': 'http://127.0.0.1:2380'}});
          await cluster.sleep('30s');
        },
      },
    ],
  },
  'clock-difference': {
    title: 'The clocks of the members differ by more than a second',
    check:
      'Compare `date` on the machines. A slow network gives the same warning. Raft does not depend on clocks, but certificates and tokens do.',
    remedy: 'Synchronise the clocks with NTP.',
    provocations: [
      {
        members: 2,
        run: async ({cluster, last}) => {
          await last.stepClock('-1m');
          await cluster.sleep('36s');
        },
      },
    ],
  },
} satisfies Troubles;
