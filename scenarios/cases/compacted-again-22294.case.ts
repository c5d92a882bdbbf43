import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

/** A member serves at most 512 slow watches in each round. */
const WATCH_COUNT = 600;

export default defineCase(
  '#22294: a compacted watch is ended again and again if many watches are slow',
  {members: 1, brokenIn: '3.0-', brokenAs: /ended more than once|received another response/},
  async ({client}) => {
    for (const value of ['1', '2', '3']) await client.put('a', value);
    await client.compact({revision: 4});
    const stream = client.watchStream();
    for (let count = 0; count < WATCH_COUNT; count++) stream.createWatch('a', {startRevision: 2});
    const ended = new Set<number>();
    for await (const {watchId, compactRevision} of stream) {
      if (compactRevision === 0) continue;
      assert.ok(!ended.has(watchId), 'a watch has ended more than once');
      if (ended.add(watchId).size === WATCH_COUNT) break;
    }
  },
);
