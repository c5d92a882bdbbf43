// Outages of simulated clusters: which recovery comes first, what it loses, and when that is provably nothing.
import {beforeAll, describe, expect, test} from 'vitest';
import {chosenIn} from '../../reports/recover/words.ts';
import {answerFor, filesOf, happen, without} from './testing/outages.ts';

const DB = 'member/snap/db';
const OPTIONS = {release: '3.5.16', flags: {'snapshot-count': '20'}};
const VALUE = 'a secret value';

async function write({cluster, client}, prefix, count) {
  for (let i = 0; i < count; i++)
    await cluster.eventually(() => client.put(`${prefix}${i}`, `${VALUE} ${prefix}${i}.`));
  await cluster.sleep('1s');
}

function changed(files, end, text) {
  const edited = [...files].map(([path, bytes]) => {
    const copy = Buffer.from(bytes);
    for (let at = copy.indexOf(text); at >= 0 && path.endsWith(end); at = copy.indexOf(text, at + 1)) copy[at] ^= 1;
    return [path, copy];
  });
  return new Map(edited);
}

const summaryOf = (answer) => `${answer.verdict} ${answer.chosen}`;
const recovery = (answer, name) => answer.recoveries.find((one) => one.name === name);

/** The backup and `early` have 10 pods. m3 has 30 secrets more, and m1 and m2 also 30 events, a lease, a user and a deletion. */
const had = {};
beforeAll(async () => {
  await happen(OPTIONS, async (context) => {
    const {cluster, client} = context;
    const [m1, m2, m3] = cluster.members;
    await write(context, '/registry/pods/', 10);
    had.early = filesOf(m1);
    had.backup = cluster.driver.snapshot((await m1.snapshot()).id);
    await write(context, '/registry/secrets/', 30);
    await m3.stop();
    await write(context, '/registry/events/', 30);
    await client.put('held', VALUE, {lease: (await client.lease(9)).id});
    await client.userAdd({name: 'alice', password: VALUE});
    await client.delete('/registry/pods/0');
    await cluster.sleep('300ms');
    await Promise.all([m1.stop(), m2.stop()]);
    Object.assign(had, {m1: filesOf(m1), m2: filesOf(m2), m3: filesOf(m3)});
    await m3.start({forceNewCluster: true});
    await m3.stop();
    had.forced = filesOf(m3);
    await m3.start();
    await m3.client.put('after the forced start', VALUE);
    await m3.stop();
    had.forcedAndUsed = filesOf(m3);
    await m3.wipe();
    m3.launch({initialCluster: [m1, m2, m3], initialClusterState: 'existing'});
    await cluster.sleep('30s');
    had.notJoined = filesOf(m3);
    await m3.wipe();
    m3.launch({initialCluster: [m1, m2, m3], initialClusterState: 'new'});
    await cluster.sleep('3s');
    await m3.kill();
    had.foundedAgain = filesOf(m3);
  });
});

const withOldDatabase = (files) => new Map(files).set(DB, had.early.get(DB));

test('two databases that have lost writes are replayed, and each other recovery has its loss', async () => {
  const answer = await answerFor({
    m1: withOldDatabase(had.m1),
    m2: withOldDatabase(had.m2),
    m3: had.m3,
    'backup.db': had.backup,
  });
  expect(summaryOf(answer)).toBe('loses-nothing replay');
  expect(answer.inputs.map(({start, isNewest}) => [start?.works, isNewest])).toEqual([
    [false, true],
    [false, true],
    [true, false],
    [undefined, false],
  ]);
  expect(answer.inputs[0].start.exit).toContain('failed to find database snapshot file');
  expect(answer.recoveries.map(({result}) => result)).not.toContain('fails');
  expect(recovery(answer, 'force-m3')).toMatchObject({
    revisions: 'raised',
    loss: {revisionCount: 32, keyCount: 32, leaseCount: 1, users: ['alice']},
  });
  expect(recovery(answer, 'restore-backup.db').loss.prefixes).toEqual([
    {prefix: '/registry/secrets/', createdCount: 30, changedCount: 0, deletedCount: 0},
    {prefix: '/registry/events/', createdCount: 30, changedCount: 0, deletedCount: 0},
    {prefix: 'held', createdCount: 1, changedCount: 0, deletedCount: 0},
    {prefix: '/registry/pods/', createdCount: 0, changedCount: 0, deletedCount: 1},
  ]);
  expect(JSON.stringify(answer)).not.toContain(VALUE);
});

