// Correct clusters give no finding; each violation is found and has the name of its own check.
import {describe, expect, test} from 'vitest';
import {
  type ClusterEvent,
  type ClusterLog,
  clusterLogSchema,
  type ListedMember,
  type MemberList,
  type MemberSnapshot,
  type StorageSnapshot,
} from '../../history/cluster-log.ts';
import {checkCluster} from './check-cluster.ts';
import {judgeMemberLists} from './member-lists.ts';
import {randomLife} from './testing/random-life.ts';
import {isMinorVersion, parseMinor} from './versions.ts';

const lives = Array.from({length: 400}, (_, seed) => randomLife(seed));

describe('random correct clusters', () => {
  test('give no finding', () => {
    for (const [seed, life] of lives.entries()) expect(checkCluster(life), `seed ${seed}`).toEqual([]);
  });

  test('are varied enough to say something', () => {
    const moves = new Set<string>();
    for (const {events} of lives) {
      let version = '';
      for (const event of events) {
        if (event.kind === 'downgrade') moves.add(`${event.enabled}/${event.by}`);
        if (event.kind !== 'cluster-version') continue;
        if (version !== '') moves.add(`${version}>${event.version}`);
        version = event.version;
      }
    }
    const wanted = ['3.3.0>3.4.0', '3.4.0>3.5.0', '3.5.0>3.6.0', '3.6.0>3.7.0', '3.6.0>3.5.0', '3.7.0>3.6.0'];
    for (const move of [...wanted, 'true/request', 'false/request', 'false/leader']) expect([...moves]).toContain(move);
  });

  test('are read back equal', () => {
    for (const life of lives.slice(0, 20))
      expect(clusterLogSchema.parse(JSON.parse(JSON.stringify(life)))).toEqual(life);
  });
});

const S = 1_000_000;
const up = (second: number, member: string, release: string): ClusterEvent => ({
  kind: 'up',
  atUs: second * S,
  member,
  release,
});
const added = (second: number, member: string): ClusterEvent => ({kind: 'added', atUs: second * S, member});
const stopped = (second: number, member: string): ClusterEvent => ({
  kind: 'down',
  atUs: second * S,
  member,
  how: 'stop',
});
const exited = (second: number, member: string, message = 'nil pointer', entry = 7): ClusterEvent => {
  return {kind: 'down', atUs: second * S, member, how: 'panic', message, entry};
};
const version = (second: number, text: string): ClusterEvent => ({
  kind: 'cluster-version',
  atUs: second * S,
  version: text,
});
const leader = (second: number, member: string): ClusterEvent => ({kind: 'leader', atUs: second * S, member});
const job = (second: number, enabled: boolean, target: string, by: 'request' | 'leader' = 'request'): ClusterEvent => {
  return {kind: 'downgrade', atUs: second * S, enabled, target, by};
};

/** A cluster of a, b and c on these releases since second 0, led by a. */
const cluster = (a: string, b = a, c = a): ClusterEvent[] => [
  ...['a', 'b', 'c'].map((name) => added(0, name)),
  up(0, 'a', a),
  up(0, 'b', b),
  up(0, 'c', c),
  leader(0, 'a'),
];

const lifeOf = (events: readonly ClusterEvent[], calmSecond?: number, endSecond = 60): ClusterLog => {
  return {
    events,
    snapshots: [],
    endUs: endSecond * S,
    ...(calmSecond === undefined ? {} : {calmFromUs: calmSecond * S}),
  };
};
const checksOf = (log: ClusterLog) => checkCluster(log).map(({check}) => check);

