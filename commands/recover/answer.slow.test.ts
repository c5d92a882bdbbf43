// Outages of simulated clusters: which recovery comes first, what it loses, and when that is provably nothing.
import {beforeAll, describe, expect, test} from 'vitest';
import {chosenIn, startText, stateText, verdictText} from '../../reports/recover/words.ts';
import {changed, cutAt, zeroedAt} from './testing/damage.ts';
import {answerFor, filesOf, happen, without} from './testing/outages.ts';

const DB = 'member/snap/db';
const OPTIONS = {release: '3.5.16', flags: {'snapshot-count': '20'}};
const VALUE = 'a secret value';

async function write({cluster, client}, prefix, count) {
  for (let i = 0; i < count; i++)
    await cluster.eventually(() => client.put(`${prefix}${i}`, `${VALUE} ${prefix}${i}.`));
  await cluster.sleep('1s');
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
    Object.assign(had, {early1: had.early, early2: filesOf(m2), early3: filesOf(m3)});
    had.backup = cluster.driver.snapshot((await m1.snapshot()).id);
    await write(context, '/registry/secrets/', 30);
    await m3.stop();
    await write(context, '/registry/events/', 30);
    await client.put('held', VALUE, {lease: (await client.lease(9)).id});
    await client.userAdd({name: 'alice', password: VALUE});
    await client.delete('/registry/pods/0');
    await cluster.sleep('300ms');
    had.lateBackup = cluster.driver.snapshot((await m1.snapshot()).id);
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

test('old directories prove nothing if a backup shows that they are old', async () => {
  const {early1: m1, early2: m2, early3: m3} = had;
  const answer = await answerFor({m1, m2, m3, 'backup.db': had.lateBackup});
  expect(summaryOf(answer)).toBe('may-lose restore-backup.db');
  expect(answer.inputs[0].problems).toEqual([expect.stringMatching(/^it may be an old copy/)]);
});

describe('a cluster that has a quorum is not stopped', () => {
  const titlesOf = ({overview}) => overview.map(({title, members}) => `${title}: ${members}`);

  test('if it is healthy, also with copies of different ages', async () => {
    const [same, apart] = [had.m2, had.early2].map((m2) => ({m1: had.m1, m2, m3: had.m3}));
    const answers = [await answerFor(same), await answerFor(apart)];
    expect(answers.map((one) => [summaryOf(one), one.isHealthy])).toEqual([
      ['loses-nothing start', true],
      ['may-lose start', true],
    ]);
    for (const {steps} of answers) expect(JSON.stringify(steps)).not.toMatch(/systemctl (stop|restart)/);
  });

  test.each([
    ['has a wrong value', () => changed(had.m2, '/db', `${VALUE} /registry/pods/5.`)],
    ['has lost the end of its WAL', () => cutAt(had.m2, '/registry/events/29')],
  ])('if one member %s', async (_, m2) => {
    const answer = await answerFor({m1: had.m1, m2: m2(), m3: had.m3});
    expect([summaryOf(answer), chosenIn(answer).keepsServing]).toEqual(['loses-nothing replace', true]);
    expect(titlesOf(answer).filter((title) => title.startsWith('Stop'))).toEqual([
      'Stop m2, once the others serve: m2',
    ]);
  });

  test('if one machine is gone for good', async () => {
    const given = {m1: had.m1, m2: had.m2};
    expect((await answerFor(given)).advice.join()).toContain('add --without m3');
    const answer = await answerFor(given, undefined, {without: ['m3']});
    expect([answer.verdict, chosenIn(answer).title]).toEqual([
      'loses-nothing',
      'start m1 and m2 if they are down; remove m3',
    ]);
    expect(JSON.stringify(answer.steps.at(-1))).toContain('etcdctl member add NAME');
    expect(stateText(answer)).toContain('with 3 members.');
  });
});

test('a survivor serves before a machine of which nothing is known is needed', async () => {
  const stepsOf = ({overview}) => overview.slice(2).map(({title, members}) => `${title.split(' ')[0]} ${members}`);
  const alone = ['Run m1', 'Restore m1', 'Start m1', 'Check m1'];
  expect(stepsOf(await answerFor({m1: had.m1}))).toEqual([...alone, 'Add m2', 'Add m3', 'Check m2,m3']);
  expect(stepsOf(await answerFor({m1: had.m1}, undefined, {without: ['m2', 'm3']}))).toEqual(alone);
});

test('keys of the v2 API are kept by forcing the survivor in place, and count if it is behind', async () => {
  const saved = {};
  await happen({release: '3.5.16', flags: {'enable-v2': 'true'}}, async ({cluster}) => {
    const [m1, m2] = cluster.members;
    await cluster.eventually(() => m1.http('/v2/keys/service/config', {method: 'PUT', body: 'value=1'}));
    await cluster.sleep('1s');
    await m2.stop();
    await cluster.eventually(() => m1.http('/v2/keys/service/leader', {method: 'PUT', body: 'value=1'}));
    await m1.stop();
    Object.assign(saved, {m1: filesOf(m1), m2: filesOf(m2)});
  });
  const answer = await answerFor({m1: saved.m1});
  expect([summaryOf(answer), recovery(answer, 'force-m1').loss.v2KeyCount]).toEqual(['may-lose force-m1-in-place', 2]);
  const behind = await answerFor(saved, undefined, {without: ['m1', 'm3']});
  expect([summaryOf(behind), chosenIn(behind).loss.v2KeyCount]).toEqual(['loses force-m2-in-place', 1]);
});

test('a forced start is another history, which counts only if it has taken a request', async () => {
  const [unused, used] = [had.forced, had.forcedAndUsed].map((m3) => ({m1: had.m1, m2: had.m2, m3}));
  const answer = await answerFor(used);
  expect([summaryOf(await answerFor(unused)), answer.verdict]).toEqual(['loses-nothing replace', 'loses']);
  expect(answer.inputs.map(({use}) => use)).toEqual(['used', 'used', 'other-history']);
  expect(answer.divergence.rule).toBe('majority');
  expect(answer.overview[1].title).toBe('Stop m3, which would make the others exit');
  expect([chosenIn(answer).loss.keyCount, recovery(answer, 'keep-m3').loss.keyCount]).toEqual([1, 32]);
  expect(JSON.stringify(answer.steps.find(({title}) => title.startsWith('Stop m3')))).toContain('may_stop');
  const other = await answerFor(used, 'keep-m3');
  expect([other.inputs.map(({use}) => use), chosenIn(other).loss.keyCount]).toEqual([
    ['other-history', 'other-history', 'used'],
    32,
  ]);
});

test('a raised revision is no data, and a backup from before a restore is no loss', async () => {
  const saved = {};
  await happen(OPTIONS, async (context) => {
    const {cluster} = context;
    const [m1, m2, m3] = cluster.members;
    await write(context, 'k', 3);
    const backup = await m1.snapshot();
    saved.backup = cluster.driver.snapshot(backup.id);
    await write(context, 'later', 5);
    Object.assign(saved, {m2: filesOf(m2), m3: filesOf(m3)});
    await cluster.restore(backup, {members: ['m1'], bumpRevision: 1_000_000, markCompacted: true});
    saved.m1 = filesOf(m1);
    await cluster.eventually(() => m1.client.delete('k0'));
    await cluster.sleep('1s');
    saved.used = filesOf(m1);
  });
  const {m1, m2, m3, used, backup} = saved;
  const answer = await answerFor({m1, m2, m3});
  expect([answer.chosen, chosenIn(answer).loss, answer.inputs[0].use]).toEqual(['replace', undefined, 'other-history']);
  expect(summaryOf(await answerFor({m1: used, 'backup.db': backup}))).toBe('loses-nothing start');
});

test('a directory that was set aside goes on only if nothing was written in its place', async () => {
  const holding = (own) =>
    new Map([...own, ...[...had.m1].map(([path, bytes]) => [path.replace('member/', 'member.bak/'), bytes])]);
  const [unused, used] = [
    await answerFor({m3: holding(had.forced)}),
    await answerFor({m3: holding(had.forcedAndUsed)}),
  ];
  expect([unused.chosen, summaryOf(used)]).toEqual(['restore-m3/member.bak', 'may-lose start']);
  expect([used.divergence.apart[0].title, chosenIn(used).loss]).toEqual(['m3/member.bak', undefined]);
});

test('a key that only one database has is kept against a majority that has never had it', async () => {
  const saved = {};
  await happen({release: '3.5.16'}, async (context) => {
    const {cluster} = context;
    const [m1, m2, m3] = cluster.members;
    await write(context, 'k', 3);
    const before = filesOf(m1);
    await write(context, 'applied', 1);
    for (const member of cluster.members) await member.kill();
    // As in #14009: the forced start cuts two entries from the WAL that the database has applied.
    for (const [path, bytes] of before) if (path.endsWith('.wal')) m1.files.write(path, bytes);
    await m1.start({forceNewCluster: true});
    await Promise.all([m2.wipe(), m3.wipe()]);
    for (const {name} of [m2, m3]) await cluster.addMember(name);
    await write({cluster, client: m1.client}, 'more', 3);
    await m1.client.compact({revision: 6, physical: true});
    await cluster.sleep('1s');
    Object.assign(saved, {m1: filesOf(m1), m2: filesOf(m2), m3: filesOf(m3)});
  });
  const answer = await answerFor(saved);
  expect([answer.inputs.map(({agrees}) => agrees), chosenIn(answer).loss]).toEqual([[true, false, false], undefined]);
  expect(recovery(answer, 'keep-m2').loss).toMatchObject({keyCount: 2, deletedKeyCount: 0});
});

test('a majority does not outvote a member that was restored from a later backup', async () => {
  const saved = {};
  await happen({release: '3.6.18'}, async (context) => {
    const {cluster, client} = context;
    await write(context, 'k', 3);
    await client.compact({revision: 3, physical: true});
    const early = await cluster.members[0].snapshot();
    await client.put('k0', 'newer');
    await write(context, 'later', 2);
    await cluster.restore(
      {m1: early, m2: early, m3: await (await cluster.leader()).snapshot()},
      {members: ['m1', 'm2', 'm3']},
    );
    await cluster.sleep('1s');
    for (const member of cluster.members) saved[member.name] = filesOf(member);
  });
  const answer = await answerFor(saved);
  expect([answer.inputs.map(({agrees}) => agrees), chosenIn(answer).revision]).toEqual([[false, false, true], 7]);
  expect([answer.verdict, recovery(answer, 'keep-m1').loss.keyCount]).toEqual(['loses-nothing', 3]);
});

test('an update that has succeeded only on an outvoted member counts as lost', async () => {
  const saved = {};
  await happen({release: '3.6.18'}, async (context) => {
    const {cluster, client} = context;
    await write(context, 'k', 3);
    const early = await cluster.members[0].snapshot();
    await write(context, 'later', 3);
    const late = await cluster.members[0].snapshot();
    await cluster.restore({m1: late, m2: late, m3: early}, {members: ['m1', 'm2', 'm3']});
    await write(context, 'pod', 1);
    await client.txn({if: [{key: 'pod0', mod: 5}], then: [{put: {key: 'pod0', value: 'updated'}}]});
    await cluster.sleep('1s');
    for (const member of cluster.members) saved[member.name] = filesOf(member);
  });
  const answer = await answerFor(saved);
  expect([summaryOf(answer), chosenIn(answer).loss.keyCount]).toEqual(['loses replace', 1]);
});

describe('a backup from before a restore is not ahead of the restored member', () => {
  const saved = {};
  beforeAll(() =>
    happen({release: '3.6.18', members: 1}, async (context) => {
      const {cluster, client} = context;
      const backUp = async (name) => {
        const snapshot = await cluster.members[0].snapshot();
        saved[name] = cluster.driver.snapshot(snapshot.id);
        return snapshot;
      };
      await write(context, 'k', 20);
      const used = await backUp('used');
      for (let turn = 0; turn < 2; turn++) await write(context, 'later', 4);
      await backUp('later');
      await client.compact({revision: 29, physical: true});
      await backUp('compacted');
      await cluster.restore(used, {members: ['m1']});
      await cluster.sleep('1s');
      saved.idle = filesOf(cluster.members[0]);
      await write(context, 'restored', 3);
      await cluster.members[0].stop();
      saved.m1 = filesOf(cluster.members[0]);
    }),
  );

  test('if it was restored, and nothing was written since', async () => {
    expect(summaryOf(await answerFor({m1: saved.idle, 'b.db': saved.used}))).toBe('loses-nothing start');
  });

  test.each(['later', 'compacted'])('if it is %s, so it is listed apart, and loses keys too', async (name) => {
    const answer = await answerFor({m1: saved.m1, 'b.db': saved[name]});
    expect([summaryOf(answer), recovery(answer, 'keep-b.db').loss.keyCount]).toEqual(['may-lose start', 3]);
  });

  test('if the member has only its WAL left', async () => {
    const answer = await answerFor({m1: without(saved.m1, '/db'), 'b.db': saved.used});
    expect([answer.verdict, chosenIn(answer).loss?.keyCount]).toEqual(['loses', 3]);
  });
});

test('a learner is left as it is, unless it is the only survivor', async () => {
  const saved = {};
  await happen({...OPTIONS, members: 1}, async (context) => {
    const {cluster} = context;
    const [m1] = cluster.members;
    const m2 = await cluster.addMember('m2', {learner: true});
    await write({cluster, client: m1.client}, 'k', 3);
    Object.assign(saved, {m1: filesOf(m1), m2: filesOf(m2)});
  });
  const config = {'m2.sh': 'etcd --name m2 --data-dir /data --initial-advertise-peer-urls http://m2:2380\n'};
  expect((await answerFor({...saved, ...config})).isHealthy).toBe(true);
  const alone = await answerFor({m2: saved.m2, ...config}, undefined, {without: ['m1']});
  expect([chosenIn(alone).title, alone.inputs[0].problems, alone.advice]).toEqual([
    'restore the database of m2 on m2',
    [],
    [],
  ]);
});

test('--without takes the members that a forced start has removed', async () => {
  const saved = {};
  await happen({...OPTIONS, members: 3}, async ({cluster}) => {
    const [m1] = cluster.members;
    await write({cluster, client: m1.client}, 'k', 3);
    for (const member of cluster.members) await member.kill();
    await m1.start({forceNewCluster: true});
    await write({cluster, client: m1.client}, 'l', 1);
    saved.m1 = filesOf(m1);
  });
  expect((await answerFor(saved, undefined, {without: ['m2', 'm3']})).verdict).not.toBe('none-found');
});

test('a learner that has lost its directory needs a repair', async () => {
  const saved = {};
  await happen({...OPTIONS, members: 1}, async ({cluster}) => {
    const [m1] = cluster.members;
    const m2 = await cluster.addMember('m2', {learner: true});
    await write({cluster, client: m1.client}, 'k', 3);
    saved.m1 = filesOf(m1);
    await m2.kill();
    for (const path of m2.files.list()) m2.files.remove(path);
    await m2.start().catch(() => undefined);
    await cluster.sleep('2s');
    saved.m2 = filesOf(m2);
  });
  const answer = await answerFor(saved);
  expect([verdictText(answer), answer.brokenLearners]).toEqual(['A LEARNER NEEDS REPAIR.', ['m2']]);
  expect(answer.advice[0]).toContain('The learner m2 has lost its data');
  expect(answer.inputs.map(startText)).toEqual(['would start', 'would not work']);
});

test('a backup with the same ids from another life of the cluster is not put under the log', async () => {
  await happen(OPTIONS, async (context) => {
    await write(context, 'other', 12);
    had.ofOtherLife = context.cluster.driver.snapshot((await context.cluster.members[0].snapshot()).id);
  });
  const answer = await answerFor({m1: had.m1, m2: had.m2, 'backup.db': had.ofOtherLife});
  expect(answer.inputs.map(({use}) => use)).toEqual(['used', 'used', 'other-history']);
  expect(answer.recoveries.filter(({title}) => title.includes('backup.db')).map(({name}) => name)).toEqual([
    'keep-backup.db',
  ]);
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
  const named = (answer, path) => answer.inputs.find((input) => input.path === path).member;
  const forced = (answer, path) => recovery(answer, `force-${named(answer, path)}`);
  // With all three logs, it is known that no quorum has had the entry.
  expect([forced(all, 'a').possibleLoss, forced(all, 'leader').uncommitted]).toEqual([undefined, undefined]);
  expect(forced(two, 'a').possibleLoss).toMatchObject(open);
  // A plain forced start would drop it.
  expect(forced(two, 'leader')).toMatchObject({result: 'works', uncommitted: open});
  expect(forced(two, 'leader').possibleLoss).toBeUndefined();
});

test('entries that only a newer .snap file proves are not said to be in the WAL', async () => {
  const saved = {};
  await happen({...OPTIONS, release: '3.4.23', members: 1}, async (context) => {
    const [m1] = context.cluster.members;
    await write(context, 'early', 25);
    await m1.stop();
    saved.old = filesOf(m1);
    await m1.start();
    await write(context, 'later', 30);
    await m1.stop();
    saved.live = filesOf(m1);
  });
  // An older copy was copied over the live directory.
  const {advice} = await answerFor({m1: new Map([...saved.live, ...saved.old])}, undefined, {release: '3.4.23'});
  expect(advice).toContainEqual(expect.stringMatching(/^The lost entries \d+ to \d+ are in no input\.$/));
});

test('3.7 takes only a database that is as new as the last snapshot in its WAL', async () => {
  const saved = {};
  await happen({...OPTIONS, release: '3.7.5', members: 1}, async (context) => {
    const {cluster} = context;
    const [m1] = cluster.members;
    await write(context, 'first', 1);
    saved['early.db'] = cluster.driver.snapshot((await m1.snapshot()).id);
    await write(context, 'k', 21);
    saved['backup.db'] = cluster.driver.snapshot((await m1.snapshot()).id);
    await write(context, 'later', 3);
    await m1.stop();
    saved.whole = filesOf(m1);
  });
  const answer = await answerFor({m1: without(saved.whole, '/db'), 'backup.db': saved['backup.db']});
  expect([answer.verdict, chosenIn(answer).title]).toEqual([
    'loses-nothing',
    'replay the WAL of m1 on the database of backup.db; start m1',
  ]);
  expect(answer.recoveries.map(({result}) => result)).not.toContain('fails');
  const early = await answerFor({m1: without(saved.whole, '/db'), 'early.db': saved['early.db']});
  expect([chosenIn(early).revision, early.advice[0]]).toEqual([
    2,
    expect.stringMatching(
      /^The WAL of m1 still has the lost entries 6 to 29, .* only on a database of entry \d+ or later/,
    ),
  ]);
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
  expect(chosenIn(answer).doubts).toEqual([expect.stringContaining('the WALs of m1 and m2 were not given')]);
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
        await cluster.eventually(() => client.delete('k', {prefix: true}));
        await cluster.sleep('1s');
        single.deleted = filesOf(m1);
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

  test('gets out of NOSPACE, and k3s gets its own procedure', async () => {
    const k3s = 'etcd --name m1 --data-dir /var/lib/rancher/k3s/server/db/etcd\n';
    const [plain, embedded] = [await answerFor({m1: single.full}), await answerFor({m1: single.full, 'etcd.sh': k3s})];
    expect([plain.alarms, summaryOf(plain)]).toEqual([['NOSPACE'], 'loses-nothing start']);
    expect(plain.steps.map(({title}) => title)).toContain('Compact, defragment, and disarm the alarm');
    expect(summaryOf(embedded)).toBe('loses-nothing start');
    expect(embedded.steps).toMatch(/^No steps: k3s .*\nKeep m1.*For NOSPACE, run `systemctl restart k3s`/s);
  });

  test('says why it cannot be rebuilt, and how many keys are left', async () => {
    const answer = await answerFor({m1: without(zeroedAt(single.healthy, `${VALUE} k5.`), '.wal')});
    expect(answer.verdict).toBe('none-found');
    expect(answer.advice[0]).toMatch(
      /^m1 has a damaged database\. \d+ keys can still be read in it\. It cannot be rebuilt: it has no WAL/,
    );
  });

  test.each([
    ['its log', {logFacts: {releases: [{member: 'm1', release: '3.5.16'}], diverged: [], alarms: []}}],
    ['--release', {release: '3.5.16'}],
  ])('gets its binary back first if %s shows an older one', async (_, more) => {
    const answer = await answerFor({m1: single.healthy}, undefined, more);
    expect([answer.isHealthy, answer.inputs[0].start.works]).toEqual([false, false]);
    expect(answer.overview[1].title).toBe('Install etcd 3.6');
    expect(answer.steps[2].lines[1].text).toBe('if it has etcd 3.5.16: replace the binary by etcd 3.6.18');
  });

  test('is not said to run the patch that is only advised', async () => {
    const answer = await answerFor({m1: single.healthy}, undefined, {release: '3.5.16', seenReleases: []});
    expect(answer.overview[1].title).toBe('Install etcd 3.6');
    expect(stateText(answer)).toMatch(/^etcd 3\.6 with 1 member\./);
  });

  test('is told to change the manifest where it is, if no step has stopped its static pod', async () => {
    const container = {
      name: 'etcd',
      image: 'images.example/etcd:3.5.16-0',
      command: ['etcd', '--name=m1', '--data-dir=/data'],
    };
    const pod = JSON.stringify({apiVersion: 'v1', kind: 'Pod', spec: {containers: [container]}});
    const {steps} = await answerFor({m1: single.healthy, 'etcd.yaml': pod}, undefined, {release: '3.5.16'});
    expect(steps[2].lines[1].text).toContain('/etc/kubernetes/manifests/etcd.yaml');
  });

  test('names a large deletion, and the command that still reads the keys', async () => {
    const answer = await answerFor({m1: single.deleted});
    expect([answer.isHealthy, answer.steps.at(-1).title]).toEqual([true, 'Only to put deleted keys back']);
    expect(answer.advice).toEqual([
      expect.stringMatching(/^30 keys below k .* revision 32\..*`etcdctl get --rev 31 --prefix k`$/),
    ]);
  });

  test('proves nothing with a WAL that its configuration does not name', async () => {
    const answer = await answerFor({m1: single.healthy, 'etcd.sh': 'etcd --name m1 --data-dir /data --wal-dir /wal\n'});
    expect([answer.isHealthy, chosenIn(answer).doubts]).toEqual([false, [expect.stringContaining('m1 has --wal-dir')]]);
    expect(JSON.stringify(answer.steps[1])).toContain('has_one_wal');
  });

  test('goes on with its separate WAL, if a restore has left another in the directory', async () => {
    const walOf = (files) => [...files].filter(([path]) => path.endsWith('.wal'));
    const answer = await answerFor({
      m1: new Map([...single.deleted, ...walOf(single.healthy)]),
      wal: new Map(walOf(single.deleted).map(([path, bytes]) => [path.split('/').at(-1), bytes])),
      'etcd.sh': 'etcd --name m1 --data-dir /data --wal-dir /wal\n',
    });
    expect([summaryOf(answer), answer.inputs.map(({path}) => path)]).toEqual([
      'loses-nothing start',
      ['m1', 'm1/member/wal'],
    ]);
  });

  test('takes the address of its configuration', async () => {
    const config = 'etcd --name m1 --data-dir /data --initial-advertise-peer-urls http://new:2380\n';
    const answer = await answerFor({m1: single.healthy, 'etcd.sh': config});
    expect(chosenIn(answer).title).toBe('start m1 if it is down; give m1 its new address');
  });
});
