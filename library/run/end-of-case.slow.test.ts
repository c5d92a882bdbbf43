// The end of a case: progress is demanded of what runs, never of what the case has stopped, and no failure of the simulator is lost.

import {describe, expect, test} from 'vitest';
import {assert} from '../../base/assert.ts';
import {UNLIMITED} from '../../explain/repeat/budget.ts';
import {shrinkJournal} from '../../explain/shrink/shrink-journal.ts';
import {loadData} from '../file/load-case.ts';
import {outcomeOf} from './outcome.ts';
import {type ClusterOptions, type Context, runCase} from './simulate.ts';
import {simulate} from './simulate-case.ts';

type Body = (context: Context) => Promise<unknown>;

const run = (options: ClusterOptions, body: Body) => runCase(options, async (context) => void (await body(context)));
const rulesOf = async (options: ClusterOptions, body: Body) => {
  const {failure, findings} = await run(options, body);
  expect(failure).toBeUndefined();
  return findings.map(({rule}) => rule);
};

const LOSES = {defects: {losesProposalsAfter: 30}};
/** Takes the log beyond the entry from which the defect loses proposals. */
const fill: Body = async ({cluster}) => {
  const traffic = cluster.traffic();
  await cluster.sleep('2s');
  traffic.stop();
};
const enableAuth: Body = async ({client}) => {
  await client.userAdd({name: 'root', password: 'pw'});
  await client.roleAdd({name: 'root'});
  await client.userGrantRole({user: 'root', role: 'root'});
  await client.authEnable();
};
const raise =
  (alarm: 'nospace' | 'corrupt'): Body =>
  async ({cluster, client}) =>
    client.alarm({action: 'activate', memberId: await cluster.members[0].id(), alarm});

const putUntilRejected =
  (size: number): Body =>
  ({cluster, client}) =>
    cluster.eventually(() =>
      client.put('a', 'x'.repeat(size)).then(
        () => false,
        () => true,
      ),
    );

describe('a cluster that commits nothing more', () => {
  test('fails, also if the case has stopped a minority', async () => {
    expect(await rulesOf(LOSES, fill)).toEqual(['member-without-progress']);
    const stopsOne: Body = (context) => fill(context).then(() => context.cluster.member('m1').stop());
    expect((await run(LOSES, stopsOne)).findings).toMatchObject([{check: 'liveness', member: 'm2'}]);
  });

  test('fails although authentication is enabled', async () => {
    const body: Body = async (context) => {
      await enableAuth(context);
      const root = context.cluster.client({name: 'root', password: 'pw', timeout: '1s'});
      for (let i = 0; i < 30; i++) await root.put('a', '1').catch(() => undefined);
    };
    expect(await rulesOf(LOSES, body)).toEqual(['member-without-progress']);
  });

  test('passes with endsBroken, in code and in YAML', async () => {
    expect(await rulesOf({...LOSES, endsBroken: 'a test'}, fill)).toEqual([]);
    const [one] = loadData('a.case.yaml', '{title: t, endsBroken: a test, steps: [{traffic: {}}, {sleep: 2s}]}');
    expect(one && (await runCase({...one.options, ...LOSES}, one.run)).verdict).toBe('ok');
    await expect(run({endsBroken: ' '}, fill)).rejects.toThrow('endsBroken: write the reason');
  });

  test('is found again from its journal', async () => {
    const {journal, virtualUs} = await run({members: 1, ...LOSES}, fill);
    const limits = {triesMax: 3, budget: UNLIMITED};
    const {finding} = await shrinkJournal({seed: 1, ...LOSES}, {entries: journal, endUs: virtualUs}, limits);
    expect(finding.rule).toBe('member-without-progress');
  });
});

const each = (act: (member: Context['cluster']['members'][0]) => Promise<unknown>, count = 3): Body => {
  return async ({cluster}) => {
    for (const member of cluster.members.slice(0, count)) await act(member);
  };
};

