// commands/fidelity/boundaries/http.ts: what shows the changes of /health, /livez, /readyz, the JSON gateway and /metrics.
import {isAtLeast} from '../../../library/run/is-at-least.ts';
import type {HTTP_CHANGES} from '../../../server-core/release/ledger/http.ts';
import type {METRICS_CHANGES} from '../../../server-core/release/ledger/metrics.ts';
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

/** The status and the body of a request to the JSON gateway, without ids. /v3 stands for the prefix of the release. */
async function post({cluster}: ProbeContext, path: string, body: string, headers = {}): Promise<string> {
  const [member] = cluster.members;
  const prefix = isAtLeast(member.release, '3.3') ? '/v3beta' : '/v3alpha';
  const answer = await member.http(path.replace(/^\/v3\//, `${prefix}/`), {method: 'POST', body, headers});
  return `${answer.status} ${answer.body.replace(/"header":\{.*?\}/g, 'header').replaceAll(', "', ',"')}`;
}

const posted = (path: string, body = '{}', headers = {}): Probe => ({
  show: (context) => post(context, path, body, headers),
});

const GATEWAY_PROBES = {
  gatewayPaths: posted('/v3beta/kv/range', '{"key":"YQ=="}'),
  dropsAlphaGateway: posted('/v3alpha/kv/range', '{"key":"YQ=="}'),
  gatewayOmitsErrorField: posted('/v3/kv/put'),
  gatewayLeasePaths: posted('/v3/lease/leases'),
  gatewayHidesHash: {show: async (context) => (await post(context, '/v3/maintenance/hashkv', '{}')).slice(0, 3)},
  gatewayDeletesRanges: posted('/v3/kv/deleterange', '{"key":"YQ=="}'),
  gatewaySkipsUnknownFields: posted('/v3/kv/range', '{"key":"YQ==","other":1}'),
  gatewayReadsAuthorization: {
    show: async (context) => {
      await withUsers(context);
      return post(context, '/v3/kv/range', '{"key":"YQ=="}', {authorization: 'no token'});
    },
  },
  gatewayJoinsMessages: posted('/v3/lease/keepalive', '{"ID":1}{"ID":2}'),
  gatewayFailsStreams: {
    show: async (context) => {
      await withUsers(context);
      return post(context, '/v3/maintenance/snapshot', '{}');
    },
  },
  gatewayAddsMessageField: posted('/v3/kv/put'),
  gatewayHasNewStatuses: {
    show: async (context) => {
      await post(context, '/v3/lease/grant', '{"ID":1,"TTL":60}');
      return (await post(context, '/v3/lease/grant', '{"ID":1,"TTL":60}')).slice(0, 3);
    },
  },
  gatewayReadsEmptyBody: posted('/v3/auth/role/list', ''),
  gatewayRevokesByBytes: posted('/v3/auth/role/revoke', '{"role":"r","key":"a"}'),
  gatewayNamesEnumsAsProto: posted('/v3/kv/range', '{"sort_order":"UP"}'),
  gatewaySortsErrorFields: posted('/v3/kv/put'),
  gatewayReadsProtojson: posted('/v3/kv/range', '{"key":"YQ","sort_order":"UP"}'),
  gatewayRejectsNamedCertificates: {notShown: 'it needs TLS, which only served clusters have'},
  allowsAllOrigins: {
    show: async ({cluster}) => (await cluster.members[0].http('/v3beta/kv/range', {method: 'OPTIONS'})).status,
  },
} satisfies Partial<Probes<typeof HTTP_CHANGES>>;

export const HTTP_PROBES: Probes<typeof HTTP_CHANGES> = {
  ...GATEWAY_PROBES,
  showsLeadTransferee: {
    show: async ({raw}) => (await (await raw()).http('/debug/vars')).body.includes('leadtransferee'),
  },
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
  healthUsesV2Api: {
    flags: {'3.4:enable-v2': true, '3.5:enable-v2': true},
    // A read of the v2 store is an entry in the log.
    show: async ({client, raw}) => {
      const before = await client.status();
      await (await raw()).http('/health');
      return (await client.status()).raftIndex - before.raftIndex;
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
  grpcMetrics: metrics(/^# TYPE grpc_server_started_total/),
  startsGrpcSeries: metrics(/^grpc_server_started_total.*"Defragment"/),
  countsRejectedCalls: {notShown: 'the clients of probes do not require a leader'},
  countsPeerFailures: {notShown: 'it needs a full buffer, and then only the size of a number differs'},
  countsSendFailures: {
    members: 3,
    show: async ({cluster}) => {
      const [follower] = await cluster.followers();
      await follower?.kill();
      await cluster.sleep('3s');
      return (await (await cluster.leader()).http('/metrics')).body.includes('etcd_network_peer_sent_failures_total{');
    },
  },
  measuresLongRoundTrips: {
    members: 2,
    show: async ({cluster}) => {
      await cluster.sleep('8s');
      return (await cluster.members[0].http('/metrics')).body.includes('le="3.2768"');
    },
  },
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
