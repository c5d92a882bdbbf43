// Made-up runs of two builds: where they part, what counts as their first difference, and what that says about a finding.
import {expect, test} from 'vitest';
import {RunView} from '../../../cluster/evidence/specification/run-view.ts';
import {NR} from '../../../sim/linux/processors/processors.ts';
import {stallWithoutCounterpart} from './corresponding-stalls.ts';
import {differenceOf, differencesOf, differenceText, isOfTiming, partingOf} from './first-difference.ts';
import {effectOf, fixedIn, verdictOfPair} from './judge-pair.ts';

/** A member answers each call 100 µs later. `writes`: when it sends something to a peer. */
function view(calls, writes = []) {
  const made = new RunView();
  let nowUs = 0;
  const tap = made.tap('m1', () => nowUs, undefined);
  for (const [id, {atUs, response, tookUs = 100, request = {key: 'a'}}] of calls.entries()) {
    nowUs = atUs;
    tap.sent({kind: 'call', id, method: 'etcdserverpb.KV/Range', request});
    nowUs += tookUs;
    tap.received({kind: 'reply', id, response});
  }
  const answers = calls.map(({atUs, tookUs = 100}) => atUs + tookUs);
  for (const atUs of [...writes, ...answers].sort((a, b) => a - b)) made.output('m1', atUs, NR.write);
  return made;
}

const read = (atUs, lease, more = {}) => ({atUs, response: {kvs: [{key: 'a', version: 1, lease}]}, ...more});
const STALE = {kind: 'violation', check: 'linearizability', rule: 'stale-read', message: '', operations: [2]};
const run = (made, findings = [], timeline = []) => ({
  view: made,
  record: {
    verdict: findings.length === 0 ? 'ok' : 'violation',
    findings,
    timeline,
    statistics: {simulatedUs: 9_000_000},
    operations: made.received.map(({sinceUs, atUs}, index) => ({id: index + 1, callUs: sinceUs, returnUs: atUs})),
  },
});

const right = [read(1_000_000, 0), read(2_000_000, 0), read(3_000_000, 0)];
const wrong = [read(1_000_000, 0), read(2_000_000, 7), read(3_000_000, 7)];

test('the first difference names the request, the field and both values', () => {
  const difference = differenceOf([view(wrong), view(right)]);
  expect(difference).toMatchObject({kind: 'KV/Range kvs.lease', atUs: 2_000_100});
  expect(differenceText(difference)).toBe('KV/Range {"key":"a"}: kvs[0].lease is 7; on the baseline it is 0');
});

test('what describes the build is no difference, and a password is not shown', () => {
  const status = (version, dbSize) => [{atUs: 1, response: {version, dbSize}}];
  expect(differenceOf([view(status('3.7.5', 1)), view(status('3.8.0-alpha.0', 2))])).toBeUndefined();
  const login = (lease) => view([read(1, lease, {request: {name: 'u', password: 'secret'}})]);
  expect(differenceText(differenceOf([login(1), login(2)]))).not.toContain('secret');
});

test('after the members have parted, another result is no difference', () => {
  const views = [view(wrong, [1_500_000]), view(right, [1_500_001])];
  expect([partingOf(views)?.atUs, differenceOf(views)]).toEqual([1_500_000, undefined]);
});

test('a call whose result differs comes before the watch event that follows from it', () => {
  const withEvent = (lease) => {
    const made = view([read(1_000_000, lease)]);
    const payload = {kind: 'message', id: 9, message: {events: [{lease}]}};
    const event = {
      id: 'w',
      member: 'm1',
      method: 'Watch/Watch',
      sinceUs: 0,
      atUs: 1_000_050,
      isOfStream: true,
      payload,
    };
    made.received.unshift(event);
    return made;
  };
  const kinds = new Set(differencesOf([withEvent(7), withEvent(0)]).map(({kind}) => kind));
  expect([...kinds]).toEqual(['KV/Range kvs.lease', 'Watch/Watch events.lease']);
});

test('the order of two watches in one stream is no difference, and that within a watch is', () => {
  const watched = (...events) => {
    const made = new RunView();
    const tap = made.tap('m1', () => 0, undefined);
    tap.sent({kind: 'open', id: 1, method: 'etcdserverpb.Watch/Watch'});
    for (const [watchId, key] of events) tap.received({kind: 'message', id: 1, message: {watchId, events: [{key}]}});
    return made;
  };
  const usual = watched([1, 'a'], [2, 'a'], [2, 'b']);
  expect(differenceOf([watched([2, 'a'], [1, 'a'], [2, 'b']), usual])).toBeUndefined();
  expect(differenceOf([watched([1, 'a'], [2, 'b'], [2, 'a']), usual])?.kind).toBe('Watch/Watch events.key');
});

