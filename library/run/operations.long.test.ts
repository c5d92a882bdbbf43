// What operators do to members, in both worlds: machine, name and data are three things, and each can be replaced without the others.

import assert from 'node:assert/strict';
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {loadData} from '../file/load-case.ts';
import {outcomeOf} from './outcome.ts';
import type {ClusterOptions, Context} from './simulate.ts';
import {runCase} from './simulate.ts';

const RELEASE = '3.5.16';
const folder = findRealBinaries().get(RELEASE);

const YAML = `
title: a member moves to another machine, and an alarm
cluster: {members: 3}
steps:
  - {id: m3, as: id}
  - {member: m4, as: machine}
  - stop: m3
  - {copyData: m3, as: data}
  - memberUpdate: {id: $id, peerUrls: [$machine.peerUrl]}
  - putData: {member: m4, copy: $data}
  - start: m4
  - alarm: {action: activate, memberId: $id, alarm: nospace}
  - {put: {key: a}, expect: {error: 'database space exceeded'}}
  - {alarm: {action: get}, expect: {alarms: [{memberId: $id}]}}
  - alarm: {action: deactivate, memberId: $id, alarm: nospace}
  - put: {key: a}
---
title: a snapshot for each member, and loss that is expected
cluster: {members: 2}
steps:
  - put: {key: a, value: x}
  - {get: {key: a}, on: m1}
  - {get: {key: a}, on: m2}
  - {snapshot: m1, as: one}
  - {snapshot: m2, as: two}
  - put: {key: b}
  - restore: {from: {m1: $one, m2: $two}, members: [m1, m2], bumpRevision: 1000, markCompacted: true}
  - {get: {key: b}, expect: {count: 0}}
  - put: {key: a}
  - stop: m1
  - stop: m2
  - wipe: m1
  - wipe: m2
  - expectLoss: {}
  - {start: {member: m1, initialClusterState: new, wait: false}}
  - {start: {member: m2, initialClusterState: new}}
  - {get: {key: a}, expect: {count: 0}}
---
title: with authentication enabled, the steps of an operator are those of root
cluster: {members: 1}
steps:
  - leader: {}
  - userAdd: {name: root, password: first}
  - roleAdd: {name: root}
  - userGrantRole: {user: root, role: root}
  - userChangePassword: {name: root, password: pw}
  - authEnable: {}
  - {leader: {}, as: m1}
  - addMember: {name: m2}
  - healthy: {}
  - snapshot: m2
  - remove: m2
`;

const worlds: [string, ClusterOptions][] = [['simulated', {release: RELEASE}]];
if (folder !== undefined) worlds.push(['real', {etcd: {[RELEASE]: `${folder}/etcd`}}]);

describe.each(worlds)('%s members', (_world, options) => {
  const passes = async (more: ClusterOptions, body: (context: Context) => Promise<void>): Promise<void> => {
    const {failure, findings} = await runCase({...options, ...more}, body);
    expect([failure, findings]).toEqual([undefined, []]);
  };

  test('a member moves to another machine with its data: member update, then a start there', async () => {
    await passes({members: 3}, async ({cluster, client}) => {
      await client.put('a', '1');
      const m3 = cluster.member('m3');
      const id = await m3.id();
      const m4 = cluster.member('m4');
      await m3.stop();
      await client.memberUpdate({id, peerUrls: [m4.peerUrl]});
      await m4.putData(await m3.copyData());
      await m4.start();
      assert.equal(await m4.id(), id);
      const {members} = await client.memberList();
      assert.deepEqual(members.map(({name}) => name).sort(), ['m1', 'm2', 'm4']);
      assert.equal((await m4.client.get('a')).count, 1);
    });
  });

  test('a removed member that starts again exits; a new machine takes its name', async () => {
    await passes({members: 3}, async ({cluster, client}) => {
      const m3 = cluster.member('m3');
      await m3.remove();
      await m3.start({wait: false});
      await cluster.eventually(() => !m3.isRunning);
      const m4 = await cluster.addMember('m4', {flags: {name: 'm3'}});
      await client.put('a', '1');
      assert.equal((await m4.client.get('a')).count, 1);
      const {members} = await client.memberList();
      assert.deepEqual(members.map(({name}) => name).sort(), ['m1', 'm2', 'm3']);
    });
  });

  test.runIf(isFullSweep)(
    'the old data directory of a sole member is put back: later writes are lost, as the case says',
    async () => {
      const putBack = async ({cluster, client}: Context, isExpected: boolean): Promise<void> => {
        await client.put('a', '1');
        for (const member of cluster.members) await member.stop();
        const copies = await Promise.all(cluster.members.map((member) => member.copyData()));
        await Promise.all(cluster.members.map((member) => member.start()));
        await client.put('b', '2');
        for (const member of cluster.members) await member.kill();
        for (const [i, copy] of copies.entries()) await cluster.members[i]?.putData(copy);
        if (isExpected) await cluster.expectLoss();
        await Promise.all(cluster.members.map((member) => member.start()));
        assert.deepEqual([(await client.get('a')).count, (await client.get('b')).count], [1, 0]);
      };
      await passes({members: 1}, (context) => putBack(context, true));
      const {findings} = await runCase({...options, members: 1}, (context) => putBack(context, false));
      expect(findings.length).toBeGreaterThan(0);
    },
  );

  test('another cluster has keys, faults and a leader of its own', async () => {
    await passes({members: 1}, async ({cluster, client}) => {
      const other = await cluster.another({members: 1});
      const elsewhere = other.client();
      await client.put('a', '1');
      await elsewhere.put('a', '2');
      await elsewhere.delete('a');
      assert.deepEqual([(await client.get('a')).count, (await elsewhere.get('a')).count], [1, 0]);
      assert.deepEqual([(await cluster.leader()).name, (await other.leader()).name], ['m1', 'b1']);
      await other.restore(await other.members[0].snapshot(), {members: ['b2']});
      await cluster.members[0].restart();
      assert.equal((await client.get('a')).kvs[0]?.value, '1');
      await assert.rejects(cluster.another(), /at most two clusters/);
    });
  });

  test.runIf(isFullSweep)('an exit in another cluster is a finding, too', async () => {
    const {findings} = await runCase({...options, members: 1}, async ({cluster}) => {
      const other = await cluster.another({members: 1});
      await other.members[0].stop();
      other.members[0].files.write('member/snap/db', new Uint8Array(4096));
      await other.members[0].start({wait: false});
      await cluster.sleep('5s');
    });
    expect(findings.map(({message}) => message)).toEqual([expect.stringContaining('b1 exited unexpectedly')]);
  });

  test('a flag may be limited to one machine', async () => {
    await passes({members: 2, flags: {'m2:max-request-bytes': 1000, 'max-request-bytes': 5000}}, async ({cluster}) => {
      const [m1, m2] = cluster.members;
      const value = 'x'.repeat(3000);
      await m1.client.put('a', value);
      await assert.rejects(m2?.client.put('a', value) ?? Promise.resolve(), /request is too large/);
    });
  });

  test.runIf(isFullSweep)('the same as data', async () => {
    for (const one of loadData('operations.yaml', YAML)) {
      expect(outcomeOf(await runCase({...one.options, ...options}, one.run), {}).reason).toBe('');
    }
  });
});

test('from 3.6 on, also the status needs root', async () => {
  const withRoot = loadData('operations.yaml', YAML).at(-1);
  assert.ok(withRoot !== undefined);
  const {failure, findings} = await runCase({...withRoot.options, release: '3.6'}, withRoot.run);
  expect([failure, findings]).toEqual([undefined, []]);
});
