// What a case omits in a request has the value that a user of clientv3 gets.
import {expect, test} from 'vitest';
import {callStep} from '../../explain/shrink/as-case.ts';
import {runCase} from './simulate.ts';

test.each([
  [{}, {}, undefined],
  [{}, {options: null}, 'authentication failed'],
  [{release: '3.3.27'}, {}, 'authentication failed'],
])('a user that the client %j adds with %j to 3.4.0: %s', async (ofClient, given, error) => {
  const {failure} = await runCase({members: 1, release: '3.4.0'}, async ({cluster, client}) => {
    await cluster.client(ofClient).userAdd({name: 'root', password: 'pw', ...given});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    await client.authenticate({name: 'root', password: 'pw'});
  });
  expect(failure?.message).toEqual(error && expect.stringContaining(error));
});

test('a recorded request without options stays one in a case file', () => {
  expect(callStep('/etcdserverpb.Auth/UserAdd', {name: 'u'})).toEqual({userAdd: {name: 'u', options: null}});
});

test('omitted fields of a permission are zero, and a wrong one is named', async () => {
  const {failure} = await runCase({members: 1}, async ({client}) => {
    await client.roleAdd({name: 'r'});
    await client.roleGrantPermission({name: 'r', perm: {key: 'a'}});
    expect((await client.roleGet({role: 'r'})).perm).toEqual([{type: 'read', key: 'a', rangeEnd: ''}]);
    const grant = (perm) => () => client.roleGrantPermission({name: 'r', perm});
    expect(grant({key: 'a', rangeEnd: null})).toThrow('roleGrantPermission: perm: rangeEnd: null is not a value');
    expect(grant({type: 'all'})).toThrow('roleGrantPermission: perm: type: "all" is not a value');
    expect(grant({rangeend: 'b'})).toThrow("perm: there is no option 'rangeend'; the nearest is rangeEnd");
  });
  expect(failure).toBeUndefined();
});
