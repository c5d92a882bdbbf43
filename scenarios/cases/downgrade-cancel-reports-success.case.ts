import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '`downgrade cancel` reports success although there is no downgrade',
  {members: 1, appliesTo: '3.5-', brokenIn: '3.6-', brokenAs: 'rejection'},
  async ({client}) => {
    await assert.rejects(client.downgrade({action: 'cancel'}));
  },
);
