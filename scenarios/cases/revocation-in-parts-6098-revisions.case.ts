import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#6098: the keys of a lease are deleted in several revisions',
  {members: 1, brokenIn: '3.0.0-3.0.5'},
  async ({client}) => {
    const {id} = await client.lease(600);
    await client.put('a', '1', {lease: id});
    const {header} = await client.put('b', '1', {lease: id});
    await client.leaseRevoke({id});
    assert.equal((await client.get('a')).header.revision, header.revision + 1);
  },
);
