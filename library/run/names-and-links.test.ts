// Host names that do not resolve (etcd #7798), and links with a bandwidth, on the model.
import {expect, test} from 'vitest';
import {runCase} from './simulate.ts';

/** The reason for which a new member exits while another member's name has no record. */
async function joining(release: string, outage: '5s' | '50s'): Promise<string> {
  const {failure} = await runCase({release}, async ({cluster}) => {
    const joiner = cluster.member('m4');
    const others = await cluster.announce(joiner, {learner: false});
    await cluster.sleep('1s');
    await cluster.fault({kind: 'unknown-host', on: cluster.member('m3'), for: outage});
    joiner.launch({initialCluster: [...others, joiner], initialClusterState: 'existing'});
    await joiner.served('60s');
  });
  return failure === undefined ? 'joins' : String(failure);
}

test.each([
  ['2.0.13', '5s', 'joins'],
  ['3.0.17', '5s', 'unmatched member while checking PeerURLs'],
  ['3.1.20', '5s', 'joins'],
  ['3.3.25', '50s', 'PeerURLs (failed to resolve "http://m3:2380" (lookup m3 on 10.0.0.53:53: no such host))'],
  ['3.5.5', '50s', 'PeerURLs: no match found for existing member'],
  ['3.5.6', '50s', 'joins'],
] as const)('a new member of %s, while a name does not resolve for %s: %s', async (release, outage, expected) => {
  expect(await joining(release, outage)).toContain(expected);
});

test('a snapshot takes as long as the bandwidth demands, and arrives when the limit ends', async () => {
  const flags = {'snapshot-count': 5, 'snapshot-catchup-entries': 1};
  const {verdict, failure} = await runCase({release: '3.6.14', flags}, async ({cluster}) => {
    const leader = await cluster.leader();
    const late = cluster.members.find((member) => member !== leader);
    await late.stop();
    for (let i = 0; i < 20; i++) await leader.client.put(`k${i}`, 'x'.repeat(50_000));
    const narrow = await cluster.fault({kind: 'bad-link', on: late, latency: 0, bandwidth: '50kB/s'});
    late.launch();
    await cluster.sleep('10s');
    expect(late.isServing).toBe(false);
    narrow.stop();
    await late.served('8s');
  });
  expect([verdict, failure]).toEqual(['ok', undefined]);
});

test('a bandwidth needs its unit', async () => {
  const run = runCase({}, async ({cluster}) => void (await cluster.fault({kind: 'bad-link', bandwidth: '10'})));
  await expect(run).rejects.toThrow('bandwidth: write a whole number with kB/s');
});
