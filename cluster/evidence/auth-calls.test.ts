// The checks of users count a user with a long password exactly if the release adds it.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';

test.each([
  ['3.4.27', 73, false, ['u']],
  ['3.4.28', 72, false, ['u']],
  ['3.4.28', 73, false, []],
  ['3.4.28', 73, true, ['u']],
  ['3.5.10', 73, false, []],
])('etcd %s, a password of %i bytes, noPassword %s: the users are %j', async (release, size, noPassword, users) => {
  const {findings, failure} = await runCase({members: 1, release}, async ({client}) => {
    const added = client.userAdd({name: 'u', password: 'x'.repeat(size), options: {noPassword}});
    await added.catch((error: Error) => expect(error.message).toContain('password length exceeds 72 bytes'));
    expect((await client.userList()).users).toEqual(users);
  });
  expect([failure, findings]).toEqual([undefined, []]);
});
