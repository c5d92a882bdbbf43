// The cost of a route, and the rule for the raft log in memory against the model.
import {afterEach, expect, test, vi} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';
import {MemoryStorage} from '../../server-core/raft/memory-storage.ts';
import {costOf} from './cost.ts';
import {keptLog} from './raft-log.ts';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['3.5.33', {'snapshot-count': '200', 'experimental-snapshot-catchup-entries': '30'}],
  ['3.6.14', {'snapshot-count': '200', 'snapshot-catchup-entries': '30'}],
  ['3.6.14', {'snapshot-count': '40', 'snapshot-catchup-entries': '30'}],
])('a member of %s with %j keeps as many entries as the rule says', async (release, flags) => {
  const {compact} = MemoryStorage.prototype;
  let most = 0;
  vi.spyOn(MemoryStorage.prototype, 'compact').mockImplementation(function (index) {
    most = Math.max(most, this.lastIndex() - this.firstIndex() + 1);
    return compact.call(this, index);
  });
  await runCase({members: 1, release, flags}, async ({client}) => {
    for (let i = 0; i < 420; i++) await client.put('a', 'b');
  });
  // A snapshot is due at the first entry above the count, and a few more arrive while it is written.
  expect([1, 2, 3, 4, 5]).toContain(most - keptLog(release, flags).entryCount);
});

test('the defaults, and a flag that the release does not have', () => {
  expect(keptLog('3.5.16', {}, 1000)).toEqual({release: '3.5.16', entryCount: 105_000, bytes: 105_000_000});
  expect(keptLog('3.6.14', {}).entryCount).toBe(5_100);
  expect(keptLog('3.4.45', {'snapshot-count': '10000', 'snapshot-catchup-entries': '1'}).entryCount).toBe(15_000);
});

const ROUTE = [{release: '3.5.33'}, {release: '3.6.14'}] as const;

test('three members hand the leadership on; one member is away', async () => {
  const [three, one] = [
    (await costOf(ROUTE, {by: 'in-place', flags: {}}, 3)).interruption,
    (await costOf(ROUTE, {by: 'in-place', flags: {}}, 1)).interruption,
  ];
  expect(three.requestCount).toBeGreaterThan(250);
  expect(three.leaderChangeCount).toBe(1);
  expect(three.leaderlessUs).toBeLessThan(100_000);
  expect(one.leaderlessUs).toBeGreaterThan(three.leaderlessUs);
  expect(one.slowestUs).toBeGreaterThan(one.leaderlessUs / 2);
});

test('a run that fails gives a reason instead of numbers', async () => {
  const cost = await costOf([{release: '3.4.45'}, {release: '3.6.14'}], {by: 'in-place', flags: {}}, 3);
  expect(cost.interruption).toBeUndefined();
  expect(cost.unmeasured).toContain('the run under load did not end');
});
