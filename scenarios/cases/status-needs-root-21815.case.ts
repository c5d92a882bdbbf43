import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#21815: a user without role root cannot request the status',
  {members: 1, brokenIn: '3.1.1-3.1.5, 3.4.42+, 3.5.28-3.5.31, 3.6.0-3.6.11', brokenAs: 'permission denied'},
  async (context) => {
    const userClient = await enableAuth(context);
    assert.ok((await userClient('alice').status()).version);
  },
);
