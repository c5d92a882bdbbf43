import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#23278: root may not wait for a lock while another user waits',
  {members: 1, appliesTo: '3.2-', brokenIn: '3.2-', brokenAs: 'permission denied'},
  async ({cluster, client}) => {
    const clientOf = await enableAuth({cluster, client}, {type: 'readwrite', key: 'a', rangeEnd: 'b'});
    const [root, alice] = [clientOf('root'), clientOf('alice')];
    const held = [await root.lockAcquire({name: 'a'}), await root.lockAcquire({name: 'y'})];
    const first = alice.lockAcquire({name: 'a'});
    await cluster.sleep('100ms');
    const unlock = async (): Promise<void> => {
      await cluster.sleep('100ms');
      for (const {key} of held) await root.unlock({key});
    };
    await Promise.all([first, root.lockAcquire({name: 'y'}), unlock()]);
  },
);
