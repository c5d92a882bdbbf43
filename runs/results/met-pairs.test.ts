// Which settings, options, states and recoveries meet in a record, and what a campaign reports about them.
import {expect, test} from 'vitest';
import {runResultOf} from '../../commands/campaign/queue/work.ts';
import {noteOf} from '../../history/notes.ts';
import {metPairsRow} from '../../reports/campaign/coverage-rows.ts';
import {runStored} from '../../scenarios/testing/plans.ts';
import {findStates} from '../jobs/cluster-states.ts';
import {MetSoFar, metIn} from '../jobs/pairs.ts';
import {possibleSettings, settingsOf} from '../jobs/plan-settings.ts';
import {possibleOptions} from '../jobs/request-options.ts';
import {fakeResults} from '../testing/fake-shards.ts';
import {metPairsOf} from './met-pairs.ts';

const S = 1_000_000;
const target = {who: 'named', names: ['m1']};
const call = (rpc, request) => ({op: 'call', rpc, request});
const at = (seconds, ...calls) => ({atUs: seconds * S, target, calls});

test('an option meets a state at that time, a recovery within a second, and each setting of its run', () => {
  const alarm = (action) => call('Maintenance/Alarm', {action, memberID: 1, alarm: 'NOSPACE'});
  const txn = {
    compare: [{key: 'a', range_end: 'b', target: 'MOD', result: 'NOT_EQUAL', mod_revision: 99}],
    success: [{request_txn: {success: [{request_range: {key: 'a', sort_order: 'DESCEND', sort_target: 'MOD'}}]}}],
    failure: [{request_delete_range: {key: 'a'}}],
  };
  const watch = {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: 'a', filters: ['NOPUT']}}};
  const record = runStored(
    {
      cluster: {release: '3.7.5', memberCount: 1, snapshotCount: 50},
      traffic: {clientCount: 1, operationsPerSecond: 0.1, watcherCount: 0},
      faults: [{kind: 'power-off', atUs: 5 * S, durationUs: 2 * S, target}],
      requests: [
        at(2, call('KV/Txn', txn), watch, call('Lease/LeaseGrant', {TTL: 60})),
        at(3, alarm('ACTIVATE'), call('Lease/LeaseLeases'), alarm('DEACTIVATE')),
        at(
          4.5,
          call('Auth/RoleAdd', {name: 'r'}),
          call('Auth/RoleGrantPermission', {name: 'r', perm: {key: 'a', permType: 'READWRITE'}}),
        ),
        at(5.5, {...call('Maintenance/Hash'), timeoutUs: 1_000}),
      ],
      safetyUs: 8 * S,
    },
    {seed: 1},
  );
  const met = metIn({...record, operations: record.operations.filter(({client}) => client > 0)});
  expect(met).toMatchObject({
    'KV/Txn compare.range_end': [],
    'KV/Txn compare.result=NOT_EQUAL': [],
    'KV/Range sort_order=DESCEND in a Txn': [],
    'KV/Range sort_target=MOD in a Txn': [],
    'Watch/Watch filters=NOPUT': [],
    'Lease/LeaseLeases': ['alarm NOSPACE'],
    'Auth/RoleGrantPermission perm.permType=READWRITE': ['a power cut'],
    'alarm NOSPACE': [],
    'a member down': ['a restart', 'a power cut'],
  });
  const {'--snapshot-count': ofSetting, ...others} = met;
  expect(ofSetting).toEqual(Object.keys(others));
  for (const absent of ['KV/DeleteRange in a Txn', 'Lease/LeaseGrant ID', 'Maintenance/Hash']) {
    expect(possibleOptions(['3.7.5'])).toContain(absent);
    expect(ofSetting).not.toContain(absent);
  }
});

