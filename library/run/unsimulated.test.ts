// What real etcd serves and the model does not makes a run unknown; what a release does not serve keeps its 404.
import assert from 'node:assert/strict';
import {expect, test} from 'vitest';
import {SIMULATED_METRICS} from '../../server-core/api/metrics.ts';
import {outcomeOf} from './outcome.ts';
import {runCase} from './simulate.ts';
import {simulate} from './simulate-case.ts';

async function ask(release: string, path: string, options = {}, flags = {}) {
  let status = 0;
  const run = await runCase({members: 1, release, flags}, async ({cluster}) => {
    ({status} = await cluster.members[0].http(path, options));
  });
  return {status, ...outcomeOf(run, {})};
}

test.each([
  ['3.7.1', '/v3/watch', {headers: {Upgrade: 'websocket'}}],
  ['3.4.23', '/v3', {method: 'POST'}],
  ['2.3.8', '/debug/vars', {}],
  ['3.4.23', '/config/local/log', {method: 'PUT'}],
  ['2.3.8', '/version', {method: 'OPTIONS'}],
  ['3.6.14', '//version', {}],
  ['2.3.8', '/metrics', {}],
  ['0.4.9', '/mod/v2/lock/a', {}],
  ['3.6.14', '/raft/probing', {port: 2380}],
  ['2.3.8', '/version', {port: 7001}],
])('%s: %s %j is unknown, although the case does not fail', async (release, path, options) => {
  expect(await ask(release, path, options)).toMatchObject({
    status: 501,
    verdict: 'unknown',
    reason: expect.stringContaining(`${path}: etcdsim does not simulate`),
  });
});

test.each([
  ['3.3.25', '/v3/kv/range', {}, 404],
  ['3.4.23', '/v3alpha/kv/range', {}, 404],
  ['3.5.16', '/config/local/log', {}, 404],
  ['3.6.14', '/debug/pprof/', {}, 404],
  ['3.6.14', '/health', {port: 2380}, 404],
  ['3.6.14', '/version', {port: 2380}, 200],
])('%s: %s %j is answered as by etcd', async (release, path, options, status) => {
  expect(await ask(release, path, options)).toMatchObject({status, verdict: 'ok'});
});

test('debug logging adds pages', async () => {
  expect((await ask('3.6.14', '/debug/pprof/', {}, {'log-level': 'debug'})).verdict).toBe('unknown');
});

test('an assertion about such an answer is no violation', async () => {
  const body: Parameters<typeof simulate>[1] = async ({cluster}) => {
    assert.equal((await cluster.members[0].http('//version')).status, 200);
  };
  const run = await runCase({members: 1}, body);
  expect([run.verdict, outcomeOf(run, {}).findings.map(({rule}) => rule)]).toEqual(['unknown', ['not-simulated']]);
  await expect(simulate({members: 1}, body)).rejects.toThrow('unknown: not-simulated: GET //version');
});

test('a metric that the page lacks is named', async () => {
  const run = await runCase({members: 1}, async ({cluster}) => {
    const {body} = await cluster.members[0].http('/metrics');
    assert.match(body, /etcd_server_has_leader/);
    assert.match(body, /etcd_disk_wal_fsync_duration_seconds_bucket/);
    assert.match(body, /etcd_disk_backend_defrag_duration_seconds/);
  });
  expect(outcomeOf(run, {})).toMatchObject({
    verdict: 'unknown',
    findings: [{message: expect.stringContaining('the metric etcd_disk_backend_defrag_duration_seconds')}],
  });
});

const expectMetric = (page: string, name: string): void => assert.match(page, new RegExp(name));

test('a missing metric counts wherever the case has its name, and a run that passes says that some are missing', async () => {
  const name = ['go', 'goroutines'].join('_');
  const missing = await runCase({members: 1}, async ({cluster}) => {
    expectMetric((await cluster.members[0].http('/metrics')).body, name);
  });
  expect(missing.verdict).toBe('unknown');
  const passed = await runCase({members: 1}, async ({cluster}) => {
    const unused = 'go_goroutines';
    expect((await cluster.members[0].http('/metrics')).body, unused).toContain('etcd_server_has_leader');
  });
  expect([passed.verdict, passed.leftOut.map((one) => one.name)]).toEqual(['ok', expect.arrayContaining(['metrics'])]);
});

test('the list of simulated metrics is that of the pages', async () => {
  const names = new Set<string>();
  for (const release of ['3.4.23', '3.7.1']) {
    await runCase({members: 3, release, flags: {metrics: 'extensive'}}, async ({cluster}) => {
      await cluster.sleep('8s');
      await cluster.members[1]?.restart();
      await cluster.healthy();
      const {body} = await cluster.members[0].http('/metrics');
      for (const [, name = ''] of body.matchAll(/^# TYPE (\w+)/gm)) names.add(name);
    });
  }
  expect([...names].sort()).toEqual(SIMULATED_METRICS);
});
