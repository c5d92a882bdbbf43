// Answers to "is this upgrade safe?" that are known from upstream's reports and from real servers. Only a part of the settings, to be quick.

import {expect, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import type {MemberData} from '../../cluster/engines/model/simulated-options.ts';
import type {Stage} from '../../deployment/steps/route.ts';
import {alternatives, alternativesFrom, mergedRoute, pathThrough} from '../../deployment/steps/route.ts';
import type {Allowed, Method} from '../../deployment/steps/setting.ts';
import {usualIn} from '../../deployment/steps/setting.ts';
import {failureOf} from '../../deployment/steps/walk.ts';
import {runCase} from '../../library/run/simulate.ts';
import {NEWEST_35, NEWEST_36, NEWEST_37} from '../../server-core/release/testing/newest.ts';
import type {UpgradeAnswer} from './answer.ts';
import {answerUpgrade} from './answer.ts';
import {reasonOf} from './words.ts';

interface Limits {
  readonly by?: Method;
  readonly only: Allowed;
}

const answerTo = (path: string, {by = 'in-place', only}: Limits): Promise<UpgradeAnswer> =>
  answerUpgrade(
    {route: path.split(' ').map((release) => ({release})), by, flags: {}},
    {allowed: only, seeds: 1, onRun: () => undefined},
  );

const summaryOf = ({safety, problems}: UpgradeAnswer) => [
  safety,
  ...problems.map(({cause, condition, workaround}) => [cause.ids.join('+'), condition, workaround?.advice]),
];

/** Nothing but an upgrade. */
const QUIET: Allowed = {use: ['plain'], first: ['follower'], trouble: ['none']};

test('members that joined as learners before 3.5.20 need the newest 3.5 first (#19557)', async () => {
  const only: Allowed = {...QUIET, members: ['3'], past: ['fresh', 'promoted-learner'], writes: ['many']};
  const answer = await answerTo(`3.5.9 ${NEWEST_36}`, {only});
  expect(summaryOf(answer)).toEqual([
    'not-safe-if',
    ['19557', 'a member joined as a learner', `Upgrade to ${NEWEST_35} first`],
  ]);
  expect(answer.problems[0]?.cause.isProven).toBe(true);
  expect(answer.problems[0]?.cause.ways[0].failure.acted).toContain('19557');
  expect(answer.recommended?.map(({release}) => release)).toEqual(['3.5.9', NEWEST_35, NEWEST_36]);
});

const SOLE: Allowed = {...QUIET, members: ['1'], past: ['fresh'], use: ['plain', 'health', 'leases']};

test.runIf(isFullSweep)('from 2.3 to 3.0: real servers exit in the same two ways', async () => {
  const only: Allowed = {
    ...QUIET,
    members: ['3'],
    past: ['fresh'],
    writes: ['many'],
    trouble: ['none', 'join', 'back'],
  };
  const {problems} = await answerTo('2.3.8 3.0.17', {only});
  expect(problems.map(({cause}) => cause.ways[0].failure.exit?.message)).toEqual([
    "get database snapshot file path error: snap: snapshot file doesn't exist",
    'experimental-v3demo cannot be disabled once it is enabled',
  ]);
  expect(problems.map(({cause}) => cause.ids)).toEqual([['5833'], ['6883']]);
});

test.runIf(isFullSweep)(
  'from 0.4 to 2.0: as on real servers, keys that were created after the last snapshot are lost',
  async () => {
    const only: Allowed = {...QUIET, members: ['1', '3'], past: ['fresh']};
    const answer = await answerTo('0.4.9 2.0.13', {only});
    expect(summaryOf(answer)).toEqual([
      'not-safe-if',
      [
        'created-on-0.4',
        'fewer than 10,000 entries were ever written',
        'On 0.4.9, start each member once with --snapshot-count=10 and write 15 keys, then continue',
      ],
    ]);
    expect(answer.problems[0]?.cause.ways[0].failure.message).toContain(
      'lost a key that was created with prevExist=false',
    );
  },
);

test('keys of the v2 API keep 3.6 from starting; without them, a cluster that began with etcd 2 can be upgraded', async () => {
  const setting = {...usualIn({}), members: '1'} as const;
  const walk = (emptiesV2: boolean) => {
    const route = ['2.3.8', '3.0.17', '3.1.20', '3.2.32', '3.3.27', '3.4.45'].map((release) => ({release}));
    return {
      route: [...route, {release: NEWEST_35, emptiesV2}, {release: NEWEST_36}],
      setting,
      by: 'in-place',
      flags: {},
    } as const;
  };
  expect((await failureOf(walk(false)))?.exit?.message).toContain('detected disallowed custom content in v2store');
  expect(await failureOf(walk(true))).toBeUndefined();
});

test('a member of 2.0 stops in order, also when raft hands it entries in this moment', async () => {
  const setting = {...usualIn({}), members: '5'} as const;
  const walk = {route: [{release: '2.0.13', again: true}], setting, by: 'in-place', flags: {}} as const;
  for (const seed of [1, 2, 3]) expect(await failureOf(walk, {seed})).toBeUndefined();
});

test('two upgrades in a row: 3.7 cannot read the log (#21263)', async () => {
  const answer = await answerTo(`${NEWEST_35} ${NEWEST_36} 3.7.3`, {only: SOLE});
  expect(summaryOf(answer)).toEqual([
    'not-safe-if',
    [
      'v2-entries-in-3.7',
      'the second upgrade follows soon after the first',
      `Upgrade to ${NEWEST_37} instead of 3.7.3`,
    ],
  ]);
});

test('a new machine is on before its member is added, so nothing keeps the next one from being added', async () => {
  const setting = {...usualIn({}), members: '3', writes: 'many-before'} as const;
  const walk = {route: [{release: '3.5.16'}, {release: NEWEST_35}], setting, by: 'replacing', flags: {}} as const;
  for (const seed of [1, 2, 3, 4]) expect(await failureOf(walk, {seed})).toBeUndefined();
});

test.runIf(isFullSweep)(
  'new machines with the newest 3.5 inherit old records: each needs a restart before 3.6',
  async () => {
    const only: Allowed = {...QUIET, members: ['3'], past: ['fresh'], writes: ['many']};
    const answer = await answerTo(`3.5.16 ${NEWEST_35} ${NEWEST_36}`, {by: 'replacing', only});
    expect(answer.safety).not.toBe('no-problem-found');
    expect(answer.problems[0]?.cause.ids).toEqual(['19557']);
    expect(answer.problems[0]?.workaround?.advice).toBe(
      `On ${NEWEST_35}, restart every member once more before you continue`,
    );
  },
);

test('no new machine can join during a downgrade, but the binaries can be replaced', async () => {
  const only: Allowed = {...QUIET, members: ['3'], past: ['fresh']};
  const {problems, recommended} = await answerTo(`${NEWEST_36} ${NEWEST_35}`, {by: 'replacing', only});
  expect(problems.map(({workaround}) => workaround?.by)).toEqual(['in-place']);
  expect(recommended).toBeUndefined();
  expect(problems[0]?.what).toBe(
    `the first member on ${NEWEST_35} exits with "incompatible with current running cluster"`,
  );
});

test('an upgrade without known problems, and a downgrade', async () => {
  for (const path of [`3.4.45 ${NEWEST_35} ${NEWEST_36}`, `${NEWEST_36} ${NEWEST_35}`])
    expect(summaryOf(await answerTo(path, {only: SOLE}))).toEqual(['no-problem-found']);
});

const through = (...releases: string[]) => pathThrough(releases.map((release) => ({release, option: '--to'})));

test('the way between two releases passes the newest patch of each minor', () => {
  expect(through('3.3.25', NEWEST_36)).toEqual(['3.3.25', '3.4.45', NEWEST_35, NEWEST_36]);
  expect(through('3.5.9', '3.6')).toEqual(['3.5.9', NEWEST_36]);
  expect(through(NEWEST_37, NEWEST_35)).toEqual([NEWEST_37, NEWEST_36, NEWEST_35]);
  expect(() => through(NEWEST_35, NEWEST_35)).toThrow(`--to ${NEWEST_35}: the cluster has this release already`);
  expect(() => through(NEWEST_35, '3.4.23')).toThrow(`${NEWEST_35} -> 3.4.23: no cluster can go this way`);
  expect(() => through('3.4.23', '3.3.25')).toThrow('3.4.23 -> 3.3.25: no cluster can go this way');
});

test('the shortest change is tried first', () => {
  expect(alternatives([{release: '3.4.45'}, {release: '3.5.2'}], 1)[0]?.advice).toBe(
    `Upgrade to ${NEWEST_35} instead of 3.5.2`,
  );
  const all = alternatives(
    ['3.3.25', '3.4.23', '3.5.30', NEWEST_36].map((release) => ({release})),
    3,
  );
  expect(all[0]?.advice).toBe(`Upgrade to ${NEWEST_35} first`);
  const withoutV2 = all.filter(({route}) => route.some(({emptiesV2}) => emptiesV2));
  expect(withoutV2.map(({route}) => route.length - 1)).toEqual([3, 4, 4, 4, 6]);
  expect(withoutV2.at(-1)?.advice).toContain(
    `Upgrade to 3.3.27 and 3.4.45 and ${NEWEST_35} first; on ${NEWEST_35}, copy the keys`,
  );
});

test('a restart of 3.6 hides old entries only in a cluster that has never taken a snapshot, as on real servers', async () => {
  const exitOf = async (writes: 'few' | 'many-before', done: Partial<Stage>) => {
    const route = [{release: '3.5.30'}, {release: NEWEST_36, ...done}, {release: '3.7.3'}];
    // With kubeadm's flag, which must not win against that of the past or of the plan.
    const flags = {'snapshot-count': '10000'};
    return (await failureOf({route, setting: {...usualIn(SOLE), writes}, by: 'in-place', flags}))?.exit?.message;
  };
  expect(await exitOf('few', {again: true})).toBeUndefined();
  expect(await exitOf('many-before', {again: true})).toContain('unmarshal should never fail');
  expect(await exitOf('many-before', {snapshot: true})).toBeUndefined();
});

test('two downgrades in a row: the second job waits until the first has ended, as on real servers', async () => {
  const route = [NEWEST_37, NEWEST_36, '3.5.16'].map((release) => ({release}));
  for (const members of ['1', '3'] as const)
    expect(await failureOf({route, setting: {...usualIn({}), members}, by: 'in-place', flags: {}})).toBeUndefined();
});

test('from 3.3 to 3.4 a member can be added, but no learner', async () => {
  const only: Allowed = {
    ...QUIET,
    members: ['3'],
    past: ['fresh'],
    writes: ['few'],
    trouble: ['none', 'join', 'learner'],
  };
  const answer = await answerTo('3.3.25 3.4.45', {only});
  expect(summaryOf(answer)).toEqual([
    'not-safe-if',
    ['', 'a learner is added while members of both releases run', 'Do not add learners until all members run 3.4.45'],
  ]);
  expect(answer.problems.map(({cause}) => reasonOf(cause))).toEqual([expect.stringContaining('exist from 3.4 on')]);
});

test('a workaround does not change the past of the cluster', () => {
  const route = ['3.4.23', '3.5.16', NEWEST_36].map((release) => ({release}));
  const [first] = alternativesFrom({now: '3.5.16', flags: {}}, route, 2);
  expect(first?.advice).toBe(`Upgrade to ${NEWEST_35} first`);
  expect(first?.route.map(({release}) => release)).toEqual(['3.4.23', '3.5.16', NEWEST_35, NEWEST_36]);
});

test.runIf(isFullSweep)(
  'what clients do while members of both releases run matters only from now on (#11943)',
  async () => {
    const allowed: Allowed = {...QUIET, members: ['3'], past: ['fresh'], use: ['users']};
    const route = ['3.4.45', NEWEST_35, NEWEST_36].map((release) => ({release}));
    const safetyFrom = async (now: string) =>
      (await answerUpgrade({route, now, by: 'in-place', flags: {}}, {allowed, seeds: 1, onRun: () => undefined}))
        .safety;
    expect([await safetyFrom('3.4.45'), await safetyFrom(NEWEST_35)]).toEqual(['not-safe', 'no-problem-found']);
  },
);

test('the recommended route does not pass a release that a workaround avoids', () => {
  const [before, bad, good, after] = ['3.4.45', '3.5.2', NEWEST_35, NEWEST_36].map((release) => ({release}));
  const route = [before, bad, after] as Stage[];
  expect(mergedRoute(route, [[before, good, after] as Stage[]])).toEqual([before, good, after]);
  const restarted = {release: '3.5.2', again: true};
  expect(mergedRoute(route, [[before, restarted, after] as Stage[]])).toEqual([before, restarted, after]);
});

/** A file that is not in memory, as large ones are. */
const onDisk = (bytes: Uint8Array) => ({
  length: bytes.length,
  isInMemory: false,
  read: (offset: number, length: number) => bytes.slice(offset, offset + length),
});

test.each([1, 5])(
  'data directories of a cluster of %i decide its size; a new member gets the database from the file',
  async (members) => {
    const data: MemberData[] = [];
    const saved = await runCase({members, release: NEWEST_35}, async ({cluster, client}) => {
      await client.put('a', '1');
      for (const member of cluster.members) await member.stop();
      for (const {name, files} of cluster.members) {
        const addresses = {peerUrls: [`http://${name}:2380`], clientUrls: [`http://${name}:2379`]};
        const all = files.list().map((path) => [path, onDisk(files.read(path) ?? new Uint8Array(0))] as const);
        data.push({name, addresses, files: new Map(all)});
      }
    });
    expect(saved.failure).toBeUndefined();
    const route = [{release: NEWEST_35}, {release: NEWEST_36}];
    const setting = {...usualIn({}), writes: 'few', life: 'in-use'} as const;
    const steps: string[] = [];
    const onStep = (text: string): void => void steps.push(text);
    expect(await failureOf({route, setting, by: 'in-place', flags: {}, data, onStep})).toBeUndefined();
    expect(steps[0]).toBe(`all members run ${NEWEST_35}`);
    expect(steps.at(-1)).toBe(`${members} of ${members} members run ${NEWEST_36}`);
  },
);