test('states begin and end with the events of members and the responses to clients', () => {
  const start = (atUs, member, release = '3.6.0') => ({kind: 'start', atUs, member, release});
  const stop = (atUs, member) => ({kind: 'stop', atUs, member, how: 'kill'});
  const role = (atUs, member, role) => ({kind: 'role', atUs, member, role, term: 2});
  const answered = (returnUs, method) => ({method, returnUs, request: {}, outcome: {kind: 'ok', response: {}}});
  const timeline = [
    ...[start(0, 'm1'), role(1, 'm1', 'leader'), start(2, 'm2'), role(3, 'm2', 'learner')],
    ...[stop(4, 'm1'), start(5, 'm1', '3.7.0'), role(6, 'm1', 'leader')],
    ...[noteOf(7, 'm2', {kind: 'step', step: {kind: 'remove', member: 'm2'}}), stop(8, 'm2')],
  ];
  const calls = [answered(9, 'Auth/AuthEnable'), answered(10, 'Auth/AuthDisable')];
  const operations = [{returnUs: 11, outcome: {kind: 'error', error: 'DataLoss: etcdserver: corrupt cluster'}}];
  const spans = [];
  findStates({timeline, calls, operations}, (...span) => spans.push(span));
  expect(spans).toEqual([
    ['a member down', 4, 5],
    ['no leader', 4, 6],
    ['a learner', 3, 8],
    ['mixed releases', 5, 8],
    ['authentication', 9, 10],
    ['alarm CORRUPT', 11, Number.POSITIVE_INFINITY],
  ]);
});

test.each([
  ['3.4.30', {'pre-vote': 'true', '3.6:max-learners': '2'}, ['--pre-vote']],
  ['3.6.0', {'pre-vote': 'true', '3.6:max-learners': '2'}, ['--max-learners']],
  [
    '3.5.20',
    {'experimental-corrupt-check-time': '1s', ETCD_MAX_TXN_OPS: '2'},
    ['--corrupt-check-time', '--max-txn-ops'],
  ],
  ['3.5.20', {'experimental-initial-corrupt-check': 'true'}, ['gate InitialCorruptCheck']],
  ['3.7.0', {'feature-gates': 'InitialCorruptCheck=true,LeaseCheckpoint=false'}, ['gate InitialCorruptCheck']],
])('the settings of %s with %j', (release, flags, expected) => {
  expect(settingsOf({plan: {cluster: {release, flags}}, releases: [release], timeline: []})).toEqual(expected);
  expect(possibleSettings([release], true)).toEqual(expect.arrayContaining(expected));
});

test('lines have only what is new, and the report names each hole once, in whatever order they arrive', () => {
  const usual = {'KV/Put': ['a restart'], 'KV/Range': ['a restart'], 'a restart': []};
  const stored = new MetSoFar();
  const lines = [usual, usual, {'--pre-vote': ['KV/Put'], 'KV/Put': []}].map((met, seed) => {
    const result = {scenario: 'search', seed, verdict: 'ok', findings: [], marks: {}, releases: ['3.4.30'], met};
    const {line} = runResultOf(result, undefined, new Set(), stored);
    stored.add(line.met);
    return line;
  });
  expect(lines.map(({met}) => met)).toEqual([usual, undefined, {'--pre-vote': ['KV/Put']}]);
  const [pairs, reversed, empty] = [lines, lines.toReversed(), []].map((arrived) => {
    const {tally} = fakeResults(['search']);
    for (const line of arrived) tally.add(line);
    return metPairsOf(tally, true);
  });
  expect([reversed, empty]).toEqual([pairs, undefined]);
  const {text, items} = metPairsRow(pairs);
  expect(text).toMatch(/^3 of 5, not counting \d+ features that never occurred$/);
  expect(items.slice(4)).toEqual(['--pre-vote was never combined with: KV/Range, a restart']);
  expect(items.filter((item) => item.includes('a learner'))).toEqual([expect.stringMatching(/^states that never/)]);
  // 3.4 lacks the first, and the model the second.
  expect(items.join()).not.toMatch(/Downgrade|--cipher-suites/);
});