describe('moves of the cluster version', () => {
  test.each<[string, readonly ClusterEvent[], readonly string[]]>([
    ['first 3.0, then the lowest', [...cluster('3.5.16'), version(1, '3.0.0'), version(4, '3.5.0')], []],
    ['a late 3.0', [...cluster('3.4.45'), version(1, '3.4.0'), version(9, '3.0.0'), version(12, '3.4.0')], []],
    ['a 3.0 much later', [...cluster('3.4.45'), version(1, '3.4.0'), version(90, '3.0.0')], ['cluster-version']],
    ['at once the lowest', [...cluster('3.5.16', '3.4.23'), version(1, '3.4.0')], []],
    [
      'several minors up',
      [
        ...cluster('3.3.25'),
        version(1, '3.3.0'),
        up(9, 'a', '3.6.4'),
        up(9, 'b', '3.6.4'),
        up(9, 'c', '3.6.4'),
        version(20, '3.6.0'),
      ],
      [],
    ],
    ['begins above a member', [...cluster('3.5.16', '3.4.23'), version(1, '3.5.0')], ['cluster-version']],
    ['begins below all', [...cluster('3.5.16'), version(1, '3.4.0')], ['cluster-version']],
    [
      '3.0 begins as 2.3 and rises over the major',
      [...cluster('3.0.17'), version(1, '2.3.0'), version(5, '3.0.0')],
      [],
    ],
    ['3.1 does not begin as 2.3', [...cluster('3.1.20'), version(1, '2.3.0')], ['cluster-version']],
    [
      'rises above a member',
      [...cluster('3.4.23'), version(1, '3.4.0'), up(9, 'a', '3.5.16'), up(10, 'b', '3.5.16'), version(20, '3.5.0')],
      ['cluster-version'],
    ],
    [
      'rises while one has never started',
      [
        ...cluster('3.4.23'),
        version(1, '3.4.0'),
        added(5, 'd'),
        up(9, 'a', '3.5.16'),
        up(9, 'b', '3.5.16'),
        up(9, 'c', '3.5.16'),
        version(20, '3.5.0'),
      ],
      ['cluster-version'],
    ],
    [
      'rises with one that is just being added',
      [
        ...cluster('3.4.23'),
        version(1, '3.4.0'),
        up(9, 'a', '3.5.16'),
        up(9, 'b', '3.5.16'),
        up(9, 'c', '3.5.16'),
        added(13, 'd'),
        version(14, '3.5.0'),
      ],
      [],
    ],
    ['rises, but not far enough', [...cluster('3.6.4'), version(1, '3.0.0'), version(4, '3.5.0')], ['cluster-version']],
    ['falls for nothing', [...cluster('3.6.4'), version(1, '3.6.0'), version(9, '3.5.0')], ['cluster-version']],
    ['falls for a job', [...cluster('3.6.4'), version(1, '3.6.0'), job(8, true, '3.5.0'), version(9, '3.5.0')], []],
    [
      'falls for a job to elsewhere',
      [...cluster('3.6.4'), version(1, '3.6.0'), job(8, true, '3.4.0'), version(9, '3.5.0')],
      ['downgrade-job', 'cluster-version'],
    ],
    [
      'falls by two',
      [...cluster('3.6.4'), version(1, '3.6.0'), job(8, true, '3.5.0'), version(9, '3.4.0')],
      ['cluster-version'],
    ],
    [
      '3.5 follows an older member',
      [...cluster('3.5.16'), version(1, '3.5.0'), up(8, 'b', '3.4.33'), version(9, '3.4.0')],
      [],
    ],
    ['3.6 does not', [...cluster('3.6.4'), version(1, '3.6.0'), up(8, 'b', '3.5.16'), version(9, '3.5.0')], []],
    [
      '3.4 does not',
      [...cluster('3.4.23'), version(1, '3.4.0'), up(8, 'b', '3.3.25'), version(9, '3.3.0')],
      ['cluster-version'],
    ],
    [
      'a new cluster decides it again',
      [
        ...cluster('3.5.16'),
        version(1, '3.5.0'),
        {kind: 'recovered', atUs: 5 * S},
        added(5, 'a'),
        up(5, 'a', '3.5.16'),
        version(6, '3.0.0'),
        version(9, '3.5.0'),
      ],
      [],
    ],
    [
      'the log of a backup begins with the version of the old cluster',
      [
        ...cluster('3.4.23'),
        {kind: 'recovered', atUs: 5 * S},
        up(5, 'd', '3.4.23'),
        added(5, 'a'),
        version(5, '3.4.0'),
      ],
      [],
    ],
    [
      'a cluster from a backup decides it while one has never started',
      [
        ...cluster('3.4.23'),
        {kind: 'recovered', atUs: 5 * S},
        up(5, 'd', '3.4.23'),
        leader(6, 'd'),
        added(6, 'a'),
        version(7, '3.4.0'),
      ],
      ['cluster-version'],
    ],
  ])('%s', (_name, events, want) => {
    expect(checksOf(lifeOf(events))).toEqual(want);
  });

  test.each<[string, Partial<MemberSnapshot>, readonly string[]]>([
    ['at its own version', {clusterVersion: '3.5.0'}, []],
    ['below its own', {clusterVersion: '3.4.0'}, []],
    ['undecided', {clusterVersion: null}, []],
    ['above its own', {clusterVersion: '3.6.0'}, ['cluster-version']],
    [
      'above its own, during a job that leads to it',
      {clusterVersion: '3.6.0', downgrade: {enabled: true, target: '3.5.0'}},
      [],
    ],
    [
      'above its own, during another job',
      {clusterVersion: '3.7.0', downgrade: {enabled: true, target: '3.6.0'}},
      ['cluster-version'],
    ],
  ])('a 3.5 member runs %s', (_name, part, want) => {
    expect(checksOf({...lifeOf([]), snapshots: [snapshot('a', part)]})).toEqual(want);
  });
});

