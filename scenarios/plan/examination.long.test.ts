// The checks of real processes. Each finding comes from a public bug of the release.
import {readFileSync} from 'node:fs';
import {describe, expect, test} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {findBuilds} from '../../cluster/engines/binary/find-builds.ts';
import {onBuilds} from '../../history/engine.ts';
import {notesAbout} from '../../history/notes.ts';
import {runStored} from '../testing/plans.ts';

const FOLDERS = {'3.5.16': findRealBinaries().get('3.5.16'), '3.7.5': findCurrentBinaries().get('3.7.5')};
const SECOND = 1_000_000;
const M1 = {who: 'named', names: ['m1']};

const call = (rpc, request = {}, more = {}) => ({op: 'call', rpc, request, ...more});
const sleep = (ms) => ({op: 'sleep', us: ms * 1_000});
const turn = (plus) => ({$: 'turn', plus});
const onWatchStream = (request, more = {}) => ({op: 'send', rpc: 'Watch/Watch', stream: 0, request, ...more});
const connect = (listener, sends, then = 'read') => ({op: 'connect', listener, sends, then});

const engineOf = (release) => onBuilds(findBuilds([{path: FOLDERS[release], place: release}]));

function planOf(release, calls, {memberCount = 1, ...parts} = {}) {
  return {
    cluster: {release, memberCount, electionTicks: 5},
    traffic: {clientCount: 1, operationsPerSecond: 0.5, watcherCount: 0},
    checksProcesses: true,
    requests: [{atUs: 1.5 * SECOND, target: M1, calls}],
    safetyUs: 3 * SECOND,
    ...parts,
  };
}

const run = (release, ...rest) => runStored(planOf(release, ...rest), {seed: 1, engine: engineOf(release)});

const rulesOf = (findings = []) => findings.map(({rule}) => rule);
const leftOutIn = ({leftOut}) => leftOut.map(({name}) => name);

/** The member cannot send its responses, so the cancellations fill a queue. Then the stream ends. */
const CANCELLED_UNREAD = [
  onWatchStream({create_request: {key: 'a', watch_id: turn(1)}}, {times: 40, windowBytes: 16_384}),
  call('KV/Put', {key: 'a', value: {$: 'repeat', text: 'c', count: 8_000}}, {times: 4}),
  sleep(250),
  onWatchStream({cancel_request: {watch_id: turn(1)}}, {times: 40}),
  sleep(50),
  {op: 'close', rpc: 'Watch/Watch', stream: 0, how: 'cancel'},
];
const ENABLE_AUTH = [
  call('Auth/UserAdd', {name: 'root', password: 'pw'}),
  call('Auth/UserGrantRole', {user: 'root', role: 'root'}),
  call('Auth/AuthEnable'),
  call('Auth/Authenticate', {name: 'root', password: 'pw'}),
];
const HALF_HEADER = connect('client', ['GET /health HTTP/1.1\r\nHost: localhost\r\n']);
const IDLE = {examination: {awaitsTasks: true, awaitsIdleConnections: true}};
const HUGE = 16 * 2 ** 20;
const hugePost = (listener, path, beginning = '') =>
  connect(listener, [
    `POST ${path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${HUGE + beginning.length}\r\n\r\n${beginning}`,
    {text: 'a', count: HUGE},
  ]);

