// The metrics that etcd's alert rules and dashboard read (contrib/mixin) follow what happens in the simulation.
import {expect, test} from 'vitest';
import {simulate} from '../../../library/index.ts';

/** The sum of the series that begin so. */
const sumIn = (page: string, start: string): number =>
  page
    .split('\n')
    .filter((line) => line.startsWith(start))
    .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' '))), 0);

async function scrape(member) {
  const {body} = await member.http('/metrics');
  return (start: string) => sumIn(body, start);
}

const ofPut = 'grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"';

test('calls, bytes and memory', async () => {
  await simulate({members: 3, flags: {metrics: 'extensive'}}, async ({cluster}) => {
    const leader = await cluster.leader();
    const client = cluster.client({members: [leader]});
    const before = await scrape(leader);
    const watch = client.watch('a');
    for (let count = 0; count < 10; count++) await client.put('a', 'x'.repeat(10_000));
    await expect(client.put('', '')).rejects.toThrow();
    await client.get('a');
    await cluster.sleep('1s');
    const after = await scrape(leader);
    const grown = (start: string) => after(start) - before(start);
    expect(grown(`grpc_server_started_total{${ofPut}}`)).toBe(11);
    expect(grown(`grpc_server_handled_total{grpc_code="OK",${ofPut}}`)).toBe(10);
    expect(grown(`grpc_server_handled_total{grpc_code="InvalidArgument",${ofPut}}`)).toBe(1);
    expect(grown(`grpc_server_handling_seconds_bucket{${ofPut},le="+Inf"}`)).toBe(11);
    expect(grown('grpc_server_started_total{grpc_method="Watch",grpc_service="etcdserverpb.Watch"')).toBe(1);
    expect(grown('etcd_disk_wal_fsync_duration_seconds_count')).toBe(10);
    expect(grown('etcd_disk_backend_commit_duration_seconds_count')).toBeGreaterThan(0);
    const values = (name: string) => Math.round(grown(name) / 10_000);
    expect(values('etcd_network_client_grpc_received_bytes_total')).toBe(10);
    expect(values('etcd_network_client_grpc_sent_bytes_total')).toBe(11);
    expect(values('etcd_network_peer_sent_bytes_total')).toBe(20);
    expect(values('process_resident_memory_bytes')).toBeGreaterThanOrEqual(20);
    const [follower] = await cluster.followers();
    expect(Math.round((await scrape(follower))('etcd_network_peer_received_bytes_total') / 10_000)).toBe(10);
    watch.cancel();
  });
});

test('without a quorum, proposals are pending and then fail, and so do messages to peers', async () => {
  await simulate({members: 3}, async ({cluster}) => {
    const leader = await cluster.leader();
    const client = cluster.client({members: [leader], timeout: '10s'});
    await client.put('a', '1');
    const followers = await cluster.followers();
    for (const follower of followers) await follower.kill();
    const put = client.put('a', '2').catch(() => undefined);
    await cluster.sleep('500ms');
    expect((await scrape(leader))('etcd_server_proposals_pending')).toBe(1);
    await put;
    const of = await scrape(leader);
    expect([of('etcd_server_proposals_pending'), of('etcd_server_proposals_failed_total')]).toEqual([0, 1]);
    expect(of('etcd_network_peer_sent_failures_total')).toBeGreaterThan(10);
    expect(of('grpc_server_handling_seconds')).toBe(0);
    for (const follower of followers) await follower.start();
  });
});

test('a slow disk and a slow network are in the histograms, and a restart empties them', async () => {
  await simulate({members: 3}, async ({cluster, client}) => {
    const [member] = cluster.members;
    const above = async (name: string, limit: string) => {
      const {body} = await member.http('/metrics');
      const buckets = body.split('\n').filter((line) => line.includes(`le="${limit}"`));
      return sumIn(body, `${name}_count`) - sumIn(buckets.join('\n'), `${name}_bucket`);
    };
    const slow = async () => [
      await above('etcd_disk_wal_fsync_duration_seconds', '0.032'),
      await above('etcd_network_peer_round_trip_time_seconds', '0.1024'),
    ];
    await cluster.sleep('10s');
    expect(await slow()).toEqual([0, 0]);
    await cluster.fault({kind: 'slow-disk', factor: 100, on: member, for: '35s'});
    await cluster.fault({kind: 'bad-link', latency: '100ms', on: member, for: '35s'});
    await client.put('a', '1');
    await cluster.sleep('40s');
    expect((await slow()).map(Math.sign)).toEqual([1, 1]);
    await member.restart();
    expect(await slow()).toEqual([0, 0]);
  });
});