describe('downgrade jobs', () => {
  const start = [...cluster('3.6.4'), version(1, '3.6.0')];
  const swapped = [up(20, 'a', '3.5.16'), up(21, 'b', '3.5.16'), up(22, 'c', '3.5.16')];
  test.each<[string, readonly ClusterEvent[], readonly string[]]>([
    [
      'one minor down',
      [...start, job(8, true, '3.5.0'), version(9, '3.5.0'), ...swapped, job(25, false, '3.5.0', 'leader')],
      [],
    ],
    ['requested twice', [...start, job(8, true, '3.5.0'), job(8, true, '3.5.0')], []],
    ['cancelled', [...start, job(8, true, '3.5.0'), job(9, false, '3.5.0')], []],
    ['two minors down', [...start, job(8, true, '3.4.0')], ['downgrade-job']],
    ['to where it is', [...start, job(8, true, '3.6.0')], ['downgrade-job']],
    ['before there is a version', [...cluster('3.6.4'), job(1, true, '3.5.0')], ['downgrade-job']],
    [
      'to something else during one',
      [...start, job(8, true, '3.5.0'), version(9, '3.5.0'), job(10, true, '3.4.0')],
      ['downgrade-job'],
    ],
    [
      'ended with newer members left',
      [...start, job(8, true, '3.5.0'), job(9, false, '3.5.0', 'leader')],
      ['downgrade-job'],
    ],
    [
      'ended by a 3.5 leader with newer members left',
      [...start, job(8, true, '3.5.0'), version(9, '3.5.0'), up(20, 'a', '3.5.16'), job(25, false, '3.5.0', 'leader')],
      [],
    ],
  ])('%s', (_name, events, want) => {
    expect(checksOf(lifeOf(events))).toEqual(want);
  });
});

