import {describe, expect, it} from 'vitest';
import {findBuildWithDriver} from '../../cluster/engines/binary/driver/testing/with-driver.ts';
import {onBuilds} from '../../history/engine.ts';
import {INTERMEDIARIES} from '../../history/through.ts';
import {parsePlan} from './plan.ts';
import {runPlan} from './run-plan.ts';

const build = await findBuildWithDriver('3.7.5');
const older = await findBuildWithDriver('3.6.18');

const call = (rpc, request = {}, more = {}) => ({op: 'call', rpc, request, ...more});
const put = (value) => call('KV/Put', {key: 'a', value});
const sleep = (ms) => ({op: 'sleep', us: ms * 1_000});
const watch = {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: 'a'}}};
const lease = {$: 'lease', slot: 0};
const grant = (TTL) => call('Lease/LeaseGrant', {TTL}, {bind: {kind: 'lease', slot: 0}});
const renew = {op: 'send', rpc: 'Lease/LeaseKeepAlive', stream: 0, request: {ID: lease}};
const M1 = {who: 'named', names: ['m1']};
const REPLICA = {who: 'replica', number: 1};

function run(through, calls, {faults = [], steps = [], memberCount = 1, safetyUs = 3_000_000, of = build} = {}) {
  const plan = parsePlan({
    planVersion: 1,
    cluster: {release: of.version, memberCount, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
    through,
    requests: [{atUs: 1_500_000, target: M1, calls}],
    faults,
    steps,
    safetyUs,
  });
  const lines = [];
  const log = ({member, line}) => void (member === through.program && lines.push(line));
  return {...runPlan(plan, {engine: onBuilds({[of.version]: of}), seed: 1, log}).record, lines};
}

const listed = ({operations}) => operations.filter(({client}) => client >= 5_000);
const valuesSeen = ({watches}) => watches[0].entries.flatMap(({events = []}) => events.map(({value}) => value));
const faultsOf = ({timeline}) => timeline.flatMap((event) => (event.kind === 'fault' ? [event.fault] : []));
const DRIVER = {program: 'clientv3'};

describe.skipIf(build === undefined)('requests through a client or proxy of etcd', () => {
  it('finds a snapshot without an end through the driver too (#22125)', () => {
    const fault = {
      kind: 'disk-error',
      file: 'db',
      call: 'read',
      oneIn: 1,
      atUs: 1_400_000,
      durationUs: 200_000,
      target: M1,
    };
    const {findings} = run(DRIVER, [call('Maintenance/Snapshot')], {faults: [fault]});
    expect(findings.map(({rule}) => rule)).toEqual(['stream-without-end']);
  });

  it.each(INTERMEDIARIES)('records each call through %s once, and repeats the run', (program) => {
    const calls = [watch, sleep(50), put('1'), call('KV/Range', {key: 'a'})];
    const record = run({program}, calls);
    expect(record).toMatchObject({verdict: 'ok', through: program});
    const member = program === 'grpc-proxy' ? '' : 'm1';
    expect(listed(record).map(({outcome}) => outcome.response?.member)).toEqual([member, member]);
    expect(valuesSeen(record)).toEqual(['1']);
    expect(run({program}, calls).digest).toBe(record.digest);
  });

  it('asks grpc-proxy for one watch at a time, so that each response has its request', () => {
    const other = {...watch, request: {create_request: {key: 'b'}}};
    const record = run({program: 'grpc-proxy'}, [watch, other, sleep(50), put('1')]);
    const [first, second] = record.watches;
    expect(second.openedUs).toBeGreaterThanOrEqual(first.entries[0].atUs);
    expect(valuesSeen(record)).toEqual(['1']);
  });

  it('takes the negative TTL with which grpc-proxy answers for a revoked lease as its end', () => {
    const record = run({program: 'grpc-proxy'}, [
      grant(60),
      call('Lease/LeaseRevoke', {ID: lease}),
      renew,
      sleep(1_200),
    ]);
    expect(record.findings).toEqual([]);
    expect(new Set(record.leases.find(({ttl}) => ttl === 60).renewals.map(({ttl}) => ttl))).toEqual(new Set([0]));
  });

  it('gives the client all endpoints, and names the member that has answered', () => {
    const record = run(DRIVER, ['1', '2', '3', '4', '5', '6'].map(put), {memberCount: 3});
    expect(record.verdict).toBe('ok');
    expect(new Set(listed(record).map(({outcome}) => outcome.response.member))).toEqual(new Set(['m1', 'm2', 'm3']));
  });

  it.each([build, older].filter(Boolean))('has the client of $version resume a watch after a crash', (of) => {
    const faults = [{kind: 'kill', atUs: 1_700_000, durationUs: 100_000, target: M1}];
    const record = run(DRIVER, [watch, sleep(50), put('1'), sleep(1_000), put('2')], {faults, of, safetyUs: 4_000_000});
    expect(record.verdict).toBe('ok');
    expect(valuesSeen(record)).toEqual(['1', '2']);
  });

  it('has the client resume a watch whose streams are refused', () => {
    const faults = [{kind: 'refuse-streams', atUs: 1_700_000, durationUs: 500_000, target: M1}];
    const record = run(DRIVER, [watch, sleep(300), put('1')], {faults});
    expect(record.verdict).toBe('ok');
    expect(record.lines.filter((line) => line.includes('REFUSED_STREAM')).length).toBeGreaterThan(5);
    expect(valuesSeen(record)).toEqual(['1']);
  });

  it('shows a lost response as a write with an unknown outcome, which is not repeated', () => {
    const faults = [{kind: 'lose-response', at: 'write', afterHits: 1, atUs: 0, durationUs: 3_000_000, target: M1}];
    const record = run(DRIVER, [put('1'), sleep(200), call('KV/Range', {key: 'a'})], {faults});
    expect(record.verdict).toBe('ok');
    expect(listed(record).map(({outcome}) => outcome)).toMatchObject([
      {kind: 'error', effect: 'unknown'},
      {response: {kvs: [{value: '1', version: 1}]}},
    ]);
  });

  it('relays what the client cannot express, and makes locks with the package concurrency', () => {
    const withId = call('Lease/LeaseGrant', {TTL: 60, ID: 77}, {bind: {kind: 'lease', slot: 0}});
    const record = run(DRIVER, [withId, call('Lock/Lock', {name: 'l', lease})]);
    expect(record.verdict).toBe('ok');
    expect(record.finalStates[0].kvs.map(({key}) => key)).toContain('l/4d');
    expect(record.lines.join()).toContain('"event":"keeping"');
  });

  it('logs in again with the name and the password when a change has ended the token', () => {
    const users = [
      call('Auth/UserAdd', {name: 'root', password: 'pw'}),
      call('Auth/UserGrantRole', {user: 'root', role: 'root'}),
      call('Auth/AuthEnable'),
    ];
    const change = call('Auth/UserChangePassword', {name: 'root', password: 'pw'});
    const record = run(DRIVER, [...users, put('1'), change, put('2')]);
    expect(record.verdict).toBe('ok');
    expect(listed(record).at(-1)).toMatchObject({user: 'root', outcome: {kind: 'ok'}});
    const {callUs: firstUs} = listed(record).findLast(({request}) => request.value === '1');
    const logins = record.calls.filter(({method}) => method === 'Auth/Authenticate');
    expect(logins.filter(({callUs}) => callUs > firstUs && callUs < firstUs + 200_000)).toEqual([]);
    expect(record.leftOut.map(({name}) => name)).toContain('tokens-of-client');
  });

  it('knows the renewals that KeepAlive sends by itself', () => {
    const calls = [grant(2), call('KV/Put', {key: 'a', lease}), renew, sleep(14_000), call('KV/Range', {key: 'a'})];
    const record = run({...DRIVER, flags: {'keep-alive': 'true'}}, calls, {safetyUs: 16_000_000});
    expect(record.verdict).toBe('ok');
    expect(listed(record).at(-1).outcome.response.kvs).toHaveLength(1);
  });

  it('finds that 3.7.5 renews a lease after a lost leader has closed its channel (#22094)', () => {
    const others = {kind: 'kill', target: {who: 'followers', count: 2}};
    const record = run({...DRIVER, flags: {'keep-alive': 'true'}}, [grant(6), {...renew, requireLeader: true}], {
      faults: [{...others, atUs: 2_000_000, durationUs: 2_000_000}],
      memberCount: 3,
      safetyUs: 4_500_000,
    });
    expect(record.findings.map(({rule}) => rule)).toEqual(['abandoned-lease-renewed']);
  });

  it.each(['clientv3', 'grpc-proxy'])('stalls goroutines of %s, and starts it again after a kill', (program) => {
    const faults = [
      {kind: 'stalls', at: 'locks', oneIn: 1, pick: 0, delayUs: 1_000, atUs: 0, durationUs: 3_000_000, target: REPLICA},
      {kind: 'kill', atUs: 2_000_000, durationUs: 100_000, target: REPLICA},
    ];
    const record = run({program}, [watch, put('1'), sleep(1_000), put('2')], {faults});
    expect(record.verdict).toBe('ok');
    expect(faultsOf(record)).toEqual(expect.arrayContaining(['stalls', 'kill']));
    expect(record.timeline.some(({member, about}) => member === program && about?.kind === 'stalls')).toBe(true);
    expect(listed(record).at(-1).outcome.kind).toBe('ok');
  });

  it('tells grpc-proxy where it listens, without which that of 3.6.18 exits after five seconds', () => {
    expect(run({program: 'grpc-proxy'}, [put('1')], {safetyUs: 7_000_000, of: older}).findings).toEqual([]);
  });

  it('ends a group when the traffic is paused, because a gateway would take it to the restored cluster', () => {
    const calls = Array.from({length: 1_000}, (_, at) => [put(`${at}`), sleep(1)]).flat();
    const steps = [
      {kind: 'wait', us: 1_600_000},
      {kind: 'traffic', flow: 'pause'},
      {kind: 'snapshot-save', member: 'm1'},
      {kind: 'snapshot-restore', members: ['m2'], release: build.version},
      {kind: 'wait-healthy'},
      {kind: 'traffic', flow: 'resume'},
    ];
    const record = run({program: 'gateway'}, calls, {steps});
    expect(record.findings).toEqual([]);
    expect(listed(record).filter(({callUs}) => callUs > 1_700_000)).toEqual([]);
  });

  it('reports a proxy that exits and never serves, and judges the members all the same', () => {
    const record = run({program: 'gateway', flags: {'listen-addr': 'nowhere'}}, [put('1')]);
    expect(record.findings.map(({rule, program}) => [rule, program])).toEqual([
      ['intermediary-exited', 'gateway'],
      ['intermediary-unavailable', 'gateway'],
    ]);
    expect(record.finalStates).toHaveLength(1);
  });

  it('takes a flag that the program lacks for a mistake of the user', () => {
    expect(() => run({...DRIVER, flags: {colour: 'red'}}, [put('1')])).toThrow(/clientv3 rejects its flags.*colour/);
  });
});
