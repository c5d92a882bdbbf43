import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#6359: a user writes the key at the end of its range',
  {members: 1, brokenIn: '3.0.0-3.0.8', brokenAs: 'rejection'},
  async (context) => {
    const userClient = await enableAuth(context, {type: 'readwrite', key: 'a', rangeEnd: 'b'});
    await assert.rejects(userClient('alice').put('b', '1'), /permission denied/);
  },
);
