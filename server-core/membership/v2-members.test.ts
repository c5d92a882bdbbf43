// The assertion about the cluster version in the v2 store can fail, and leaves the statistics of the store as they are.
import {expect, test} from 'vitest';
import {assertV2Version, newServerV2Store, setV2ClusterVersion} from './v2-members.ts';

test('a missing or different cluster version is noticed', () => {
  const store = newServerV2Store(() => 0n);
  expect(() => assertV2Version(store, '3.5.0')).toThrow('the v2 store has another cluster version');
  setV2ClusterVersion(store, '3.5.0');
  const stats = {...store.stats};
  assertV2Version(store, '3.5.0');
  expect({...store.stats}).toEqual(stats);
  expect(() => assertV2Version(store, '3.6.0')).toThrow('the v2 store has another cluster version');
});