describe('progress', () => {
  const upgraded = [
    ...cluster('3.5.16'),
    version(1, '3.5.0'),
    up(9, 'a', '3.6.4'),
    up(10, 'b', '3.6.4'),
    up(11, 'c', '3.6.4'),
  ];
  const jobOn = [...cluster('3.6.4'), version(1, '3.6.0'), job(10, true, '3.5.0')];
  const jobDone = [...jobOn, version(12, '3.5.0'), up(20, 'a', '3.5.16'), up(21, 'b', '3.5.16'), up(22, 'c', '3.5.16')];
  test.each<[string, ClusterLog, readonly string[]]>([
    ['the version has risen', lifeOf([...upgraded, version(12, '3.6.0')], 0), []],
    ['the version has not risen', lifeOf(upgraded, 0), ['version-progress']],
    ['it was never decided', lifeOf(cluster('3.6.4'), 0), ['version-progress']],
    ['it was not calm', lifeOf(upgraded), []],
    ['it was not calm for long enough', lifeOf(upgraded, 0, 18), []],
    ['one is down', lifeOf([...upgraded, stopped(12, 'c')], 0), []],
    ['one is old', lifeOf(upgraded.slice(0, -1), 0), []],
    ['a job has not lowered it', lifeOf(jobOn, 0), ['version-progress']],
    ['a job has lowered it', lifeOf([...jobOn, version(12, '3.5.0')], 0), []],
    ['a job has not ended', lifeOf(jobDone, 0), ['downgrade-progress']],
    ['a job has ended', lifeOf([...jobDone, job(25, false, '3.5.0', 'leader')], 0), []],
    [
      'a 3.5 leader has not followed',
      lifeOf([...cluster('3.5.16'), version(1, '3.5.0'), up(9, 'b', '3.4.33')], 0),
      ['version-progress'],
    ],
  ])('%s', (_name, log, want) => {
    expect(checksOf(log)).toEqual(want);
  });

  test('stores follow the cluster version', () => {
    const log = lifeOf([...upgraded, version(12, '3.6.0')], 0);
    const at = (second: number, storageVersion?: string, release = '3.6.4') =>
      checksOf({...log, snapshots: [snapshot('a', {atUs: second * S, release, storage: storage(storageVersion)})]});
    expect(at(50, '3.6.0')).toEqual([]);
    expect(at(50)).toEqual(['storage-progress']);
    expect(at(19)).toEqual([]);
    expect(at(50, undefined, '3.5.16')).toEqual([]);
  });
});

describe('unexpected exits', () => {
  const mixed = [...cluster('3.5.16', '3.6.4'), version(1, '3.5.0')];
  test.each<[string, readonly ClusterEvent[], readonly string[]]>([
    ['because of an entry, next to a member of the next minor', [...mixed, exited(5, 'b')], ['member-death']],
    ['once for each message', [...mixed, exited(5, 'b'), up(6, 'b', '3.6.4'), exited(7, 'b')], ['member-death']],
    ['in one minor', [...cluster('3.5.16'), exited(5, 'a')], ['member-death']],
    ['next to a member that is two minors newer', [...cluster('3.4.23', '3.6.4'), exited(5, 'a')], []],
    ['below the cluster version', [...cluster('3.6.4'), version(1, '3.6.0'), up(5, 'b', '3.5.16'), exited(6, 'b')], []],
    [
      'because of a downgrade to another version',
      [...cluster('3.5.16'), version(1, '3.5.0'), job(4, true, '3.4.0'), exited(5, 'a')],
      [],
    ],
    [
      'because of a learner on 3.3',
      [...cluster('3.4.23', '3.3.25'), exited(5, 'b', 'ConfChange type should be either AddNode, …')],
      [],
    ],
    [
      'because of a learner on 3.4',
      [...cluster('3.4.23', '3.5.16'), exited(5, 'a', 'ConfChange type should be either AddNode, …')],
      ['member-death'],
    ],
    ['not if it was killed', [...mixed, stopped(5, 'b')], []],
  ])('%s', (_name, events, want) => {
    expect(checksOf(lifeOf(events))).toEqual(want);
  });

  test('are no finding after an operation that is not supported', () => {
    expect(checksOf({...lifeOf([...mixed, exited(5, 'b')]), undocumented: 'auth stayed on from 3.4 to 3.5'})).toEqual(
      [],
    );
  });

  test('are reported with the entry and the releases of the cluster', () => {
    expect(checkCluster(lifeOf([...mixed, exited(5, 'b', 'boom', 42)]))).toEqual([
      {
        check: 'member-death',
        rule: 'member-died',
        member: 'b',
        release: '3.6.4',
        error: 'boom',
        kind: 'violation',
        message: 'b (3.6.4) exited because of the committed entry 42 among 3.5.16, 3.6.4 at cluster version 3.5: boom',
        atUs: 5 * S,
      },
    ]);
  });
});

const BUCKETS = 'key meta lease alarm cluster members members_removed auth authUsers authRoles'.split(' ');

