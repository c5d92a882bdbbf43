import {describe, expect, it} from 'vitest';
import {findBuildWithDriver} from '../../cluster/engines/binary/driver/testing/with-driver.ts';
import {onBuilds} from '../../history/engine.ts';
import {INTERMEDIARY_CLIENT, packageCallsIn} from '../../history/package-calls.ts';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

const build = await findBuildWithDriver('3.7.5');

const call = (rpc, request, more = {}) => ({op: 'call', rpc, request, ...more});
const put = (key, value) => call('KV/Put', {key, value});
const pause = {op: 'sleep', us: 50_000};

function run(name, calls) {
  const plan = parsePlan({
    planVersion: 1,
    cluster: {release: build.version, memberCount: 1, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
    through: {program: 'clientv3', flags: {package: name}},
    requests: [{atUs: 1_500_000, target: {who: 'all'}, calls}],
    safetyUs: 2_500_000,
  });
  const lines = [];
  const log = ({line}) => void lines.push(line);
  const {record} = runPlan(plan, {engine: onBuilds({[build.version]: build}), seed: 1, log});
  expect(record.findings).toEqual([]);
  expect(record.leftOut.map(({name}) => name)).not.toContain('packages');
  return {...record, lines};
}

const responses = ({operations}) =>
  operations.filter(({client}) => client > INTERMEDIARY_CLIENT).map(({outcome}) => outcome.response);
const logged = ({calls}, wanted) => calls.filter(({method}) => method === wanted).map(({request}) => request);

describe.skipIf(build === undefined)('requests through a package of the client', () => {
  it('shows the keys of a namespace with their prefix', () => {
    const watch = {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: 'k/1'}}};
    const record = run('namespace', [
      watch,
      pause,
      put('k/1', '1'),
      put('k0', '2'),
      call('KV/Range', {key: 'k/\0', range_end: 'k0'}),
    ]);
    expect(responses(record).at(-1).kvs).toMatchObject([{key: 'k/1'}]);
    expect(record.watches[0].entries.flatMap(({events = []}) => events)).toMatchObject([{key: 'k/1'}]);
  });

  it('shows the keys of a lease, inside and outside of the namespace', () => {
    const lease = {$: 'lease', slot: 0};
    const grant = call('Lease/LeaseGrant', {TTL: 60}, {bind: {kind: 'lease', slot: 0}});
    const puts = ['a', 'k0'].map((key) => call('KV/Put', {key, lease}));
    const {calls, lines} = run('namespace', [grant, ...puts, call('Lease/LeaseTimeToLive', {ID: lease, keys: true})]);
    expect(calls.find(({request}) => request.keys === true).outcome.response.keys).toEqual(['a', 'k0']);
    expect(lines.join()).toContain('"event":"lease-keys"');
  });

  it('makes the responses to optimistic writes and lists from the results of kubernetes', () => {
    const key = 'k/a';
    const compare = [{key, target: 'MOD', result: 'EQUAL', mod_revision: 0}];
    const create = call('KV/Txn', {
      compare,
      success: [{request_put: {key, value: '1'}}],
      failure: [{request_range: {key}}],
    });
    const record = run('kubernetes', [
      create,
      create,
      call('KV/Range', {key: 'k/', range_end: 'k0', count_only: true}),
    ]);
    expect(responses(record)).toMatchObject([{succeeded: true}, {responses: [{kvs: [{key}]}]}, {count: 1}]);
  });

  it('follows the revisions of ordering', () => {
    const {lines} = run('ordering', [call('KV/Range', {key: 'a', serializable: true})]);
    expect(lines.join()).toMatch(/"event":"ordered".*"revision":\d/);
  });

  it('records the writes of leasing as operations, and its cached reads beside them', () => {
    // The driver gives all of these requests to the same instance.
    const read = call('KV/Range', {key: '/leasing/a'});
    const record = run('leasing', [read, ...['1', '4'].flatMap((value) => [put('/leasing/a', value), read])]);
    expect(
      packageCallsIn(record.calls)
        .flatMap(({response}) => response.kvs ?? [])
        .map(({value}) => value),
    ).toEqual(['1', '4']);
    expect(responses(record)).toEqual([]);
    expect(JSON.stringify(record.operations)).toContain('/leasing-owners/leasing/a');
  });

  it('has STM repeat a transaction that another has overtaken', () => {
    const success = [
      {request_range: {key: '/stm/a'}},
      {request_put: {key: '/stm/a', value: {$: 'numbered', text: 'v'}}},
    ];
    const attempts = logged(run('stm', [call('KV/Txn', {success}, {times: 3})]), 'stm/attempt');
    expect(attempts.filter(({committedAt}) => committedAt !== undefined)).toHaveLength(3);
    expect(attempts.length).toBeGreaterThan(3);
  });

  it('sees an endpoint of naming in the list, the channel and the resolver', () => {
    const record = run('naming', [
      put('/naming/service/a', 'host:1'),
      pause,
      call('KV/Range', {key: '/naming/service/'}),
    ]);
    const views = logged(record, 'naming/endpoints').filter(({endpoints}) => endpoints[0]?.address === 'host:1');
    expect(new Set(views.map(({source}) => source))).toEqual(new Set(['List', 'NewWatchChannel', 'resolver']));
  });

  it('names the packages of the build if it lacks the one in the plan', () => {
    expect(() => run('colour', [put('a', '1')])).toThrow(/rejects its flags.*this build has .*leasing/);
  });
});
