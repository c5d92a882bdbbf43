import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#21516: a user without role root cannot list the members',
  {members: 1, brokenIn: '3.4.42, 3.5.28, 3.6.9', brokenAs: 'permission denied'},
  async (context) => {
    const userClient = await enableAuth(context);
    assert.equal((await userClient('alice').memberList()).members.length, 1);
  },
);
