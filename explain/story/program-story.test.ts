// The story of a program that has failed shows what was done to it, and never blames etcd.

import {expect, test} from 'vitest';
import {recordOf} from '../../library/journal/record.ts';
import {served} from '../../library/testing/through-gate.ts';
import {runView} from '../../reports/run/view-model.ts';
import {plain} from '../../reports/story/story.ts';
import {programLines} from '../../reports/story/story-text.ts';
import {mainFinding} from '../cause/failure.ts';
import {programStory} from './program-story.ts';

const SIZE = {faults: 0, steps: 0, members: 3, operations: 0, trials: 0, cpuSeconds: 0};

async function recorded(body, options = {}) {
  const run = await served({seed: 1, ...options}, body);
  return recordOf(run, {title: 't', name: 't', options: {}, seed: 1, isBroken: false});
}

function told(record) {
  const rest = {originalRun: record, command: '', original: SIZE, small: SIZE};
  const story = programStory(record, mainFinding(record), rest);
  return {story, texts: story.events.map(({text}) => plain(text))};
}

const exit = ({driver}, exitCode: number, output = '') =>
  driver.perform({do: 'end-program', program: {command: ['app', '--password=x'], exitCode, output}});

test('a lock without fencing: the expired lease, and the late write from the time at which it was sent', async () => {
  const record = await recorded(async (clients, cluster) => {
    const [holder, other] = [clients.connect('m1'), clients.connect('m2')];
    for (const key of ['released', 'lock']) {
      const {id} = await holder.call('Lease/LeaseGrant', {ttl: 2});
      await holder.call('KV/Put', {key, lease: id});
      if (key === 'released') await holder.call('Lease/LeaseRevoke', {id});
    }
    await cluster.fault({kind: 'expire-leases', at: 'locked-write'});
    const late = holder.call('KV/Put', {key: 'counter', value: 'old'}, {withinUs: 10_000_000});
    await cluster.sleep('3s');
    await other.call('KV/Put', {key: 'counter', value: 'new'});
    await late;
    cluster.driver.perform({do: 'mark', text: 'a duplicate'});
    await cluster.sleep('1s');
    exit(cluster, 1, 'one\n\ttwo\u001b\n');
  });
  const {story, texts} = told(record);
  expect(texts).toEqual([
    expect.stringMatching(/^the keep-alives of a lease \(TTL 2 s\) are held, and so is the write of counter/),
    'the lease of lock expires: etcd has had no keep-alive for its TTL of 2 s',
    expect.stringMatching(/^put counter = new overtakes a write/),
    expect.stringMatching(/^put counter = old is executed late, 4.5 s after it was sent: ok/),
    'your program (app) failed with exit code 1, after the mark "a duplicate"',
  ]);
  expect(story.picture.operations.find(({event}) => event === 3).fromUs).toBe(story.events[0].atUs);
  expect([plain(story.why), story.output]).toEqual([
    expect.stringMatching(/^etcd kept its guarantees/),
    ['one', '    two\\u001b'],
  ]);
  const {head} = runView({...record, plan: {...record.plan, served: {}}});
  expect(head.title).toBe('t seed 1: your program failed');
  expect(head.moments.map(({kind}) => kind)).toEqual(expect.arrayContaining(['expired lease', 'mark']));
  expect(JSON.stringify([head, story])).not.toContain('--password');
});

test('a pause beyond the lease: the write that follows it', async () => {
  const record = await recorded(async (clients, cluster) => {
    const holder = clients.connect('m1');
    const {id} = await holder.call('Lease/LeaseGrant', {ttl: 2});
    await holder.call('KV/Put', {key: 'lock', lease: id});
    await cluster.fault({kind: 'pause-client', hold: '4s'});
    await cluster.sleep('4100ms');
    await holder.call('KV/Put', {key: 'counter', value: 'old'});
    exit(cluster, 1);
  });
  expect(told(record).texts.slice(0, -1)).toEqual([
    expect.stringContaining('(pause-client'),
    expect.stringContaining('the lease of lock expires'),
    expect.stringMatching(/^put counter = old is sent after the pause, .* s after a lease has expired: ok/),
  ]);
});

test('a reported failure counts although the program exits with 0, and what follows it is not told', async () => {
  const record = await recorded(async (clients, cluster) => {
    const [follower] = await cluster.followers();
    const [writer, reader] = [clients.connect((await cluster.leader()).name), clients.connect(follower.name)];
    await cluster.fault({kind: 'partition', on: follower});
    await writer.call('KV/Put', {key: 'a'});
    await cluster.sleep('1ms');
    await reader.call('KV/Range', {key: 'a', serializable: true});
    cluster.driver.perform({do: 'mark', text: 'a is missing', isFailure: true});
    await cluster.sleep('1ms');
    await cluster.fault({kind: 'cut-connections'});
    exit(cluster, 0);
  });
  expect(told(record).texts).toEqual([
    expect.stringContaining('is cut off from its peers'),
    expect.stringMatching(/gets old data from m\d: not found, at revision 1; your program has seen revision 2$/),
    'your program reports a failure: a is missing',
  ]);
});

test('of what happened long before, only lasting damage is told, with its fault', async () => {
  const record = await recorded(async (clients, cluster) => {
    const line = clients.connect('m1');
    await line.call('KV/Put', {key: ''});
    await cluster.fault({kind: 'lose-response'});
    await line.call('KV/Put', {key: 'a', value: '1'});
    await cluster.sleep('1s');
    await cluster.fault({kind: 'fill-quota', hold: '1s'});
    await cluster.sleep('20s');
    exit(cluster, 2);
  });
  expect(told(record).texts).toEqual([
    expect.stringContaining('(lose-response)'),
    'put a = 1 ends with an unknown result, but it takes effect',
    'your program (app) failed with exit code 2',
  ]);
});

test('the retry of a write with an unknown result is told, with its own result', async () => {
  const record = await recorded(async (clients, cluster) => {
    const put = () => clients.connect('m1').call('KV/Put', {key: 'a', value: '1'});
    await cluster.fault({kind: 'lose-response'});
    await put();
    await cluster.sleep('100ms');
    await put();
    await cluster.sleep('1ms');
    exit(cluster, 1);
  });
  expect(told(record).texts.slice(1, -1)).toEqual([
    'put a = 1 ends with an unknown result',
    'put a = 1 is sent again: ok, revision 3',
  ]);
});

test('a mark alone is no failure', async () => {
  const record = await recorded(async (_clients, cluster) => {
    cluster.driver.perform({do: 'mark', text: 'phase 2'});
    exit(cluster, 0);
  });
  expect([record.verdict, record.program.exitCode]).toEqual(['ok', 0]);
});

test('a violation by etcd comes before the failure of the program', () => {
  const findings = ['program', 'one-vote-per-term'].map((check) => ({check, kind: 'violation'}));
  expect(mainFinding({findings} as never)?.check).toBe('one-vote-per-term');
});

test('the story has the warnings about the requests, directly below its title', async () => {
  const record = await recorded(async (_, cluster) => exit(cluster, 1));
  const {story} = told({
    ...record,
    warnings: [{check: 'program', rule: 'watch-gap', message: 'the program has missed events'}],
  });
  expect(programLines(story)[1]).toBe('A mistake in its requests (watch-gap): the program has missed events.');
});
