// A served run that is too long for one part: its verdict, its record, and the commands that read that record.
import {copyFileSync, readFileSync, rmSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {expect, test} from 'vitest';
import {checkHistory} from '../../../checkers/check-history.ts';
import {explainCase} from '../../../explain/explain-case.ts';
import {playRecord} from '../../../explain/repeat/repeat-record.ts';
import {WireClients} from '../../../library/testing/wire-client.ts';
import {runView} from '../../../reports/run/view-model.ts';
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {judgeServed, writeRecord} from './judge-served.ts';
import {KeptInputs} from './kept-inputs.ts';
import {serveMoment} from './moment.ts';
import {folder, get, recordAt, served} from './testing/served.ts';

const PATIENT = {withinUs: 60_000_000};
const OUTPUT = {program: 'etcdsim', progress: {show: () => {}, clear: () => {}}, warn: () => {}};
const LARGE = 'v'.repeat(1_000);

/** The record of the session, judged in parts of about 20 requests, in a folder to which it was moved with its journal. */
async function longRun(options, body) {
  const cluster = await served(options);
  const {driver, time} = cluster;
  const clients = new WireClients((input) => time.soon(() => driver.perform({do: 'outside', input})), time);
  driver.perform({do: 'open-gate'}).onOutput(clients.output);
  const line = clients.connect((await cluster.leader()).name);
  const call = (method, request) => line.call(method, request, PATIENT);
  const puts = async (count) => {
    for (let done = 0; done < count; done += 10)
      await Promise.all(Array.from({length: 10}, (_, i) => call('KV/Put', {key: `k${i}`, value: `${done}${LARGE}`})));
  };
  await body({cluster, clients, line, call, puts});
  // The journal must reach the time of the last response.
  cluster.mark('done');
  await cluster.sleep('1ms');
  const {record} = await judgeServed(cluster.journal, {partBytes: 80_000});
  const path = join(folder(), 'run.json');
  writeRecord(path, record);
  copyFileSync(cluster.journal, join(dirname(path), 'journal.jsonl'));
  await cluster.discard();
  return {path, record: recordAt(path)};
}

test('old revisions, watches and leases are judged across parts, and each command reads the record', async () => {
  const {path, record} = await longRun({members: 1}, async ({cluster, line, call, puts}) => {
    await call('Lease/LeaseGrant', {id: '0000000000000007', ttl: 600});
    await call('KV/Put', {key: 'leased', value: 'a', lease: '0000000000000007'});
    const stream = line.stream('Watch/Watch');
    stream.send({create: watchCreateRequest.make({key: 'k3'})});
    await puts(60);
    await call('Lease/LeaseRevoke', {id: '0000000000000007'});
    await puts(60);
    await call('KV/Range', {key: 'leased', revision: 2});
    await call('Lease/LeaseTimeToLive', {id: '0000000000000007'});
    stream.send({create: watchCreateRequest.make({key: 'k4', startRevision: 2})});
    await cluster.eventually(() => stream.messages.flatMap(({events}) => events).length === 24);
    await call('KV/Compact', {revision: 100});
    await puts(60);
  });
  expect(record).toMatchObject({verdict: 'ok', statistics: {operationCount: 183, operationOkCount: 183}});
  expect(record.excerpt.partCount).toBeGreaterThan(5);
  expect(record.leftOut.map(({name}) => name)).not.toContain('old-revisions');
  expect(record.operations.at(-1).request.value).toMatch(/^50v{30}\.\.\. \(1002 bytes, hash \w{16}\)$/);
  expect(record.operations.length).toBeLessThan(100);
  expect(playRecord(record, path).digest).toBe(record.digest);
  expect(checkHistory(readFileSync(path, 'utf8'), {place: path})).toMatchObject({verdict: 'ok', operationCount: 183});
  expect(runView(record).head.planSummary.join()).toContain('only the operations around');
  const moment = await serveMoment(path, record.statistics.simulatedUs);
  expect(await get(moment.endpoints[0], 'k0').finally(moment.close)).toBe(`50${LARGE}`);
  rmSync(join(dirname(path), 'journal.jsonl'));
  expect(() => playRecord(record, path)).toThrow('its inputs are in its journal; put that file at');
});

test('the record has a violation in the middle of the run with its operations, and explain shrinks it', async () => {
  const {path, record} = await longRun({plant: 'stale-read'}, async ({cluster, clients, call, puts}) => {
    await puts(60);
    const [follower] = await cluster.followers();
    const reader = clients.connect(follower.name);
    await cluster.fault({kind: 'partition', on: follower});
    await call('KV/Put', {key: 'k1', value: 'new'});
    await cluster.sleep('1ms');
    await reader.call('KV/Range', {key: 'k1'}, PATIENT);
    await puts(100);
  });
  const [first] = record.findings;
  expect([record.verdict, first.rule]).toEqual(['violation', 'stale-read']);
  const named = first.operations.map((id) => record.operations.find((one) => one.id === id)?.request.kind);
  expect(named).toEqual(['range', 'put']);
  expect(checkHistory(readFileSync(path, 'utf8'), {place: path}).verdict).toBe('violation');
  const {story} = await explainCase(record, path, () => folder(), OUTPUT);
  expect(story.small.operations).toBeLessThan(6);
});

test('only the inputs that the judge cannot forget have a limit', () => {
  const put = {do: 'outside', input: {t: 'call', c: 0, id: 1, method: '/etcdserverpb.KV/Put', data: ''}};
  const excessOf = (head, first = []) => {
    const kept = new KeptInputs({served: {isObserved: true}, ...head}, 2);
    for (const input of [...first, put, put, put]) kept.add(input);
    return kept.excess;
  };
  expect(excessOf({})).toBeUndefined();
  expect(excessOf({overrides: []})).toContain('on binaries');
  expect(excessOf({}, [{do: 'new-lineage'}])).toContain('after a restore');
});
