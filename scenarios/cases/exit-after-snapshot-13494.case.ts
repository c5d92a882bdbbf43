import {defineCase} from 'etcdsim';
import {leaveReceivedDatabase} from './received-database.ts';

export default defineCase(
  '#13494: a member that crashed while it received a snapshot exits at its next start',
  {
    members: 1,
    flags: {'snapshot-count': 10},
    appliesTo: '3.2-',
    brokenIn: '3.5.0-3.5.1',
    brokenAs: 'tx closed',
  },
  async ({cluster, client}) => {
    const m1 = await leaveReceivedDatabase({cluster, client});
    await m1.start();
  },
);
