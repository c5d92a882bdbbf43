// The parts that follow a run, with members that no release has. scenarios/plan/examination.long.test.ts has real ones.
import {afterEach, describe, expect, test, vi} from 'vitest';
import {Signal} from '../../base/env/fiber.ts';
import {NO_MEMBER} from '../../base/ids.ts';
import {Random} from '../../base/random.ts';
import {rpcNameOf} from '../../base/rpcs.ts';
import {waitsFor} from '../../cluster/setup/waits.ts';
import {ERR_NO_SPACE, ERR_TIMEOUT, ERR_USER_EMPTY} from '../../server-core/rpctypes/errors.ts';
import {Bench} from '../../sim/testing/run-fibers.ts';
import {auditAfterRun} from './after-run.ts';
import {Auditor} from './auditor.ts';
import {AuditorAfterRun} from './auditor-after-run.ts';
import {auditSizes} from './database-sizes.ts';
import {expectEqual} from './expect.ts';
import {auditLoneMember} from './lone-member.ts';
import {PART_TABLE} from './part-table.ts';
import {auditPages} from './probes.ts';
import {shutDown} from './shutdown.ts';

const ROWS = {...PART_TABLE};

function setTable(rows) {
  for (const name of Object.keys(PART_TABLE)) delete PART_TABLE[name];
  Object.assign(PART_TABLE, rows);
}

// Quick tests share their modules.
afterEach(() => {
  vi.restoreAllMocks();
  setTable(ROWS);
});

const SECOND = 1_000_000;

function* atOnce(value) {
  yield* [];
  return value;
}

/** `answer` returns the response to a call, or its error. */
function clusterWith({answer, status = () => 200, electionUs = SECOND, voters = ['m1'], spec, exits = true}) {
  const bench = new Bench();
  const {clock} = bench;
  vi.spyOn(Auditor.prototype, 'awaitPage').mockImplementation((_, path) => atOnce({status: status(path)}));
  vi.spyOn(Auditor.prototype, 'clientOf').mockImplementation(({token}) => ({
    call(call) {
      const given = answer(rpcNameOf(call.method), {...call, token, nowUs: clock.monotonicUs()});
      return atOnce('code' in given ? given : {kind: 'ok', response: given});
    },
  }));
  const env = {
    clock,
    random: Random.fromSeed(1),
    choose: (count) => bench.choose(count),
    spawn: (_, fiber) => bench.spawn(fiber),
  };
  const waits = waitsFor({heartbeatUs: electionUs / 10, electionUs, writeUs: 0, tokenUs: 0});
  const member = {name: 'm1', isUp: true, isWanted: true, hold: () => undefined};
  const members = {everyone: [], named: () => member, ended: new Signal(), stop: () => (member.isUp = !exits)};
  const frame = (name) => ({name, file: 'a.go', line: 1});
  const stuck = {
    createdBy: frame('osutil.HandleInterrupts'),
    isWaiting: true,
    stack: () => [frame('embed.stopServers')],
  };
  const port = {machines: {machine: () => ({inspector: {process: {goroutines: () => [stuck]}}})}};
  const examining = {
    site: {env, waits, members, port, requester: {disconnect: () => undefined}},
    choices: {awaitsTasks: false},
    result: {findings: [], leftOut: []},
    begin: () => undefined,
    measureHoldings: atOnce,
  };
  const cluster = {
    recorder: {operations: [], root: {name: 'root', password: 'pw'}},
    waits,
    running: () => voters,
    specOf: () => ({release: '3.6.14', flags: {}, ...spec}),
  };
  return {bench, examining, cluster};
}

const namesOf = (findings) => findings.map(({rule, detail}) => `${rule}: ${detail}`);

function findingsOf(part, script) {
  const {bench, examining, cluster} = clusterWith(script);
  const auditor = new AuditorAfterRun(examining, cluster);
  bench.finish(auditor.ifPossible(part(auditor)));
  return auditor.findings;
}

/** Makes a whole examination with one part. */
function outcomeOf(stage, run, script) {
  setTable({part: {afterRun: stage, run}});
  const {bench, examining, cluster} = clusterWith(script);
  bench.finish(auditAfterRun(examining, cluster));
  const {findings, leftOut} = examining.result;
  return {rules: findings.map(({rule}) => rule), leftOut};
}