function storage(storageVersion?: string, part: Partial<StorageSnapshot> = {}): StorageSnapshot {
  const metaKeys = [
    'consistent_index',
    'term',
    'confState',
    ...(storageVersion === undefined ? [] : ['storageVersion']),
  ];
  return {buckets: BUCKETS, metaKeys, clusterKeys: ['clusterVersion', 'downgrade'], term: 2, storageVersion, ...part};
}

function snapshot(member: string, part: Partial<MemberSnapshot> = {}): MemberSnapshot {
  return {atUs: 9, member, release: '3.5.16', appliedIndex: 10, isCaughtUp: true, ...part};
}

describe('schemas', () => {
  test.each<[string, string, StorageSnapshot, number]>([
    ['3.5', '3.5.16', storage(), 0],
    ['3.6', '3.6.4', storage('3.6.0'), 0],
    ['3.6 under an older cluster version', '3.6.4', storage(), 0],
    ['3.7 ready for 3.6', '3.7.1', storage('3.6.0'), 0],
    ['3.4 with what a 3.5 snapshot brought', '3.4.23', storage(), 0],
    [
      '3.4 alone',
      '3.4.23',
      storage(undefined, {metaKeys: ['consistent_index'], clusterKeys: ['clusterVersion'], term: 0}),
      0,
    ],
    ['a bucket short', '3.5.16', storage(undefined, {buckets: BUCKETS.slice(1)}), 1],
    ['a bucket too many', '3.5.16', storage(undefined, {buckets: [...BUCKETS, 'test']}), 1],
    ['an unknown key in meta', '3.5.16', storage(undefined, {metaKeys: ['consistent_index', 'terms']}), 1],
    ['an unknown key in cluster', '3.5.16', storage(undefined, {clusterKeys: ['version']}), 1],
    ['a storage version on 3.5', '3.5.16', storage('3.6.0'), 2],
    ['a storage version that has no key', '3.6.4', storage('3.5.0'), 1],
    ['a newer storage version', '3.6.4', storage('3.7.0'), 1],
    ['a storage version that is none', '3.6.4', storage('3.6'), 1],
    ['a storage version without a term', '3.6.4', storage('3.6.0', {term: 0}), 1],
    ['a storage version that was not read', '3.6.4', storage(undefined, {metaKeys: ['term', 'storageVersion']}), 1],
  ])('%s', (_name, release, stored, count) => {
    const found = checksOf({...lifeOf([]), snapshots: [snapshot('a', {release, storage: stored})]});
    expect(found).toEqual(Array.from({length: count}, () => 'schema-conformance'));
  });

  test.each([
    ['3.5.33', '3.6.0', []],
    ['3.6.14', '3.7.0', ['schema-conformance']],
  ])('%s after the restore of a snapshot of %s', (release, version, expected) => {
    const restored = snapshot('a', {release, storage: storage(version), epoch: 1});
    expect(checksOf({...lifeOf([]), snapshots: [restored]})).toEqual(expected);
  });
});

const member = (id: string, part: Partial<ListedMember> = {}): ListedMember => {
  return {
    id,
    name: `m${id}`,
    peerUrls: [`http://${id}:2380`],
    clientUrls: [`http://${id}:2379`],
    isLearner: false,
    ...part,
  };
};
const list = (members: readonly ListedMember[], removed: readonly string[] = ['f']): MemberList => ({members, removed});
const THREE = list([member('1'), member('2'), member('3', {isLearner: true})]);
const RAFT = {voters: ['1', '2'], learners: ['3']};

const STRUCTURES: readonly (readonly [string, MemberList])[] = [
  ['a member less', list([member('1'), member('3', {isLearner: true})])],
  ['a member more', list([...THREE.members, member('4')])],
  ['a learner that is none (#19557)', list([member('1'), member('2'), member('3')])],
  ['another name', list([member('1'), member('2', {name: 'x'}), member('3', {isLearner: true})])],
  ['other peer URLs', list([member('1'), member('2', {peerUrls: []}), member('3', {isLearner: true})])],
  ['other client URLs', list([member('1'), member('2', {clientUrls: ['http://x']}), member('3', {isLearner: true})])],
];
const WITHOUT_NAME = list([member('1'), member('2', {name: '', clientUrls: []}), member('3', {isLearner: true})]);
const WITHOUT_URLS = list([member('1'), member('2', {clientUrls: []}), member('3', {isLearner: true})]);

