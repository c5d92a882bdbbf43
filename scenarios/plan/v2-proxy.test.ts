// A proxy for the v2 API (--proxy), and the ports of 0.4 that members of 2.x have, too.
import {expect, test} from 'vitest';
import type {Cluster} from '../../library/api/cluster.ts';
import type {Member} from '../../library/api/member.ts';
import {outcomeOf} from '../../library/run/outcome.ts';
import {runCase} from '../../library/run/simulate.ts';

async function findingsOf(
  release: string,
  run: (cluster: Cluster) => Promise<void>,
  flags: Readonly<Record<string, string>> = {},
): Promise<readonly string[]> {
  const done = await runCase({members: 3, release, flags, seed: 1}, ({cluster}) => run(cluster));
  return outcomeOf(done, {}).findings.map(({message}) => message);
}

const membersOf = (cluster: Cluster) => cluster.members.map(({name, peerUrl}) => ({name, peerUrl}));
const put = (member: Member, value: string) => member.http('/v2/keys/a', {method: 'PUT', body: `value=${value}`});

test.each([
  ['2.0.13', {}],
  ['2.3.8', {}],
  ['3.4.45', {'enable-v2': 'true'}],
])('%s: a proxy forwards requests, and takes another member when one fails', async (release, flags) => {
  const found = await findingsOf(
    release,
    async (cluster) => {
      const proxy = cluster.member('p1');
      await proxy.start({release, flags: {proxy: 'on'}, initialCluster: membersOf(cluster)});
      expect((await put(proxy, 'x')).status).toBe(201);
      const listed = await proxy.http('/v2/config/local/proxy');
      if (release === '2.0.13') expect(listed.status).toBe(404);
      else
        expect(JSON.parse(listed.body).endpoints.sort()).toEqual([
          'http://m1:2379',
          'http://m2:2379',
          'http://m3:2379',
        ]);
      const {name: first} = JSON.parse((await proxy.http('/v2/stats/self')).body) as {name: string};
      await cluster.member(first).kill();
      const {body} = await cluster.eventually(async () => {
        const reply = await proxy.http('/v2/keys/a?quorum=true');
        if (reply.status !== 200) throw new Error(reply.body);
        return reply;
      });
      expect(body).toContain('"value":"x"');
      await proxy.restart({flags: {proxy: 'readonly'}, initialCluster: []});
      expect((await put(proxy, 'y')).status).toBe(501);
      expect((await proxy.http('/v2/keys/a')).status).toBe(200);
    },
    flags,
  );
  expect(found).toEqual([]);
});

test('a proxy without members has no endpoints, and finds those that start later', async () => {
  const found = await findingsOf('2.3.8', async (cluster) => {
    const initialCluster = membersOf(cluster);
    for (const member of cluster.members) await member.stop();
    const proxy = cluster.member('p1');
    await proxy.start({flags: {proxy: 'on'}, initialCluster});
    expect(await proxy.http('/v2/keys/')).toMatchObject({
      status: 503,
      body: '{"message":"proxy: zero endpoints currently available"}',
    });
    for (const member of cluster.members) await member.start({wait: false});
    await cluster.eventually(async () => (await put(proxy, 'x')).status === 201, {within: '10s'});
  });
  expect(found).toEqual([]);
});

test('port 4001 is open up to 2.3, and closed after the upgrade to 3.0', async () => {
  const found = await findingsOf('2.3.8', async (cluster) => {
    const [m1] = cluster.members;
    expect((await m1.http('/version', {port: 4001})).status).toBe(200);
    for (const member of cluster.members) await member.restart({release: '3.0.17'});
    expect((await m1.http('/version')).status).toBe(200);
    await expect(m1.http('/version', {port: 4001})).rejects.toThrow();
  });
  expect(found).toEqual([]);
});