describe('nothing is provably lost only if a quorum could not have gone on alone', () => {
  test.each([
    ['one of three is missing', () => ({m1: had.m1, m3: had.m3}), 'loses-nothing replace'],
    ['two of three are missing', () => ({m3: had.m3}), 'may-lose force-m3'],
    ['there is only a backup', () => ({'backup.db': had.backup}), 'may-lose restore-backup.db'],
    [
      'the other log is damaged',
      () => ({m1: changed(had.m1, '.wal', '/registry/secrets/29'), m3: had.m3}),
      'may-lose restore-m1',
    ],
    ['the other member was wiped and started again', () => ({m1: had.m1, m3: had.foundedAgain}), 'may-lose force-m1'],
  ])('%s', async (_, inputs, expected) => {
    expect(summaryOf(await answerFor(inputs()))).toBe(expected);
  });
});

test('a forced start is another history, which counts only if it has taken a request', async () => {
  const [unused, used] = [had.forced, had.forcedAndUsed].map((m3) => ({m1: had.m1, m2: had.m2, m3}));
  const answer = await answerFor(used);
  expect([summaryOf(await answerFor(unused)), answer.verdict]).toEqual(['loses-nothing replace', 'may-lose']);
  expect(answer.inputs.map(({use}) => use)).toEqual(['used', 'used', 'other-history']);
  expect(chosenIn(answer).doubts).toEqual([expect.stringMatching(/^m3 has another history/)]);
});

test('a backup with the same ids from another life of the cluster is not put under the log', async () => {
  await happen(OPTIONS, async (context) => {
    await write(context, 'other', 12);
    had.ofOtherLife = context.cluster.driver.snapshot((await context.cluster.members[0].snapshot()).id);
  });
  const answer = await answerFor({m1: had.m1, m2: had.m2, 'backup.db': had.ofOtherLife});
  expect(answer.inputs.map(({use}) => use)).toEqual(['used', 'used', 'other-history']);
  expect(answer.recoveries.map(({title}) => title).join()).not.toContain('backup.db');
});

test('the log decides between databases that differ, also against a majority', async () => {
  const [m1, m2] = [had.m1, had.m2].map((files) => changed(files, '/db', `${VALUE} /registry/pods/5.`));
  const answer = await answerFor({m1, m2, m3: had.m3});
  expect(answer.inputs.map(({agrees}) => agrees)).toEqual([false, false, true]);
  expect(summaryOf(answer)).toBe('loses-nothing replay');
  expect(recovery(answer, 'restore-m1').loss).toMatchObject({revisionCount: 0, keyCount: 1});
});

test('entries beyond the commit index take effect in a quorum, and may be lost without one', async () => {
  const saved = {};
  await happen({release: '3.6.18'}, async (context) => {
    const {cluster} = context;
    await write(context, 'k', 3);
    const leader = await cluster.leader();
    const followers = await cluster.followers();
    for (const one of followers) await one.kill();
    await leader.client
      .with({timeout: '200ms'})
      .put('/open/1', VALUE)
      .catch(() => undefined);
    await leader.kill();
    Object.assign(saved, {leader: filesOf(leader), a: filesOf(followers[0]), b: filesOf(followers[1])});
  });
  const [all, two] = [await answerFor(saved), await answerFor({leader: saved.leader, a: saved.a})];
  const open = {keyCount: 1, prefixes: [{prefix: '/open/', createdCount: 1}]};
  expect([summaryOf(all), summaryOf(two)]).toEqual(['loses-nothing start', 'loses-nothing replace']);
  expect(chosenIn(all).uncommitted).toMatchObject(open);
  const forced = ({recoveries}) => recoveries.find(({method, loss}) => method === 'force' && loss === undefined);
  // With all three logs, it is known that no quorum has had the entry.
  expect(forced(all).possibleLoss).toBeUndefined();
  expect(forced(two).possibleLoss).toMatchObject(open);
});