describe('member lists', () => {
  const logOf = (snapshots: readonly MemberSnapshot[], isSettled = true): ClusterLog => {
    return {...lifeOf([]), snapshots, isSettled};
  };
  const judge = (...snapshots: readonly MemberSnapshot[]) => checksOf(logOf(snapshots));
  const notesOf = (log: ClusterLog) => judgeMemberLists(log).notes.map(({text}) => text);
  /** 3.5 reads the copy in the v2 store, 3.6 the one in the backend. */
  const on35 = (part: Partial<MemberSnapshot>) => snapshot('a', {members: THREE, membersReadFrom: 'v2store', ...part});
  const on36 = (part: Partial<MemberSnapshot>) =>
    snapshot('a', {release: '3.6.14', members: THREE, membersReadFrom: 'backend', ...part});

  test('in any order, they are equal', () => {
    const turned = list([...THREE.members].reverse());
    expect(judge(on36({v2Members: turned, backendMembers: turned, raft: RAFT}))).toEqual([]);
    expect(judge(snapshot('a', {members: THREE}), snapshot('b', {members: turned}))).toEqual([]);
  });

  test.each([...STRUCTURES, ['no name', WITHOUT_NAME]] as const)(
    'a copy that the next start reads has %s',
    (_name, copy) => {
      expect(judge(on35({v2Members: copy}))).toEqual(['membership-equality']);
      expect(judge(on36({backendMembers: copy}))).toEqual(['membership-equality']);
      expect(judge(on36({backendMembers: copy, isCaughtUp: false}))).toEqual([]);
    },
  );

  test.each([...STRUCTURES, ['no name', WITHOUT_NAME]] as const)(
    'a copy that no release reads has %s: a note',
    (_name, copy) => {
      const log = logOf([on35({backendMembers: copy})]);
      expect(checksOf(log)).toEqual([]);
      expect(notesOf(log)).toEqual([expect.stringMatching(/outdated: .*; no release on this path reads it$/)]);
      const upgraded = logOf([on35({backendMembers: copy}), on36({atUs: 10})]);
      expect(checksOf(upgraded)).toEqual([]);
      expect(notesOf(upgraded)).toEqual([expect.stringMatching(/; 3\.6\.14 will read it$/)]);
    },
  );

  test('what the next start reads wrongly is a note during an upgrade, and a finding if it stays', () => {
    const [during, after] = [on36({backendMembers: WITHOUT_NAME}), on36({atUs: 10})];
    expect(judge(during, after)).toEqual([]);
    expect(notesOf(logOf([during, after]))).toHaveLength(1);
    expect(checksOf(logOf([during], false))).toEqual([]);
    expect(judge(after, {...during, atUs: 11})).toEqual(['membership-equality']);
  });

  test('client URLs that only the next start misses are a note', () => {
    const log = logOf([on36({backendMembers: WITHOUT_URLS})]);
    expect([checksOf(log), notesOf(log).length]).toEqual([[], 1]);
  });

  test.each([
    ['without a name', WITHOUT_NAME],
    ['without client URLs', WITHOUT_URLS],
  ])('a member that has published itself is listed %s', (text, members) => {
    const others = snapshot('b', {members: THREE});
    const log = logOf([others, on36({members})]);
    expect(checkCluster(log)).toEqual([
      expect.objectContaining({check: 'member-attributes', message: expect.stringContaining(`lists m2 ${text}`)}),
    ]);
    // It publishes itself again at its next start, so this passes during an upgrade.
    expect(judge(others, on36({members}), on36({atUs: 10}))).toEqual([]);
  });

  test('a member that has not published itself yet has no name in the v2 store, and perhaps one in memory', () => {
    const named = list([member('1', {clientUrls: []}), member('2', {clientUrls: []})], []);
    const unnamed = list([member('1', {name: '', clientUrls: []}), member('2', {name: '', clientUrls: []})], []);
    const log = logOf([
      on36({members: named, v2Members: unnamed}),
      snapshot('b', {members: named, v2Members: unnamed, membersReadFrom: 'v2store'}),
      snapshot('c', {members: unnamed, membersReadFrom: 'v2store'}),
    ]);
    expect([checksOf(log), notesOf(log)]).toEqual([[], []]);
  });

  test.each([
    ...STRUCTURES,
    ['one not removed', list(THREE.members, [])],
    ['one more removed', list(THREE.members, ['2', 'f'])],
  ] as const)('members disagree after the same entries: %s', (_name, other) => {
    const [a, b] = [snapshot('a', {members: THREE}), snapshot('b', {members: other})];
    // An id that was removed was listed once.
    const before = snapshot('a', {members: list([...THREE.members, member('f')], []), appliedIndex: 9});
    expect(judge(before, a, b)).toEqual(['membership-agreement']);
    expect(judge(before, a, {...b, appliedIndex: 11})).toEqual([]);
    expect(judge(before, a, {...b, epoch: 1})).toEqual([]);
  });

  test('removed members of a cluster that was restored are no difference', () => {
    const inherited = list(THREE.members, ['e', 'f']);
    const before = snapshot('a', {members: list([member('e')], []), appliedIndex: 9});
    const after = [snapshot('a', {members: THREE, epoch: 1}), snapshot('b', {members: inherited, epoch: 1})];
    expect(judge(before, ...after)).toEqual([]);
  });

  test.each([
    ['a voter less', {voters: ['1'], learners: ['3']}],
    ['a voter more', {voters: ['1', '2', '4'], learners: ['3']}],
    ['a learner that votes', {voters: ['1', '2', '3'], learners: []}],
  ])('raft has %s, which is never right', (_name, raft) => {
    expect(checksOf(logOf([on36({raft})], false))).toEqual(['raft-membership']);
  });
});

