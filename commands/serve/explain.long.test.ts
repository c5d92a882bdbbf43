// A served run that has failed gets a story and a small case, although it has many inputs.
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {explainCase} from '../../explain/explain-case.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {WireClients} from '../../library/testing/wire-client.ts';
import {runView} from '../../reports/run/view-model.ts';
import {watchCreateRequest} from '../../server-core/etcdserverpb/watch-messages.ts';
import type {ServeOptions} from './api.ts';
import {type ServedCluster, startServing} from './session/served-cluster.ts';

const OUTPUT = {program: 'etcdsim', progress: {show: () => {}, clear: () => {}}, warn: () => {}};
const PATIENT = {withinUs: 60_000_000};

async function explained(options: ServeOptions, body: (clients: WireClients, cluster: ServedCluster) => Promise<void>) {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-explain-'));
  onTestFinished(() => rmSync(out, {recursive: true, force: true}));
  await using cluster = await startServing({...options, out});
  const {driver, time} = cluster;
  const clients = new WireClients((input) => time.soon(() => driver.perform({do: 'outside', input})), time);
  driver.perform({do: 'open-gate'}).onOutput(clients.output);
  await body(clients, cluster);
  const {record: path = '', verdict} = await cluster.close();
  expect(verdict).toBe('violation');
  const record = decodeRunRecord(readFileSync(path, 'utf8'), path);
  const result = await explainCase(record, path, () => out, OUTPUT);
  return {record, path, story: result?.story, text: result?.lines.join('\n'), out};
}

test('a stale read after 1,000 requests becomes a case file with a few steps', async () => {
  const {record, path, story, text, out} = await explained({plant: 'stale-read'}, async (clients, cluster) => {
    const [leader, [follower]] = [await cluster.leader(), await cluster.followers()];
    const [writer, reader] = [clients.connect(leader.name), clients.connect(follower?.name ?? '')];
    for (let round = 0; round < 10; round++)
      await Promise.all(
        Array.from({length: 100}, (_, i) => writer.call('KV/Put', {key: `k${i}`, value: 'same'}, PATIENT)),
      );
    await cluster.fault({kind: 'partition', on: follower ?? 'follower'});
    await writer.call('KV/Put', {key: 'k1', value: 'new'});
    // A read in the same microsecond would be concurrent.
    await cluster.sleep('1ms');
    await reader.call('KV/Range', {key: 'k1'});
  });
  expect(record.operations).toHaveLength(1_002);
  expect(story?.small.operations).toBeLessThan(4);
  expect(story?.run.command).toBe(`etcdsim replay ${path}`);
  expect(text).toContain(`etcdsim run ${join(out, 'small.case.yaml')}`);
  const {reproduce, plan} = runView(record).head;
  expect(reproduce).toBe('etcdsim replay run.json');
  expect(plan['journal']).toHaveLength(record.plan['journal'].filter(({input}) => input.do !== 'outside').length);
});

test('a known bug is named as the cause', async () => {
  const {story} = await explained({release: '3.5.8', members: 1}, async (clients, cluster) => {
    const line = clients.connect('m1');
    await line.call('KV/Put', {key: 'k', value: 'a'}, PATIENT);
    await line.call('KV/DeleteRange', {key: 'k'}, PATIENT);
    await line.call('KV/Compact', {revision: 3, physical: true}, PATIENT);
    await line.call('KV/Put', {key: 'k', value: 'b'}, PATIENT);
    const stream = line.stream('Watch/Watch');
    stream.send({create: watchCreateRequest.make({key: 'k', startRevision: 3})});
    await cluster.eventually(() => stream.messages.some(({events}) => events.length > 0));
  });
  expect(story?.cause).toMatchObject({kind: 'known-bug', ids: ['18089']});
});
