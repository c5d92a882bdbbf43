import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  'GHSA-xg4h-6gfc-h4m8: a user who can read one key watches all following keys',
  {
    members: 1,
    appliesTo: '3.2-', // before, a watch needs no permission at all
    brokenIn: '3.2-3.4, 3.5.0-3.5.32, 3.6.0-3.6.13, 3.7.0',
    brokenAs: 'rejection',
  },
  async (context) => {
    const userClient = await enableAuth(context, {type: 'read', key: 'a', rangeEnd: ''});
    await userClient('root').put('b', 'secret');
    const watch = userClient('alice').watch('a', {fromKey: true, startRevision: 1});
    await assert.rejects(watch.next(), /permission denied/);
  },
);
