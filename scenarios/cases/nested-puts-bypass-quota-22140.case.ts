import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#22140: puts in nested transactions bypass the quota',
  {
    members: 1,
    flags: {'quota-backend-bytes': 16_384}, // less than an empty database
    appliesTo: '3.4.20+, 3.5.7+, 3.6-', // before, a full database rejects all transactions (#13435)
    brokenIn: '3.4.20+, 3.5.7-3.5.32, 3.6.0-3.6.13, 3.7.0',
    brokenAs: 'rejection',
  },
  async ({client}) => {
    const nested = client.txn({then: [{txn: {then: [{put: {key: 'a', value: '1'}}]}}]});
    await assert.rejects(nested, /database space exceeded/);
  },
);
