// A campaign ends early at a signal or a limit: once, with time for running seeds, and the next signal ends the
// process.
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {Stopper} from './stopper.ts';

let before: readonly unknown[] = [];
/** The handlers of the stopper under test. Without any, the signal ends the process. */
const handlers = () => process.listeners('SIGINT').filter((listener) => !before.includes(listener));
const interrupt = () => {
  for (const handler of handlers()) handler('SIGINT');
};

beforeEach(() => {
  before = process.listeners('SIGINT');
  vi.useFakeTimers();
});
afterEach(() => vi.useRealTimers());

test('a signal lets running seeds finish for two seconds; the next one ends the process', () => {
  const stopper = new Stopper();
  expect([stopper.reason, handlers().length]).toEqual([undefined, 1]);
  interrupt();
  // npm and timeout(1) send it twice.
  interrupt();
  expect([stopper.reason, stopper.abandon.aborted, handlers().length]).toEqual(['SIGINT', false, 1]);
  vi.advanceTimersByTime(500);
  expect([stopper.abandon.aborted, handlers().length]).toEqual([false, 0]);
  vi.advanceTimersByTime(1_500);
  expect(stopper.abandon.aborted).toBe(true);
  stopper.close();
});

test('a time limit', () => {
  const stopper = new Stopper({timeMs: 1_200_000});
  vi.advanceTimersByTime(1_199_999);
  expect(stopper.reason).toBeUndefined();
  vi.advanceTimersByTime(1);
  expect([stopper.reason, stopper.abandon.aborted]).toEqual(['--time', false]);
  vi.advanceTimersByTime(10_000);
  expect(stopper.abandon.aborted).toBe(true);
  stopper.close();
});

test('the search for causes outlasts the runs, but not the time limit or a signal', () => {
  const [limited, signalled] = [new Stopper({timeMs: 60_000}), new Stopper({graceAfterInterruptMs: 90_000})];
  limited.stopRuns('--stop-after');
  vi.advanceTimersByTime(50_000);
  expect([limited.abandon.aborted, limited.isOver, limited.secondsLeft]).toEqual([true, false, 10]);
  vi.advanceTimersByTime(12_000);
  expect([limited.reason, limited.isOver, limited.over.aborted]).toEqual(['--stop-after', true, true]);
  interrupt();
  vi.advanceTimersByTime(60_000);
  expect([limited.isCutShort, signalled.isCutShort]).toEqual([false, true]);
  expect([signalled.over.aborted, signalled.abandon.aborted]).toEqual([true, false]);
  for (const stopper of [limited, signalled]) stopper.close();
});

test('a number of failed runs: violations and errors, not unknown verdicts', () => {
  const stopper = new Stopper({failuresMax: 2});
  for (const verdict of ['ok', 'unknown', 'violation', 'unknown'] as const) stopper.count(verdict);
  expect(stopper.reason).toBeUndefined();
  stopper.count('error');
  expect(stopper.reason).toBe('--max-failures');
  stopper.close();
});

test('after close() nothing is left', () => {
  new Stopper({timeMs: 1_000}).close();
  expect([handlers().length, vi.getTimerCount()]).toEqual([0, 0]);
});
