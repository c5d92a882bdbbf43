// fidelity/boundaries/http.ts: what shows the changes of /health, /livez, /readyz and /metrics.
import type {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import type {METRICS_CHANGES} from '../../server-core/release/ledger/metrics.ts';
import type {Probe, ProbeContext, Probes} from './probe.ts';
import {withUsers} from './users.ts';

/** The answer to one path, with this alarm if it is named. */
const get = (path: string, alarm?: 'nospace'): Probe => ({
  show: async ({client, raw}: ProbeContext) => {
    if (alarm !== undefined) await client.alarm({action: 'activate', alarm, memberId: '0000000000000000'});
    return (await raw()).http(path);
  },
});

/** The lines of /metrics that match, after a few operations. */
const metrics = (pattern: RegExp): Probe => ({
  show: async ({client, raw}) => {
    for (const value of ['1', '2', '3']) await client.put('a', value);
    await client.compact({revision: 3, physical: true});
    const {body} = await (await raw()).http('/metrics');
    return body.split('\n').filter((line) => pattern.test(line));
  },
});

/** Without a quorum: the other member is stopped. */
const alone = (path: string): Probe => ({
  members: 2,
  show: async ({cluster, raw}) => {
    const calls = await raw();
    await cluster.member('m2').kill();
    await cluster.sleep('3s');
    return calls.http(path);
  },
});

export const HTTP_PROBES: Probes<typeof HTTP_CHANGES> = {
  healthReadsV2: {notShown: 'both ways succeed while the cluster works, and fail without a leader'},
  healthChecksAlarms: get('/health', 'nospace'),
  healthExcludesAlarms: get('/health?exclude=NOSPACE', 'nospace'),
  healthCountsNoAlarms: {
    show: async ({client, raw}) => {
      await client.alarm({action: 'activate', alarm: 'nospace', memberId: '0000000000000000'});
      const calls = await raw();
      await calls.http('/health');
      return (await calls.http('/metrics')).body.split('\n').filter((line) => /^etcd_server_health_f/.test(line));
    },
  },
  healthReadsV3: {
    // The probe of 3.4 leaves an entry in the log on which 3.6 does not start.
    show: async ({cluster, raw}) => {
      const [member] = cluster.members;
      await (await raw()).http('/health');
      if (cluster.world === 'real') return 'other binaries are needed';
      await member.restart({release: '3.5.33'});
      await cluster.healthy();
      return member.restart({release: '3.6.14'});
    },
  },
  healthExcludesOneMember: {
    show: async ({client, raw}) => {
      for (const memberId of ['0000000000000001', '0000000000000002']) {
        await client.alarm({action: 'activate', alarm: 'nospace', memberId});
      }
      return (await raw()).http('/health?exclude=NOSPACE');
    },
  },
  healthNeedsUser: {
    show: async (context) => {
      const {raw} = await withUsers(context);
      return raw.http('/health');
    },
  },
  healthSerializable: alone('/health?serializable=true'),
  hasProbes: get('/readyz?verbose'),
  healthHasReason: get('/health'),
  v2OffHidesHealth: {...get('/health'), flags: {'3.2:enable-v2': false}},
  readyzChecksLearner: get('/readyz?verbose'),
};

export const METRICS_PROBES: Probes<typeof METRICS_CHANGES> = {
  countsLeaders: metrics(/^etcd_server_is_leader/),
  namesVersion: {notShown: 'its label is the release itself'},
  measuresDatabase: metrics(/^# TYPE etcd_mvcc_db_total_size/),
  countsHealthChecks: metrics(/^# TYPE etcd_server_(id|health)/),
  measuresRevisions: metrics(/^etcd_debugging_mvcc_(current|compact)_revision/),
  namesClusterVersion: metrics(/^# TYPE etcd_cluster_version/),
  countsCompactedKeys: metrics(/^etcd_debugging_mvcc_db_compaction_keys_total/),
  measuresPuts: metrics(/^etcd_debugging_mvcc_total_put_size_in_bytes/),
  measuresAuthRevision: metrics(/^etcd_debugging_auth_revision/),
  showsDefragmentation: metrics(/^etcd_disk_defrag_inflight/),
  countsOperations: metrics(/^etcd_mvcc_put_total/),
  countsOperationsTwice: metrics(/^etcd_debugging_mvcc_put_total/),
  countsRangesTwice: metrics(/^# TYPE etcd_debugging_mvcc_range_total/),
  clusterVersionHasPatch: metrics(/^etcd_cluster_version/),
  countsNoCompactedKeys: metrics(/^etcd_debugging_mvcc_db_compaction_keys_total/),
};
