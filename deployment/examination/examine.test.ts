// The states that endpoints, logs and settings show together. fields.slow.test.ts has those of single fields.
import {expect, test} from 'vitest';
import {NO_MEMBER, toMemberId} from '../../base/ids.ts';
import {examine} from './examine.ts';
import {presentRelease} from './member-releases.ts';
import {readScripted} from './testing/scripted-members.ts';

const kindsOf = (given) => examine(given).states.map(({kind}) => kind);
const changing = (changes, members) => (what, member, usual) => {
  const change = members.includes(member) ? changes[what] : undefined;
  return typeof change === 'object' ? {...usual, ...change} : change;
};
const ofFirst = (changes) => changing(changes, [1]);
const ofAll = (changes) => changing(changes, [1, 2, 3]);
const peers = (count) =>
  `etcd_network_active_peers{Local="1",Remote="2"} 1\netcd_network_active_peers{Local="1",Remote="3"} ${count}\n`;
const unstarted = {id: toMemberId('4'), name: '', peerUrls: ['http://m4:2380'], clientUrls: [], isLearner: false};

/** Each request meets a later revision and another lease, and a status has its index from a later moment than its revision. */
function busy(missingOnFirst) {
  let index = 1000;
  return (what, member, usual) => {
    const revision = index++ - (member === 1 ? missingOnFirst : 0);
    if (what === 'HashKV') return 'etcdserver: permission denied';
    if (what === 'LeaseLeases') return {leases: [{id: toMemberId(`${index}`)}]};
    return what === 'Status'
      ? {...usual, header: {...usual.header, revision}, raftIndex: index, raftAppliedIndex: index}
      : usual;
  };
}

function electing() {
  let count = 0;
  return (what, _, usual) => (what === 'Status' && count++ < 30 ? {...usual, leader: NO_MEMBER} : usual);
}

test.each([
  ['healthy members', ofAll({}), {}, [], 0],
  ['a busy cluster that tells no hashes', busy(0), {}, [], 1],
  ['the same, with writes missing', busy(500), {}, ['diverged'], 0],
  ['an election', electing(), {}, [], 0],
  ['another hash', ofFirst({HashKV: {hash: 8}}), {}, ['diverged'], 0],
  ['a hash after another compaction', ofFirst({HashKV: {hash: 8, compactRevision: 9}}), {}, ['other-compactions'], 1],
  ['a hash of another release', ofFirst({HashKV: {hash: 8}, Status: {version: '3.7.5'}}), {}, ['half-way'], 1],
  ['another user', ofFirst({UserList: {users: ['alice']}}), {}, ['diverged'], 0],
  ['another lease', ofFirst({LeaseLeases: {leases: [{id: toMemberId('5')}]}}), {}, ['diverged'], 0],
  ['authentication on one member', ofFirst({Authenticate: {token: 't'}}), {}, ['diverged'], 0],
  ['no quorum', ofAll({Authenticate: 'etcdserver: no leader', Status: {leader: NO_MEMBER}}), {}, ['no-leader'], 1],
  ['a member that is down', ofAll({}), {down: [3]}, ['no-answer'], 0],
  ['one endpoint of three', ofAll({'/metrics': peers(1)}), {asked: [1]}, [], 1],
  ['the same, with a peer down', ofAll({'/metrics': peers(0)}), {asked: [1]}, ['not-connected'], 1],
  ['the same, on a newer minor', ofAll({Status: {version: '3.7.5'}}), {asked: [1]}, ['half-way'], 1],
  ['all on a newer minor', ofAll({Status: {version: '3.7.5'}}), {}, ['version-not-raised'], 0],
  [
    'a member that has never started',
    (what, _, {members}) => (what === 'MemberList' ? {members: [...members, unstarted]} : undefined),
    {},
    ['unstarted'],
    1,
  ],
])('endpoints: %s', async (_, script, options, kinds, uncomparedCount) => {
  const live = await readScripted(script, options);
  expect([kindsOf({live}), examine({live}).uncompared.length]).toEqual([kinds, uncomparedCount]);
});

test('the oldest release counts, and a release or files that are not of the cluster are rejected', async () => {
  const live = await readScripted(ofFirst({Status: {version: '3.6.9'}}));
  expect(presentRelease({live}).release).toBe('3.6.9');
  expect(() => presentRelease({live, release: '3.6.1'})).toThrow('m1 has 3.6.9; m2 and m3 have 3.6.18; omit --from');
  expect(() => examine({live, storedFacts: {clusterId: 'a'}})).toThrow('inputs of one cluster');
});

test('a log shows a release that has skipped a minor', () => {
  const logs = {releases: [{member: 'm1', release: '3.7.1'}], clusterVersion: '3.5', diverged: [], alarms: []};
  expect(kindsOf({logs})).toEqual(['wrong-release']);
  expect(kindsOf({logs: {...logs, clusterVersion: '3.7'}})).toEqual([]);
});

test('a database above the default quota, without an alarm, shows that a larger one is set', () => {
  const storedFacts = {sources: ['data-dir'], cannotShow: [], databaseBytes: 2_700_000_000};
  expect(examine({storedFacts}).states).toMatchObject([{kind: 'above-quota', isAssumed: true, severity: 'note'}]);
  expect(kindsOf({storedFacts, flags: {'quota-backend-bytes': '8589934592'}})).toEqual([]);
  expect(examine({storedFacts, configs: [{settings: [], unread: []}]}).states).toMatchObject([{severity: 'unusual'}]);
  expect(kindsOf({storedFacts: {...storedFacts, alarms: [{member: 'a1', alarm: 'NOSPACE'}]}})).toEqual(['alarm']);
});

test.each([
  [undefined, 'unusual', 'the cluster has several members'],
  [[2], 'unusual', undefined],
  [[1], 'note', 'the cluster has several members'],
])('--force-new-cluster with the sizes %j is %s', (sizes, severity, condition) => {
  const [state] = examine({flags: {'force-new-cluster': 'true'}, sizes}).states;
  expect([state.severity, state.condition]).toEqual([severity, condition]);
});
