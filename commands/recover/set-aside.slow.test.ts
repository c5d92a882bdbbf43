// A folder member.bak beside a healthy member: it is a doubt only if it has writes that the member has never had.
import {expect, test} from 'vitest';
import type {Client} from '../../library/api/client.ts';
import type {RecoveryAnswer} from '../../reports/recover/recovery-answer.ts';
import {answerFor, type Files, filesOf, happen} from './testing/outages.ts';

const RESTORES = {
  'a restart': undefined,
  'a restore': {},
  'a restore with a raised revision': {bumpRevision: 1_000_000, markCompacted: true},
};
type Way = keyof typeof RESTORES;

/** `afterBackup`: what only the copy has, if the member is restored. The member then replaces the copy's last writes, and compacts. */
async function answerAfter(way: Way, afterBackup?: (client: Client) => Promise<unknown>): Promise<RecoveryAnswer> {
  const files: Files = new Map();
  await happen({release: '3.5.16', members: 1, flags: {'bcrypt-cost': '4'}}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    for (const key of ['a', 'b', 'c', 'deleted', 'changed']) await client.put(key, '1');
    await client.put('expired', '1', {lease: (await client.lease(10)).id});
    await client.userAdd({name: 'alice', password: 'a password'});
    await cluster.sleep('1s');
    const backup = await m1.snapshot();
    await afterBackup?.(client);
    await cluster.sleep('1s');
    await m1.stop();
    for (const [path, bytes] of filesOf(m1)) files.set(path.replace('member/', 'member.bak/'), bytes);
    const restore = RESTORES[way];
    await (restore === undefined ? m1.start() : cluster.restore(backup, {members: ['m1'], ...restore}));
    await cluster.eventually(() => m1.client.delete('deleted'));
    await m1.client.userDelete({name: 'alice'});
    await m1.client.put('changed', '3');
    await cluster.sleep('20s');
    const {header} = await m1.client.put('new', '1');
    await m1.client.compact({revision: header.revision});
    await cluster.sleep('1s');
    await m1.stop();
    for (const [path, bytes] of filesOf(m1)) files.set(path, bytes);
  });
  return answerFor({m1: files});
}

test.each(Object.keys(RESTORES))('a copy from before %s loses nothing', async (way) => {
  const {verdict, chosen, recoveries} = await answerAfter(way);
  expect([verdict, chosen, recoveries[0].doubts]).toEqual(['loses-nothing', 'start', []]);
});

const NEWER = {
  'a key': (client) => client.put('only in the copy', '1'),
  'a value that the member has overwritten too': (client) => client.put('changed', '2'),
  'a deletion': (client) => client.delete('a'),
  'a user': (client) => client.userAdd({name: 'bob', password: 'a password'}),
};

test.each(
  ['a restore', 'a restore with a raised revision'].flatMap((way) => Object.keys(NEWER).map((what) => [way, what])),
)('after %s, a copy counts if the backup lacked %s', async (way, what) => {
  const {verdict, recoveries} = await answerAfter(way, NEWER[what]);
  expect([verdict, recoveries[0].doubts]).toEqual(['may-lose', [expect.stringContaining('m1/member.bak')]]);
});
