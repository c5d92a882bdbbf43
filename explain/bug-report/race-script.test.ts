// The request that crashes a member is sent over and over, while the last fault is repeated.

import {expect, test} from 'vitest';
import {MODEL} from '../../history/engine.ts';
import {idOf} from '../script/script.ts';
import {answerRace} from './answer-race.ts';
import {raceScript} from './race-script.ts';
import {shellScript} from './shell-script.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const initialCluster = MEMBERS.map((name) => ({name, peerUrl: `http://${name}:2380`}));
const spec = {release: '3.7.5', flags: {}, initialCluster, initialClusterState: 'new'};
const call = (member, rpc, request = {}) => ({do: 'call', member, rpc, request, revision: 1});
const BEFORE = [
  {do: 'start', starts: MEMBERS.map((member) => ({member, spec}))},
  {do: 'identify', member: 'm2', variable: idOf('m2')},
  call('m1', 'KV/Range', {key: 'a'}),
  call('m2', 'Maintenance/Status'),
];
/** As in etcd #21966. */
const CRASH = {
  check: 'panic',
  member: 'm2',
  error: 'failed to find local ID in cluster members',
  stack: 'go.etcd.io/etcd/api/v3/etcdserverpb._Maintenance_Status_Handler(0x1)',
};

function stepsAfter(fault) {
  const {steps} = shellScript(raceScript([...BEFORE, fault], {calls: []}, CRASH), MODEL);
  return steps.slice(steps.indexOf('ready m1 m2 m3') + 1).filter((line) => !/^\s*(?:#|sleep|$)/.test(line));
}

test('a member is removed once in each cluster', () => {
  expect(stepsAfter(call('m1', 'Cluster/MemberRemove', {ID: idOf('m2')})).slice(1)).toEqual([
    "load m2 maintenance/status '{}' --max-time 5",
    'for round in $(seq 1); do',
    '  retry ctl m1 member remove "$m2ID"',
    "  crashed 'failed to find local ID in cluster members' && shows",
    'done',
  ]);
});

test('a partition that has lasted until the crash ends in each round', () => {
  const steps = stepsAfter({do: 'cut', links: [['m1', 'm2']]});
  expect(steps.slice(1, 4)).toEqual(['for round in $(seq 10); do', '  cut_links m1-m2', '  cut_links']);
});

test('a crash outside of all requests gets writes, and a member that falls behind in each round', () => {
  const inside = {...CRASH, stack: ''};
  const {actions} = raceScript([...BEFORE, call('m2', 'KV/Put', {key: 'a'})], {calls: []}, inside);
  const words = actions
    .slice(actions.findIndex((one) => one.do === 'load'))
    .map((one) => [one.signal ?? one.do, one.member].join(' ').trim());
  expect(words).toEqual(['load m1', 'sleep', 'rounds', 'SIGSTOP m2', 'sleep', 'SIGCONT m2', 'sleep', 'no-crash']);
});

test('a wrong answer gets a race only if something can judge the responses', () => {
  const wrong = {check: 'serializable-read', operations: [1]};
  const kindsFor = (request, finding = wrong) =>
    answerRace([...BEFORE, call('m1', 'KV/Put', {key: 'a'})], {operations: [{id: 1, request}]}, finding)?.actions.map(
      (action) => action.judge ?? action.do,
    );
  expect(raceScript(BEFORE, {calls: []}, {...CRASH, ...wrong})).toBeUndefined();
  expect(kindsFor({kind: 'range', key: 'a'})).toEqual(['start', 'call', 'load', 'one revision']);
  expect(kindsFor({kind: 'put', key: 'a'})).toBeUndefined();
  expect(kindsFor({kind: 'put'}, {rule: 'prev-kv-missing'})).toEqual(['start', 'load', 'previous pair']);
});
