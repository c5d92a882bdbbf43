// A log gets a line a minute, a terminal a bar.
import {afterEach, beforeEach, expect, test, vi} from 'vitest';
import {Progress} from './progress.ts';

beforeEach(() => void vi.useFakeTimers().stubEnv('ETCDSIM_PROGRESS', '1'));
afterEach(() => void vi.useRealTimers().unstubAllEnvs());

function output(isTTY: boolean) {
  const written: string[] = [];
  return {isTTY, written, write: (text: string) => written.push(text) > 0};
}

test('a log: a first line, then one a minute; nothing in a short campaign', () => {
  const log = output(false);
  const progress = new Progress(2_000, log);
  for (let run = 0; run < 1_204; run++) progress.add(run % 400 === 0);
  vi.advanceTimersByTime(14_999);
  expect(log.written).toEqual([]);
  vi.advanceTimersByTime(105_001);
  progress.stop();
  vi.advanceTimersByTime(600_000);
  expect(log.written).toEqual([
    '15 s: 1,204 of 2,000 runs, 4 with findings\n',
    '1 min: 1,204 of 2,000 runs, 4 with findings\n',
    '2 min: 1,204 of 2,000 runs, 4 with findings\n',
  ]);
});

test('a campaign without a number of runs', () => {
  const log = output(false);
  const progress = new Progress(undefined, log);
  progress.add(false);
  vi.advanceTimersByTime(15_000);
  progress.stop();
  expect(log.written).toEqual(['15 s: 1 run, 0 with findings\n']);
});
