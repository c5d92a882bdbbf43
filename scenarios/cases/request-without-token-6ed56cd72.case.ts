import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '6ed56cd72: with authentication, a maintenance request without a token ends the member',
  // Older releases do not check these requests at all.
  {members: 1, appliesTo: '3.1.1-', brokenIn: '3.1.1-3.1.3', brokenAs: 'nil pointer dereference'},
  async (context) => {
    await enableAuth(context);
    await context.cluster
      .client({timeout: '2s'})
      .hash()
      .catch(() => {});
    await context.cluster.sleep('100ms');
  },
);
