// A moment of a recorded run, read through real sockets.
import {writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {withCommit} from '../../../explain/repeat/code-commit.ts';
import {encodeRunRecord} from '../../../history/record-text.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {recordOf} from '../../../library/journal/record.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {LAGGING_FOLLOWERS, runStored} from '../../../scenarios/testing/plans.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {encoded, frameOf, messagesIn, sessionTo, streamOf} from '../front/testing/fronted.ts';
import {serveMoment} from './moment.ts';
import {call, folder, get, put} from './testing/served.ts';

async function momentOf(record: RunRecord, at: number | 'failure') {
  const path = join(folder(), 'run.json');
  writeFileSync(path, encodeRunRecord(withCommit(record)));
  const moment = await serveMoment(path, at);
  onTestFinished(moment.close);
  return moment;
}

test('of a case: each member has what it had then, without a quorum or a login, also if it was down', async () => {
  let [atUs, lease] = [0, ''];
  const run = await runCase({release: '3.6.14'}, async ({cluster, client}) => {
    const [m1, m2, m3] = cluster.members;
    await client.put('a', '1');
    await cluster.sleep('1s');
    await m3?.kill();
    await cluster.leader();
    await cluster.eventually(() => m1.client.put('a', '2'));
    ({id: lease} = await m1.client.leaseGrant({ttl: 60}));
    await m1.client.userAdd({name: 'root', password: 'p'});
    await m1.client.userGrantRole({user: 'root', role: 'root'});
    await m1.client.authEnable();
    await cluster.sleep('1s');
    await m2?.pause();
    await cluster.sleep('5s');
    atUs = cluster.port.nowUs();
    await cluster.sleep('1s');
    await m2?.resume();
    await m3?.start();
    await cluster.eventually(() => cluster.client({name: 'root', password: 'p'}).put('a', '3'));
  });
  expect(run.failure).toBeUndefined();
  const record = recordOf(run, {title: 'a', name: 'a', options: {}, seed: 1, isBroken: false});
  const {endpoints, members} = await momentOf(record, atUs);
  const [url] = endpoints;
  expect(members.map(({wasDown}) => wasDown)).toEqual([false, false, true]);
  await expect(put(url, 'a', 'x')).rejects.toThrow(
    /^9 etcdsim: this is m1 at [\d.]+ s of a recorded run; it can only be read$/,
  );
  await expect(
    call(url, 'KV/Txn', {
      success: [{kind: 'delete-range', request: RPCS['/etcdserverpb.KV/DeleteRange'].request.make({key: 'a'})}],
    }),
  ).rejects.toThrow('only be read');
  expect(await Promise.all(endpoints.map((one) => get(one, 'a')))).toEqual(['2', '2', '1']);
  expect(
    (await call(url, 'Cluster/MemberList', {linearizable: true})).members.flatMap((one) => one.clientUrls).sort(),
  ).toEqual([...endpoints].sort());
  expect((await call(url, 'Maintenance/Status')).header.revision).toBe(members[0]?.revision);
  expect((await call(url, 'Auth/UserList')).users).toEqual(['root']);
  expect(await call(url, 'Lease/LeaseTimeToLive', {id: lease})).toMatchObject({grantedTtl: 60});

  const session = await sessionTo(url ?? '');
  const method = '/etcdserverpb.Watch/Watch';
  const stream = streamOf(session, method);
  stream.write(frameOf(encoded(method, {create: watchCreateRequest.make({key: 'a', startRevision: 1})})));
  let bytes = Buffer.alloc(0);
  for await (const chunk of stream) {
    bytes = Buffer.concat([bytes, chunk]);
    if (messagesIn(bytes).length >= 2) break;
  }
  session.destroy();
  const {events} = RPCS[method].response.decode(new Uint8Array(messagesIn(bytes)[1] ?? []));
  expect(events.map(({kv}) => kv.value)).toEqual(['1', '2']);

  await expect(momentOf(record, 'failure')).rejects.toThrow('has no finding');
  await expect(momentOf(record, 9e9)).rejects.toThrow('--at: the run ends at');
  await expect(momentOf(record, 0)).rejects.toThrow('no member has data');
});

test('of a plan: `failure` is the moment of the stale read, and a time has the writes before it', async () => {
  const record = runStored({...LAGGING_FOLLOWERS, safetyUs: 2_500_000}, {seed: 1, plant: 'stale-read'});
  const [first = 0] = record.findings[0]?.operations ?? [];
  const {returnUs = 0} = record.operations[first] ?? {};
  const {atUs, endpoints} = await momentOf(record, 'failure');
  expect(atUs).toBe(returnUs);
  const revisionsUntil = (us: number, time: 'callUs' | 'returnUs') =>
    Math.max(
      ...record.operations.map((one) =>
        one.outcome.kind === 'ok' && (one[time] ?? 0) <= us ? one.outcome.response.revision : 0,
      ),
    );
  const revisions = await Promise.all(
    endpoints.map(async (url) => (await call(url, 'KV/Range', {key: 'a'})).header.revision),
  );
  expect(Math.max(...revisions)).toBeGreaterThanOrEqual(revisionsUntil(atUs, 'returnUs'));
  expect(Math.max(...revisions)).toBeLessThanOrEqual(revisionsUntil(atUs, 'callUs'));
});
