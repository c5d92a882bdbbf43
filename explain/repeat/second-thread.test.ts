// The second thread of an explanation makes the runs that the first one would make.
import {expect, test, vi} from 'vitest';
import {parsePlan} from '../../scenarios/plan.ts';
import {observe} from './experiments.ts';
import {SecondThread} from './second-thread.ts';

test('runs from the second thread are the same, and it delivers only what was expected', async () => {
  const plan = parsePlan(
    {
      planVersion: 1,
      cluster: {release: '3.5.16', memberCount: 1},
      traffic: {clientCount: 1, operationsPerSecond: 2},
      safetyUs: 1_000_000,
    },
    'plan',
  );
  const [first, second] = [
    {plan, seed: 1},
    {plan, seed: 2},
  ];
  const thread = new SecondThread(0);
  try {
    let taken: ReturnType<typeof thread.take>;
    // Until the thread has started, each run is left to the caller.
    while (taken === undefined) {
      thread.expect([first, second]);
      await new Promise((resolve) => setTimeout(resolve, 200));
      expect(thread.take(first)).toBeUndefined();
      expect(thread.take({plan, seed: 2, fixes: ['14370']})).toBeUndefined();
      taken = thread.take(second);
    }
    expect(taken).toEqual(observe(second));
    // An answer that arrives while the event loop runs is kept.
    thread.expect([first, second]);
    await vi.waitUntil(() => thread.answers.size > 0, {timeout: 60_000});
    expect(thread.take(second)).toEqual(taken);
  } finally {
    await thread.close();
  }
}, 120_000);