test('another response to another request is no difference', () => {
  expect(differenceOf([view([read(1, 7, {request: {key: 'b'}})]), view([read(1, 0)])])).toBeUndefined();
});

const stall = [{kind: 'note', atUs: 500_000, member: 'm1', about: {kind: 'function-hit', name: 'f'}}];
const about = {kind: 'stalls', places: [{name: 'f#1'}], stalls: [[500_000, 600, 0]]};
const innerStall = [{...stall[0], about}];

test.each([
  ['new', 'in step, and only this build is wrong', run(view(wrong), [STALE]), run(view(right))],
  ['old', 'both are wrong', run(view(wrong), [STALE]), run(view(wrong), [STALE])],
  [
    'new',
    'the baseline is wrong only later',
    run(view(wrong), [STALE]),
    run(view(right), [{...STALE, operations: [3]}]),
  ],
  [undefined, 'they have parted before', run(view(wrong, [1_500_000]), [STALE]), run(view(right))],
  [undefined, 'only one had a stall', run(view(wrong), [STALE], stall), run(view(right))],
  [undefined, 'only one had a stall at a lock', run(view(wrong), [STALE], innerStall), run(view(right))],
  ['new', 'both had that stall', run(view(wrong), [STALE], innerStall), run(view(right), [], innerStall)],
])('a finding is %s: %s', (verdict, _why, own, baseline) => {
  expect(verdictOfPair(STALE, [own, baseline])).toBe(verdict);
});

test.each([
  ['identical', right, right],
  ['timing', [read(1_000_000, 0, {tookUs: 101}), ...right.slice(1)], right],
  ['behaviour', wrong, wrong],
  // A race within one microsecond, which other timing does not repeat.
  ['timing', wrong, right],
  // The run has ended before the last response.
  ['timing', right.slice(0, 2), right.slice(0, 2)],
])('the effect of a change is %s', async (kind, own, withOtherTiming) => {
  const twins = {onBuild: async () => ({view: view(withOtherTiming)}), onBaseline: async () => ({view: view(right)})};
  expect((await effectOf([run(view(own)), run(view(right))], twins)).kind).toBe(kind);
});

test.each([
  [[], 'new'],
  [[{name: 'leaks'}], undefined],
  [[{name: 'processes'}], undefined],
])('a leak that the baseline lacks, which has left out %j, is %s', (leftOut, verdict) => {
  const leak = {kind: 'violation', check: 'leaks', rule: 'gauge-leaks', message: '', atUs: 9_000_000};
  const baseline = run(view(right));
  const pair = [run(view(right), [leak]), {...baseline, record: {...baseline.record, leftOut}}];
  expect(verdictOfPair(leak, pair)).toBe(verdict);
});

test.each([
  ['in step', run(view(right)), [STALE]],
  ['after they have parted', run(view(right, [1_500_000])), []],
  ['that the build has too', run(view(wrong), [STALE]), []],
])('a violation of the baseline %s', (_why, own, fixed) => {
  expect(fixedIn([own, run(view(wrong), [STALE])])).toEqual(fixed);
});

test.each([
  ['Lease/LeaseGrant id', 'id', '"694d71ddacfda227"', '"694d71ddacfda228"', true],
  ['Cluster/MemberAdd member.id', 'member.id', '"8e9e05c52164694d"', '"91bc3c398fb3c146"', true],
  ['Lease/LeaseGrant header.revision', 'header.revision', '5', '6', true],
  ['KV/Range header.revision', 'header.revision', '5', '6', false],
  ['KV/Range kvs.lease', 'kvs[0].lease', '"0000000000000000"', '"694d71ddacfda228"', false],
])('%s: %s of %s and %s is only timing: %s', (kind, field, got, expected, isTiming) => {
  expect(isOfTiming({kind, field, got, expected})).toBe(isTiming);
});

test('a process that stalls at a line on the build must do so on the baseline', () => {
  const atLine = (member) => [{...stall[0], member, about: {...about, at: 'lines', places: [{name: 'kv.go:7'}]}}];
  const lacked = [[], atLine('m1'), atLine('grpc-proxy')].map((other) =>
    stallWithoutCounterpart(atLine('grpc-proxy'), other),
  );
  expect(lacked).toEqual(['kv.go:7', 'kv.go:7', undefined]);
});
