// The flags of v3 discovery in cases. The messages are those of real 3.6.14 members.
import {expect, test} from 'vitest';
import type {Cluster} from '../../library/api/cluster.ts';
import type {Flags} from '../../library/api/member.ts';
import {runCase} from '../../library/run/simulate.ts';

const FLAGS = {'discovery-token': 'tok', 'discovery-endpoints': 'm1:2379'};
const ROOT = {'discovery-user': 'root', 'discovery-password': 'pw'};

/** Runs steps on a cluster that keeps the registry for two members. */
async function withService(members: number, steps: (cluster: Cluster) => Promise<void>, flags: Flags = {}) {
  const {failure, findings, leftOut} = await runCase(
    {members, release: '3.6.14', flags, seed: 1},
    async ({cluster, client}) => {
      await client.put('/_etcd/registry/tok/_config/size', '2');
      await steps(cluster);
    },
  );
  if (failure !== undefined) throw failure;
  expect(findings).toEqual([]);
  return leftOut;
}

async function enableAuth(cluster: Cluster): Promise<void> {
  const client = cluster.client();
  await client.userAdd({name: 'root', password: 'pw'});
  await client.roleAdd({name: 'root'});
  await client.userGrantRole({user: 'root', role: 'root'});
  await client.authEnable();
}

test('the verdict says that it does not cover the history of a discovery service', async () => {
  const leftOut = await withService(1, async (cluster) => void (await cluster.another({members: 2, flags: FLAGS})));
  expect(leftOut).toEqual([{kind: 'check', name: 'history'}]);
});

test.each([true, false])('a cluster is found with a user; the service has authentication: %s', (hasAuth) =>
  withService(1, async (cluster) => {
    if (hasAuth) await enableAuth(cluster);
    const found = await cluster.another({members: 2, flags: {...FLAGS, ...ROOT}});
    const {members} = await found.client().memberList();
    expect(members.map(({name}) => name).sort()).toEqual(['b1', 'b2']);
    const root = cluster.client(hasAuth ? {name: 'root', password: 'pw'} : {});
    const {kvs} = await root.range({key: '/_etcd/registry/tok/members/', rangeEnd: '/_etcd/registry/tok/members0'});
    expect(kvs).toHaveLength(2);
  }),
);

test.each<[Flags, string]>([
  [
    {...ROOT, 'discovery-password': 'other'},
    'failed to join discovery cluster (etcdserver: authentication failed, invalid user ID or password)',
  ],
  [{...ROOT, 'discovery-endpoints': 'm1:9'}, 'failed to join discovery cluster (context deadline exceeded)'],
  [{...ROOT, 'discovery-token': 'other'}, 'failed to join discovery cluster (discovery: size key not found)'],
  [{'discovery-token': ''}, 'both --discovery-token and --discovery-endpoints must be set'],
  [{'discovery-endpoints': 'm1'}, 'takes addresses with ports'],
  [{'discovery-dial-timeout': '2'}, '--discovery-dial-timeout=2: takes a time'],
])('a member with %j does not start: %s', (flags, message) =>
  withService(1, async (cluster) => {
    await enableAuth(cluster);
    await expect(cluster.member('m9').start({flags: {...FLAGS, ...flags}})).rejects.toThrow(message);
  }),
);

test('--discovery-dial-timeout is how long a member waits for its token', () =>
  withService(1, async (cluster) => {
    const late = cluster.member('m9');
    await cluster.members[0].pause();
    await late.start({flags: {...FLAGS, ...ROOT, 'discovery-dial-timeout': '9s'}, wait: false});
    await cluster.sleep('8s');
    expect(late.state.kind).toBe('starting');
    await late.exited('context deadline exceeded', {within: '2s'});
    await cluster.members[0].resume();
  }));

test.each([
  ['2s', 'serving'],
  ['0', 'starting'],
])('with --discovery-keepalive-time=%s, a member whose endpoint hangs is %s later', (time, state) =>
  withService(
    3,
    async (cluster) => {
      await enableAuth(cluster);
      const [first, second] = [cluster.member('m8'), cluster.member('m9')];
      const flags = {...FLAGS, ...ROOT, 'discovery-keepalive-time': time};
      await first.start({flags: {...flags, 'discovery-endpoints': 'm1:2379,m2:2379'}, wait: false});
      await cluster.sleep('2s');
      await cluster.member('m1').pause();
      await cluster.sleep('4s');
      await second.start({flags: {...flags, 'discovery-endpoints': 'm2:2379'}, wait: false});
      await cluster.sleep('25s');
      expect(first.state.kind).toBe(state);
      for (const member of [first, second]) await member.kill();
      await cluster.member('m1').resume();
    },
    // The first token has expired when the watch is opened again.
    {'auth-token-ttl': 5},
  ),
);