test('3.7 takes only a database that is as new as the last snapshot in its WAL', async () => {
  const saved = {};
  await happen({...OPTIONS, release: '3.7.5', members: 1}, async (context) => {
    const {cluster} = context;
    const [m1] = cluster.members;
    await write(context, 'k', 22);
    saved['backup.db'] = cluster.driver.snapshot((await m1.snapshot()).id);
    await write(context, 'later', 3);
    await m1.stop();
    saved.whole = filesOf(m1);
  });
  const answer = await answerFor({m1: without(saved.whole, '/db'), 'backup.db': saved['backup.db']});
  expect([answer.verdict, chosenIn(answer).title]).toEqual([
    'loses-nothing',
    'replay the log of m1 on the database of backup.db; start m1',
  ]);
  expect(answer.recoveries.map(({result}) => result)).not.toContain('fails');
  // Without the backup nothing can be replayed, so the member keeps its wrong value and all later writes.
  const wrong = await answerFor({m1: changed(saved.whole, '/db', `${VALUE} k5.`)});
  expect(chosenIn(wrong)).toMatchObject({revision: 26, loss: {revisionCount: 0, keyCount: 1}});
  expect(recovery(wrong, 'start')).toMatchObject({result: 'works', loss: {keyCount: 1}});
});

test('the database of a restored cluster still names the old voters, which do not count', async () => {
  const saved = {};
  await happen({release: '3.6.18'}, async (context) => {
    const {cluster} = context;
    await write(context, 'k', 3);
    await cluster.restore(await cluster.members[0].snapshot(), {members: ['m1', 'm2', 'm3']});
    await write(context, 'restored', 3);
    const [m1, , m3] = cluster.members;
    await m3.stop();
    await write(context, 'later', 3);
    await m1.stop();
    Object.assign(saved, {m1: without(filesOf(m1), '.wal'), m3: filesOf(m3)});
  });
  const answer = await answerFor(saved);
  expect([answer.verdict, answer.members.map(({name}) => name)]).toEqual(['may-lose', ['m1', 'm2', 'm3']]);
  expect(chosenIn(answer).doubts).toEqual([expect.stringContaining('The whole log of m1 and m2 is not here')]);
});

test('the empty database that a failed start leaves has nothing to lose', async () => {
  const answer = await answerFor({m1: had.m1, m2: had.m2, m3: had.notJoined});
  expect(summaryOf(answer)).toBe('loses-nothing replace');
});

describe('a single member', () => {
  const single = {};
  beforeAll(() =>
    happen(
      {release: '3.6.18', members: 1, flags: {'snapshot-count': '20', 'quota-backend-bytes': '300000'}},
      async (context) => {
        const {cluster, client} = context;
        const [m1] = cluster.members;
        await write(context, 'k', 30);
        await m1.stop();
        single.healthy = filesOf(m1);
        await m1.start();
        await cluster.eventually(() =>
          client.put('large', 'x'.repeat(40_000)).then(
            () => false,
            ({message}) => message.includes('space'),
          ),
        );
        await m1.stop();
        single.full = filesOf(m1);
      },
    ),
  );

  test('replays its whole log if it has no database', async () => {
    const answer = await answerFor({m1: without(single.healthy, '/db')});
    expect([answer.verdict, chosenIn(answer).revision]).toEqual(['loses-nothing', 31]);
  });

  test('may have lost the end of a segment that has no room left', async () => {
    const cut = [...single.healthy].map(([path, bytes]) => [
      path,
      path.endsWith('.wal') ? bytes.slice(0, -4_200) : bytes,
    ]);
    expect((await answerFor({m1: new Map(cut)})).verdict).toBe('may-lose');
  });

  test('gets out of NOSPACE, and under k3s before it starts', async () => {
    const k3s = 'etcd --name m1 --data-dir /var/lib/rancher/k3s/server/db/etcd\n';
    const [plain, embedded] = [await answerFor({m1: single.full}), await answerFor({m1: single.full, 'etcd.sh': k3s})];
    expect([plain.alarms, summaryOf(plain)]).toEqual([['NOSPACE'], 'loses-nothing start']);
    expect(plain.steps.map(({title}) => title)).toContain('Compact, defragment, and disarm the alarm');
    expect(summaryOf(embedded)).toBe('loses-nothing force-m1');
    expect(JSON.stringify(embedded.steps)).toMatch(/etcdctl defrag.*snapshot save.*snapshot restore/);
  });

  test('takes the address of its configuration', async () => {
    const config = 'etcd --name m1 --data-dir /data --initial-advertise-peer-urls http://new:2380\n';
    const answer = await answerFor({m1: single.healthy, 'etcd.sh': config});
    expect(chosenIn(answer).title).toBe('start m1; give m1 its new address');
  });
});