describe('a part that follows a run', () => {
  function* expectOneKey(auditor) {
    const {count} = yield* auditor.ask('KV/Range', {key: 'a'});
    expectEqual('count', 'the number of keys', count, 1);
  }
  const outcomeWith = (ofRange) =>
    outcomeOf('first', expectOneKey, {
      answer: (rpc, call) => (rpc === 'KV/Range' ? ofRange(call) : {alarms: [], token: 'of root'}),
    });

  test('repeats a call until it is answered, and logs in if it must', () => {
    const ofRange = ({nowUs, token}) =>
      nowUs < SECOND ? ERR_TIMEOUT : token === 'of root' ? {count: 1} : ERR_USER_EMPTY;
    expect(outcomeWith(ofRange)).toEqual({rules: [], leftOut: []});
  });

  test('is left out if the cluster rejects a call', () => {
    expect(outcomeWith(() => ERR_NO_SPACE)).toEqual({rules: [], leftOut: ['services']});
  });

  test('can have the expectations of any audit', () => {
    expect(outcomeWith(() => ({count: 2}))).toEqual({rules: ['audit-wrong-value'], leftOut: []});
  });
});

test('a page that fails counts only if the cluster has no alarm before and after', () => {
  const outcomeWith = (...counts) =>
    outcomeOf('without alarm', auditPages, {answer: () => ({alarms: Array(counts.shift())}), status: () => 404});
  expect(outcomeWith(0, 0)).toEqual({rules: ['route-fails'], leftOut: []});
  expect(outcomeWith(1)).toEqual({rules: [], leftOut: ['duties']});
  expect(outcomeWith(0, 1)).toEqual({rules: [], leftOut: ['duties']});
});

test('a member that serves the v2 API need not have the probes', () => {
  const status = (path) => (path === '/livez' ? 404 : 200);
  const failuresWith = (flags) => namesOf(findingsOf(auditPages, {status, spec: {release: '3.5.16', flags}}));
  expect(failuresWith({})).toEqual(['route-fails: /livez']);
  expect(failuresWith({'enable-v2': 'true'})).toEqual([]);
});

test('the size in use may exceed the size while the database changes, but not for ever', () => {
  const failuresWith = (...sizes) =>
    namesOf(
      findingsOf(auditSizes, {answer: () => ({dbSize: sizes.length > 1 ? sizes.shift() : sizes[0], dbSizeInUse: 2})}),
    );
  expect(failuresWith(1, 1, 2)).toEqual([]);
  expect(failuresWith(1)).toEqual(['field-contradicts-documentation: dbSizeInUse']);
});

test.each([
  [true, []],
  [false, [{rule: 'shutdown-hangs', stack: expect.stringContaining('embed.stopServers')}]],
])('a member that exits after SIGTERM: %s', (exits, findings) => {
  expect(findingsOf(shutDown, {exits})).toMatchObject(findings);
});

describe('a member without a quorum', () => {
  function isLocal(rpc, {request, requiresLeader}) {
    if (rpc === 'Cluster/MemberList') return !request.linearizable;
    const ranges = rpc === 'KV/Txn' ? [...request.success, ...request.failure].map((one) => one.request) : [request];
    return !requiresLeader && ranges.every(({serializable}) => serializable);
  }

  /** It names a leader for some time, and then answers the calls that `answers` accepts. */
  function failuresOf({electionUs = SECOND, leaderUs = 2 * electionUs, answers = isLocal}) {
    function answer(rpc, call) {
      // The peers still run.
      if (call.nowUs < SECOND / 10) return {};
      if (rpc === 'Maintenance/Status') return {leader: call.nowUs < leaderUs ? '1' : NO_MEMBER};
      return answers(rpc, call) ? {} : ERR_TIMEOUT;
    }
    return namesOf(findingsOf(auditLoneMember, {answer, electionUs, voters: ['m1', 'm2']}));
  }

  test.each([1, 30, 50])('may name its leader for two election timeouts of %i s', (seconds) => {
    expect(failuresOf({electionUs: seconds * SECOND})).toEqual([]);
  });

  test('but not for ever', () => {
    const failures = failuresOf({leaderUs: Number.POSITIVE_INFINITY});
    expect(failures).toEqual(['answered-without-quorum: a Status that names a leader']);
  });

  test('answers a serializable read', () => {
    expect(failuresOf({answers: () => false})).toEqual(['waits-for-quorum: a serializable Range']);
  });
});