describe('agreement of members', () => {
  const hashed = (name: string, hash: number, revision = 5, compactRevision = 2, part: Partial<MemberSnapshot> = {}) =>
    snapshot(name, {hash: {revision, compactRevision, hash}, ...part});
  test.each<[string, readonly MemberSnapshot[], readonly string[]]>([
    ['equal hashes', [hashed('a', 1), hashed('b', 1)], []],
    ['hashes of other revisions', [hashed('a', 1), hashed('b', 2, 6)], []],
    ['hashes after other compactions', [hashed('a', 1), hashed('b', 2, 5, 3)], []],
    ['hashes of another cluster', [hashed('a', 1), hashed('b', 2, 5, 2, {epoch: 1})], []],
    ['other hashes', [hashed('a', 1), hashed('b', 2), hashed('b', 2)], ['hash-equality']],
    ['a hash that changed', [hashed('a', 1), hashed('a', 2)], ['hash-equality']],
    [
      'other cluster versions',
      [snapshot('a', {clusterVersion: '3.4.0'}), snapshot('b', {clusterVersion: '3.5.0'})],
      ['cluster-version-agreement'],
    ],
    [
      'a cluster version decided and not',
      [snapshot('a', {clusterVersion: null}), snapshot('b', {clusterVersion: '3.5.0'})],
      ['cluster-version-agreement'],
    ],
    [
      'other jobs',
      [
        snapshot('a', {downgrade: {enabled: true, target: '3.4.0'}}),
        snapshot('b', {downgrade: {enabled: false, target: ''}}),
      ],
      ['downgrade-agreement'],
    ],
    [
      'jobs that are off',
      [
        snapshot('a', {downgrade: {enabled: false, target: '3.4.0'}}),
        snapshot('b', {downgrade: {enabled: false, target: ''}}),
      ],
      [],
    ],
  ])('%s', (_name, snapshots, want) => {
    expect(checksOf({...lifeOf([]), snapshots})).toEqual(want);
  });
});

test('versions are read as etcd writes them', () => {
  expect(['3.5.16', '3.5', '3.10.0', '3.6.0-rc.1', '3', 'x', ''].map(parseMinor)).toEqual([
    305,
    305,
    310,
    306,
    undefined,
    undefined,
    undefined,
  ]);
  expect(['3.5.0', '3.5', '3.5.1'].map(isMinorVersion)).toEqual([true, false, false]);
});
