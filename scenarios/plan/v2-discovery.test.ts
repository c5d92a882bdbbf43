// --discovery in cases: the public service and its end, a service of one's own, and the fallback to a proxy. What members do when the service
// fails is what real 2.0.13, 2.3.8 and 3.4.23 did.
import {expect, test} from 'vitest';
import type {Cluster} from '../../library/api/cluster.ts';
import type {Member} from '../../library/api/member.ts';
import {runCase} from '../../library/run/simulate.ts';
import {V2_FLAGS} from '../cases/v2-keys.ts';

const discovery = 'https://discovery.etcd.io/3e86b599';
const CLOUD_CONFIG = `#cloud-config\ncoreos:\n  etcd2:\n    discovery: ${discovery}`;

/** Runs steps on a cluster whose members have found each other at the public service. */
async function discovered(release: string, members: number, steps: (cluster: Cluster) => Promise<void>): Promise<void> {
  const flags = {...V2_FLAGS, 'cloud-config': CLOUD_CONFIG};
  const {failure, findings} = await runCase({members, release, flags, seed: 1}, ({cluster}) => steps(cluster));
  if (failure !== undefined) throw failure;
  expect(findings).toEqual([]);
}

const put = async (member: Member) => (await member.http('/v2/keys/a', {method: 'PUT', body: 'value=1'})).status;
const isProxy = async (member: Member) => JSON.parse((await member.http('/v2/stats/self')).body).name !== member.name;

test.each(['2.0.13', '2.3.8', '3.5.33'])('%s: the fourth machine with a token for three becomes a proxy', (release) =>
  discovered(release, 3, async (cluster) => {
    const late = cluster.member('m4');
    await late.start();
    expect([await isProxy(late), await put(late), await put(cluster.members[0])]).toEqual([true, 201, 200]);
    expect(JSON.parse((await late.http('/v2/members')).body).members).toHaveLength(3);
  }),
);

test.each([
  ['2.0.13', {'discovery-fallback': 'exit'}, 'exited: discovery: cluster is full'],
  ['2.3.8', {'discovery-fallback': 'exit'}, 'failed to join discovery cluster (discovery: cluster is full)'],
  ['3.6.14', {}, 'failed to join discovery cluster (discovery: cluster is full)'],
  ['3.6.14', {discovery: 'token'}, 'takes a URL'],
  ['2.0.13', {discovery: 'http://m1:2379/v2/keys/lost'}, 'exited: discovery: size key not found'],
  ['2.3.8', {discovery: 'http://m1:2379/v2/keys/lost'}, 'discovery cluster (100: Key not found (/lost) ['],
  ['2.3.8', {discovery: 'http://m1:2379/nothing'}, '(discovery: bad discovery endpoint)'],
])('%s: a further machine with %j does not start: %s', (release, flags, message) =>
  discovered(release, 1, (cluster) => expect(cluster.member('m2').start({flags})).rejects.toThrow(message)),
);

test('a member that has lost its data cannot use the token again', () =>
  discovered('2.3.8', 3, async ({members: [m1]}) => {
    await m1.stop();
    await m1.wipe();
    await expect(m1.start()).rejects.toThrow('discovery: found duplicate id');
  }));

test('after the end of the service, members and proxies restart and members are added, but a new machine waits', () =>
  discovered('2.3.8', 3, async (cluster) => {
    const proxies = ['p1', 'p2'].map((name) => cluster.member(name));
    for (const [i, proxy] of proxies.entries()) await proxy.start({flags: {proxy: i === 0 ? 'on' : 'off'}});
    await cluster.discoveryService('ended');
    for (const member of [...cluster.members, ...proxies]) await member.restart();
    expect(await put(await cluster.addMember('m4'))).toBe(201);
    for (const proxy of proxies) expect(await put(proxy)).toBe(200);
    const late = cluster.member('p3');
    await late.start({wait: false});
    await cluster.sleep('7s');
    expect(late.state.kind).toBe('starting');
    await late.kill();
  }));

test.each([
  ['2.0.13', 'ended', 'unrecognized HTTP status code 503'],
  ['2.0.13', 'down', 'connect: connection refused'],
  ['2.3.8', 'hanging', 'failed to join discovery cluster (context deadline exceeded)'],
] as const)('%s exits if the service is %s', (release, state, message) =>
  discovered(release, 1, async (cluster) => {
    await cluster.discoveryService(state);
    await expect(cluster.member('m2').start()).rejects.toThrow(message);
  }),
);

// Requests are repeated after 2, 6, 14, … 510 s; then after 766 s from 3.1 on, and after 1022 s before.
test.each([
  ['2.0.13', 'hanging', '10s', '10s', 'serving'],
  ['2.3.8', 'down', '10s', '10s', 'serving'],
  ['3.0.17', 'ended', '520s', '250s', 'starting'],
  ['3.1.20', 'ended', '520s', '250s', 'serving'],
] as const)('%s waits for a service that is %s for %s, and %s later it is %s', (release, state, outage, later, kind) =>
  discovered(release, 1, async (cluster) => {
    const late = cluster.member('m2');
    await cluster.discoveryService(state);
    await late.start({wait: false});
    await cluster.sleep(outage);
    expect(late.state.kind).toBe('starting');
    await cluster.discoveryService('up');
    await cluster.sleep(later);
    expect(late.state.kind).toBe(kind);
    await late.kill();
  }),
);
