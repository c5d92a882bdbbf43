import {expect, test} from 'vitest';
import {firstStopOf} from './first-stop.ts';

const violation = (fields: object) => ({kind: 'violation', check: 'linearizability', rule: 'stale-read', ...fields});
const recordWith = (fields: object) => ({
  members: ['m1', 'm2'],
  plan: {},
  findings: [],
  operations: [],
  timeline: [],
  statistics: {simulatedUs: 9_000},
  ...fields,
});
const read = {
  id: 7,
  request: {kind: 'range'},
  callUs: 400,
  returnUs: 600,
  outcome: {kind: 'ok', response: {member: 'm2'}},
};
const stale = {findings: [violation({operations: [7], atUs: 600})], operations: [read]};
const stalls = (...times: number[]) => ({
  kind: 'note',
  member: 'm1',
  atUs: times[0],
  about: {kind: 'stalls', places: [{name: 'kv.go:9'}], stalls: times.map((atUs) => [atUs, 50, 0])},
});
const call = (method: string, returnUs: number) => ({method, callUs: 100, returnUs, outcome: {kind: 'error'}});
const calling = (name: string) => ({at: 'call', functions: expect.toSatisfy((text) => new RegExp(text).test(name))});

test.each([
  ['the request that a finding names', stale, {...calling('v3rpc.(*kvServer).Range'), machines: ['m2'], fromUs: 400}],
  [
    'the last of a few holds',
    {...stale, timeline: [stalls(100, 300, 700)]},
    {at: 'fault', machines: ['m1'], fromUs: 101},
  ],
  [
    'the failing step of a case, although another member was held',
    {
      findings: [violation({check: 'expectation', rule: 'expectation-failed', atUs: 600})],
      operations: [read],
      timeline: [stalls(100)],
    },
    {at: 'call', machines: ['m2'], fromUs: 400},
  ],
  ['the request among many holds', {...stale, timeline: [stalls(1, 2, 3, 4)]}, {at: 'call', machines: ['m2']}],
  [
    'the call in flight whose method the finding names',
    {
      findings: [violation({atUs: 200, expectation: 'Auth/UserAdd: ok'})],
      calls: [call('KV/Compact', 200), call('Auth/UserAdd', 300), call('Auth/UserAdd', 150)],
    },
    {...calling('v3rpc.(*AuthServer).UserAdd'), machines: ['m1', 'm2'], untilUs: 300},
  ],
  [
    'the panic of the process that has exited',
    {
      findings: [violation({check: 'panic', rule: 'member-exited', member: 'm1', atUs: 800})],
      timeline: [0, 500, 900].map((atUs) => ({kind: 'start', member: 'm1', atUs})),
    },
    {...calling('runtime.fatalpanic'), machines: ['m1'], fromUs: 500},
  ],
  [
    'the assertion of a Go test',
    {findings: [violation({check: 'program', rule: 'user-program-failed'})], program: {output: '--- FAIL: TestA (1s)'}},
    {...calling('testing.(*common).Fail'), machines: 'programs', fromUs: 0},
  ],
  [
    'the watch before a wrong event',
    {findings: [violation({atUs: 700})], watches: [{openedUs: 650}, {openedUs: 750}]},
    {at: 'time', fromUs: 650},
  ],
  ['the time of any other finding', {findings: [violation({member: 'm2', atUs: 700})]}, {at: 'time', fromUs: 699}],
  ['the start of a run without one', {}, {at: 'start', machines: ['m1']}],
])('it stops at %s', (_, fields, place) => {
  expect(firstStopOf(recordWith(fields), {}).place).toMatchObject(place);
});

test.each([
  [{member: 'm2'}, {at: 'call', machines: ['m2']}],
  [{member: 'm1'}, {at: 'time', machines: ['m1'], fromUs: 400}],
  [{atUs: 50}, {at: 'time', machines: ['m2'], fromUs: 50}],
])('%j changes only what it names', (wanted, place) => {
  expect(firstStopOf(recordWith(stale), wanted).place).toMatchObject(place);
});

test('a failure of a client or proxy of etcd stops in that program', () => {
  const stopFor = (found) => {
    const record = {findings: [found], members: ['m1'], plan: {}, timeline: [], operations: [], statistics: {}};
    return firstStopOf({...record, watches: [{id: 3, openedUs: 70}]}, {}).place;
  };
  const of = {kind: 'violation', program: 'grpc-proxy', atUs: 90};
  const crash = stopFor({...of, check: 'intermediary-crash', rule: 'intermediary-exited'});
  expect(crash).toMatchObject({at: 'call', machines: ['grpc-proxy'], functions: expect.stringContaining('fatalpanic')});
  const wrong = stopFor({...of, check: 'protocol', rule: 'watch-id-replaced', member: 'm1', watch: 3});
  expect(wrong).toEqual({at: 'time', machines: ['grpc-proxy'], fromUs: 70});
});
