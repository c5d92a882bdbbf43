// commands/diagnose/troubles/operation.ts: what happens to a running cluster: its quota, its disks, its network and its clocks.
import {copyFirst} from '../../../base/copy-first.ts';
import {longestSync} from '../../../deployment/examination/logs/story.ts';
import {ERR_NO_LEADER, ERR_NO_SPACE, ERR_TOO_MANY_REQUESTS} from '../../../server-core/rpctypes/errors.ts';
import type {Stage, Troubles} from '../trouble.ts';

/** About the time after which a request fails. */
const LONG_SYNC_SECONDS = 5;
/** A request that ends within a second has not waited for a quorum that is lost. */
const TOOK_MILLISECONDS = /(?:"took"|"time spent") ?: ?"[\d.]+ms"|took too long \([\d.]+ms\)/;

/** Writes and reads through each member for some time, whatever the answers are. */
async function keepUsing({cluster, refused}: Stage, seconds: number): Promise<void> {
  const clients = cluster.members.map((member) => cluster.client({members: [member], timeout: `${seconds}s`}));
  await Promise.all(clients.flatMap((client) => [refused(client.put('k', 'v')), refused(client.get('k'))]));
}

export const OPERATION_TROUBLES = {
  quota: {
    title: 'The database has reached its quota, and the alarm NOSPACE blocks writes',
    check: '`etcdctl alarm list` prints NOSPACE. `endpoint status` shows the size, and how much of it is in use.',
    remedy: copyFirst(
      'Run `etcdctl compact` with the present revision, `etcdctl defrag` on one member after the other, and `etcdctl alarm disarm`. If no member stays up, as with k3s, run `etcdutl defrag --data-dir DIR` on each stopped member, start all with a larger --quota-backend-bytes (k3s: --etcd-arg; with --config-file, only in that file), and disarm the alarm. Then set --auto-compaction-retention.',
    ),
    reported: {decisive: [ERR_NO_SPACE.message, 'alarm:nospace']},
    shownBy: ['nospace-alarm'],
    leadsTo: ['13435', 'no-quorum', 'slow-disk', 'no-answer', 'stopped-from-outside'],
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
    // milvus-io/milvus#39241. etcd prints the steps of a request only if it is slow: k3s-io/k3s#2938.
    reported: {
      other: ['sync duration of', 'slow etcd operation'],
      weak: [
        'range keys from in-memory index tree',
        'agreement among raft nodes before',
        ERR_TOO_MANY_REQUESTS.message,
        'took too long (',
      ],
    },
    leadsTo: [
      'full-buffer',
      'expired-lease',
      'no-quorum',
      'no-answer',
      'stopped-from-outside',
      'compacted-revision',
      'clock-difference',
      'leader-change',
    ],
    // Requests are slow for many reasons, but a slow fdatasync is the disk itself.
    weigh: (stories) => {
      const seconds = longestSync(stories);
      return seconds >= LONG_SYNC_SECONDS ? 1.4 : seconds > 0 ? 1 : 0.5;
    },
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
    remedy: `Start the other members, and open the peer port between all of them; the cluster then recovers by itself. ${copyFirst('Only if a majority is lost for good, follow the steps of `recover`, which finds the member or backup with the newest data.')}`,
    isSymptom: true,
    // raft's elections, and Bitnami's scripts. bitnami/containers#23531.
    reported: {
      other: [
        'is starting a new election',
        ERR_NO_LEADER.message,
        'raft no leader',
        'since quorum is not active',
        'cluster not healthy, not adding self',
        'cluster not responding',
      ],
      weak: [
        ['prober detected unhealthy status', 'connection refused', 'timeout', 'no route'],
        ['health check for peer', 'connection refused', 'timeout', 'no route'],
      ],
      until: ['elected leader', 'became leader', 'changed leader from', 'became active'],
      except: [TOOK_MILLISECONDS],
      // A member without peers is its own majority. etcd: etcdserver/server.go, adjustTicks, and rafthttp/peer.go.
      exceptLog: ['as single-node', 'remote-peer-id', 'starting peer'],
    },
    leadsTo: ['no-answer', 'stopped-from-outside', 'killed-while-starting', 'expired-lease'],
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
    remedy:
      'Correct the name or the DNS. Give the headless Service `publishNotReadyAddresses: true`, and a chart the right clusterDomain. Give APISIX the full name of the Service.',
    // milvus-io/milvus-helm#450. Python reports the words of glibc. apache/apisix#2129, #8652.
    reported: {
      decisive: ['headless service domain does not have an ip'],
      other: [
        'temporary failure in name resolution',
        'server misbehaving',
        ['could not be resolved', 'etcd'],
        ['failed to parse domain', 'etcd', ':2379'],
        ['name or service not known', ':2379', 'port=2379'],
      ],
    },
    leadsTo: ['no-quorum', 'no-answer', 'stopped-from-outside', 'join-unanswered', 'join-mismatch', 'initial-cluster'],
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