test.each<[string, ClusterOptions, Body]>([
  ['stops all members', {}, each((member) => member.stop())],
  ['kills a quorum', {}, each((member) => member.kill(), 2)],
  ['pauses a quorum', {}, each((member) => member.pause(), 2)],
  ['pauses the leader', {}, async ({cluster}) => (await cluster.leader()).pause()],
  ['removes a member', {}, each((member) => member.remove(), 1)],
  [
    'starts one of three again',
    {},
    (context) => each((one) => one.stop())(context).then(() => context.cluster.member('m1').start({wait: false})),
  ],
  ['adds a voter that never starts', {members: 1}, ({client}) => client.memberAdd({peerUrls: ['http://nowhere:2380']})],
  ['adds a learner', {}, ({cluster}) => cluster.addMember('m4', {learner: true})],
  ['leaves a partition', {}, ({cluster}) => cluster.fault({kind: 'partition', on: 'all'})],
  ['raises NOSPACE', {}, (context) => raise('nospace')(context).then(() => putUntilRejected(1)(context))],
  ['fills the quota', {flags: {'quota-backend-bytes': 200_000}}, putUntilRejected(20_000)],
  ['sends a request above the limit', {flags: {'max-request-bytes': 1_000}}, putUntilRejected(1_000)],
  ['raises CORRUPT', {}, raise('corrupt')],
  ...['3.0.17', '3.2.32', '3.5.16', '3.7.1'].map((release): [string, ClusterOptions, Body] => [
    `enables authentication in ${release}`,
    {release},
    enableAuth,
  ]),
  ...['0.4.9', '2.0.13', '2.3.8'].map((release): [string, ClusterOptions, Body] => [
    `runs ${release}`,
    {release},
    each((member) => member.kill(), 1),
  ]),
  ['mixes 2.3 and 3.0', {release: {m1: '2.3.8', m2: '3.0.17', m3: '3.0.17'}}, ({cluster}) => cluster.sleep('1s')],
])('no finding if the case %s', async (_name, options, body) => {
  expect(await rulesOf(options, body)).toEqual([]);
});

test('the demand changes no data, and the checks of the cluster get their evidence', async () => {
  const {evidence} = await run({flags: {'feature-gates': 'LeaseCheckpoint=true'}}, async (context) => {
    await context.client.put('a', '1');
    await context.client.leaseGrant({ttl: 600});
    await enableAuth(context);
  });
  expect(evidence.finalStates).toMatchObject([{members: ['m1', 'm2', 'm3'], revision: 2, kvs: [{key: 'a'}]}]);
  expect(evidence.cluster?.snapshots.slice(-3).map(({member}) => member)).toEqual(['m1', 'm2', 'm3']);
  expect(evidence).toMatchObject({leaseCheckpoints: {electionUs: 1_000_000}, tokenTtlUs: 300_000_000});
});

test('on data that no history contains, progress is demanded and the members are compared', async () => {
  const files = new Map<string, Uint8Array>();
  await run({members: 1}, async ({cluster}) => {
    const [m1] = cluster.members;
    await m1.stop();
    for (const path of m1.files.list()) files.set(path, m1.files.read(path) ?? new Uint8Array());
  });
  const data = [{name: 'm1', addresses: {peerUrls: ['http://m1:2380'], clientUrls: ['http://m1:2379']}, files}];
  const started =
    (body: Body): Body =>
    async (context) => {
      await context.cluster.members[0].start();
      await body(context);
    };
  const {findings, evidence} = await run(
    {data},
    started(({cluster}) => cluster.healthy()),
  );
  // One look when the cluster is healthy, and one at the end.
  expect([findings, evidence.cluster?.snapshots.length]).toEqual([[], 2]);
  expect(await rulesOf({data, ...LOSES}, started(fill))).toEqual(['member-without-progress']);
});

test('a cluster of 2.0 needs no cluster version, however long it is calm', async () => {
  expect(await rulesOf({members: 1, release: '2.0.13'}, ({cluster}) => cluster.sleep('10s'))).toEqual([]);
});

describe('a failed assertion of the simulator', () => {
  const fail = () => assert(false, 'a mistake of ours');
  const inEvent: Body = ({cluster}) => {
    cluster.port.at(cluster.port.nowUs() + 1_000, fail);
    return cluster.sleep('1s');
  };
  const inClient: Body = async ({cluster}) =>
    cluster.driver.connections[0]?.run('test', function* () {
      yield* [];
      fail();
    });

  test.each<[string, Body]>([
    ['in an event, which the case catches', (context) => inEvent(context).catch(() => undefined)],
    ['in a client, which the case catches', (context) => inClient(context).catch(() => undefined)],
    [
      'which the case turns into an error of its own',
      (context) => inClient(context).catch(() => Promise.reject(new Error('etcd is wrong'))),
    ],
    ['in eventually()', (context) => context.cluster.eventually(() => inClient(context))],
  ])('%s is an error', async (_name, body) => {
    const done = await run({members: 1}, body);
    expect([done.verdict, outcomeOf(done, {}).reason]).toEqual(['error', 'simulator: a mistake of ours']);
    await expect(simulate({members: 1}, async (context) => void (await body(context as Context)))).rejects.toThrow(
      'error: simulator: a mistake of ours',
    );
  });

  test('ends the shrinking of a journal', async () => {
    const {journal, virtualUs} = await run({members: 1, ...LOSES}, fill);
    let isTry = false;
    const options = {
      seed: 1,
      ...LOSES,
      log: () => assert(!isTry, 'a mistake of ours'),
    };
    const onTry = () => {
      isTry = true;
    };
    const limits = {triesMax: 3, budget: UNLIMITED, onTry};
    await expect(shrinkJournal(options, {entries: journal, endUs: virtualUs}, limits)).rejects.toThrow(
      'a mistake of ours',
    );
  });
});