describe.runIf(Object.values(FOLDERS).every(Boolean))('the checks of processes', () => {
  test('pass on a release with the fixes, and change neither the history nor its digest', () => {
    const calls = [...CANCELLED_UNREAD, HALF_HEADER, hugePost('peer', '/leases')];
    const record = run('3.7.5', calls, {memberCount: 3});
    expect(rulesOf(record.findings)).toEqual([]);
    expect(record.verdict).toBe('ok');
    for (const name of ['processes', 'services', 'leaks']) expect(leftOutIn(record)).not.toContain(name);
    expect(run('3.7.5', calls, {memberCount: 3}).digest).toBe(record.digest);
  });

  test('name the goroutine that leaks, and the action (#18739)', () => {
    const {findings} = run('3.5.16', CANCELLED_UNREAD);
    const leak = findings.find(({rule}) => rule === 'goroutines-leak');
    expect(leak.message).toMatch(/^m1 keeps 1 more goroutine, started by v3rpc.watchServer.Watch, .*Watch\/Watch/);
    expect(leak.stack).toContain('recvLoop');
  });

  test('find a leak that is older than their first look at a member that was started again', () => {
    const requests = [
      {atUs: SECOND, target: M1, calls: [call('KV/Put', {key: 'a'})]},
      // The member takes the connection long before it is ready.
      {atUs: 1.65 * SECOND, target: M1, calls: CANCELLED_UNREAD},
    ];
    const faults = [{kind: 'kill', atUs: 1.5 * SECOND, durationUs: 10_000, target: M1}];
    expect(rulesOf(run('3.5.16', [], {requests, faults}).findings)).toContain('goroutines-leak');
  });

  test('only warn of a timeout and a limit that came with a later release (#22128, #22132)', () => {
    const {verdict, warnings} = run('3.5.16', [HALF_HEADER, hugePost('peer', '/leases')], IDLE);
    expect([verdict, rulesOf(warnings).sort()]).toEqual(['ok', ['idle-connection-kept', 'request-without-limit']]);
  });

  test('find that a release which has promised them lacks them, in one run', () => {
    const [build] = Object.values(findBuilds([{path: FOLDERS['3.5.16'], place: '3.5.16'}]));
    const plan = planOf('3.5.33', [HALF_HEADER, hugePost('peer', '/leases')]);
    const {findings} = runStored(plan, {seed: 1, engine: onBuilds({'3.5.33': build})});
    expect(rulesOf(findings).sort()).toEqual(['half-request-kept', 'request-kept-in-memory']);
    const ofPeers = findings.filter(({message}) => message.endsWith('etcd trusts its peers'));
    expect(rulesOf(ofPeers)).toEqual(['request-kept-in-memory']);
  });

  test('pass if a member is killed while it gets half a request', () => {
    const slowly = connect('client', ['GET /health HTTP/1.1\r\n', ...Array(50).fill('Accept: */*\r\n')]);
    const faults = [{kind: 'kill', atUs: 1.7 * SECOND, durationUs: SECOND, target: M1}];
    const {verdict, findings, timeline} = run('3.7.5', [slowly], {faults});
    expect([verdict, rulesOf(findings)]).toEqual(['ok', []]);
    expect(notesAbout(timeline, 'connection')).toHaveLength(1);
  });

  test('pass if a member is killed just after it has taken the connection of a huge request', () => {
    const calls = [hugePost('peer', '/leases')];
    const [{atUs}] = notesAbout(run('3.7.5', calls).timeline, 'connection');
    const faults = [{kind: 'kill', atUs: atUs - 50, durationUs: SECOND, target: M1}];
    const {verdict, findings, timeline} = run('3.7.5', calls, {faults});
    expect([verdict, rulesOf(findings)]).toEqual(['ok', []]);
    const stop = timeline.find(({kind}) => kind === 'stop');
    expect(notesAbout(timeline, 'connection')[0].atUs).toBeGreaterThan(stop.atUs);
  });

  test('wait for a member that has a long election timeout', () => {
    const cluster = {release: '3.7.5', memberCount: 3, tickMs: 3_000, electionTicks: 10};
    const parts = {cluster, livenessUs: 300 * SECOND, examination: {awaitsTasks: false}};
    const record = run('3.7.5', [], parts);
    expect(rulesOf(record.findings)).toEqual([]);
    for (const name of ['processes', 'duties']) expect(leftOutIn(record)).not.toContain(name);
  });

  test('let a deposed leader keep the WAL files that follow its replaced entries', () => {
    const puts = (count, more) =>
      Array.from({length: count}, () =>
        call('KV/Put', {key: 'a', value: {$: 'repeat', text: 'v', count: 5_000}}, more),
      );
    const cluster = {
      release: '3.7.5',
      memberCount: 3,
      electionTicks: 5,
      snapshotCount: 3,
      goVariables: {'wal.SegmentSizeBytes': 4_096},
    };
    const leadsM1 = call('Maintenance/MoveLeader', {targetID: {$: 'member', index: 0}});
    const requests = [
      {atUs: 1.5 * SECOND, target: {who: 'leader'}, calls: [leadsM1]},
      {atUs: 2_010_000, target: M1, calls: puts(60, {timeoutUs: 5_000})},
      {atUs: 4.5 * SECOND, target: M1, calls: puts(15)},
    ];
    const cut = {kind: 'partition', shape: 'isolate', clientsToo: false, loses: true};
    const faults = [{...cut, atUs: 2 * SECOND, durationUs: 2 * SECOND, target: M1}];
    const examination = {awaitsTasks: true, member: 'm1'};
    const record = run('3.7.5', [], {cluster, requests, faults, examination, safetyUs: 5.5 * SECOND});
    expect(rulesOf(record.findings)).toEqual([]);
    for (const name of ['processes', 'duties']) expect(leftOutIn(record)).not.toContain(name);
  });

  test('wait for a stall that outlasts its fault', () => {
    const stall = {name: 'lease.(*lessor).revokeExpiredLeases', how: 'stall', afterHits: 1, delayUs: 40 * SECOND};
    const faults = [{kind: 'function', ...stall, oneIn: 1, pick: 0, atUs: SECOND, durationUs: SECOND, target: M1}];
    const record = run('3.7.5', [], {faults, examination: {awaitsTasks: true}});
    expect(record.timeline.some(({about}) => about?.kind === 'function-hit')).toBe(true);
    expect(rulesOf(record.findings)).toEqual([]);
    for (const name of ['processes', 'duties']) expect(leftOutIn(record)).not.toContain(name);
  });

  test('only warn of a limit that etcd has never promised (#21651)', () => {
    const {verdict, warnings} = run('3.7.5', [hugePost('client', '/v3/kv/range', '{"key":"')]);
    expect([verdict, rulesOf(warnings)]).toEqual(['ok', ['request-without-limit']]);
  });

  test('find a service that hangs while KV works (#20716)', () => {
    const plan = JSON.parse(
      readFileSync(new URL('../cases/lock-service-hangs-20716.plan.json', import.meta.url), 'utf8'),
    );
    const {findings} = runStored(plan, {seed: 1, engine: engineOf('3.7.5')});
    expect(findings).toMatchObject([{rule: 'service-hangs', message: expect.stringContaining('Lock of m1')}]);
    expect(findings[0].stack).toContain('v3lock');
  });

  test.each([
    ['without', []],
    ['with', ENABLE_AUTH],
  ])('warn of reads that wait for the log, %s users (#22214)', (_, calls) => {
    const faults = [
      {kind: 'block-log', atUs: 2 * SECOND, durationUs: 2 * SECOND, target: {who: 'followers', count: 1}},
      {kind: 'clog', atUs: 2.15 * SECOND, durationUs: 300_000, target: {who: 'leader'}},
    ];
    const {warnings} = run('3.7.5', [sleep(1), ...calls], {memberCount: 3, faults, safetyUs: 4.5 * SECOND});
    expect(rulesOf(warnings)).toEqual(['read-waits-for-log']);
  });

  test('end a run whose stream has no end (#22125)', () => {
    const fault = {
      kind: 'disk-error',
      file: 'db',
      call: 'read',
      oneIn: 1,
      atUs: SECOND,
      durationUs: SECOND,
      target: M1,
    };
    const {findings} = run('3.7.5', [call('Maintenance/Snapshot')], {faults: [fault]});
    expect(rulesOf(findings)).toEqual(['stream-without-end']);
  });

  test('say that the model has no processes to check', () => {
    const plan = {cluster: {release: '3.7.5', memberCount: 1}, checksProcesses: true, safetyUs: SECOND};
    expect(leftOutIn(runStored(plan, {seed: 1}))).toContain('processes');
  });
});
