import {afterEach, expect, test, vi} from 'vitest';
import {progressLine} from './progress-line.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

test('a log gets the progress every five seconds', () => {
  vi.useFakeTimers();
  vi.stubEnv('ETCDSIM_PROGRESS', '1');
  const lines: string[] = [];
  const {show} = progressLine('explaining', {isTTY: false, write: (text) => lines.push(String(text)) > 0});
  for (let second = 0; second < 12; second++) {
    show(`run ${second}`);
    vi.advanceTimersByTime(1_000);
  }
  expect(lines).toEqual(['explaining: run 5\n', 'explaining: run 10\n']);
});
