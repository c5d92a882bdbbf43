import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  'a user without permissions deletes a key with a transaction',
  {members: 1, brokenIn: '3.0.11+', brokenAs: 'rejection'},
  async (context) => {
    const userClient = await enableAuth(context);
    await userClient('root').put('secret', '1');
    await assert.rejects(userClient('alice').txn({then: [{delete: {key: 'secret'}}]}), /permission denied/);
  },
);
