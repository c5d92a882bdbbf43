import {expect, test} from 'vitest';
import {checkRun} from '../check-run.ts';
import {corruptHistory, randomRun} from '../testing/random-history.ts';
import {checkByRevision} from './revision.ts';

const run = (seed, operationCount, unknownPercent) =>
  randomRun({
    seed,
    clientCount: 20,
    operationCount,
    keyCount: 10,
    unknown: {numerator: unknownPercent, denominator: 100},
    rangePercent: 5,
    txnPercent: 15,
    deletePercent: 10,
    serializable: {numerator: 0, denominator: 1},
    valueCount: 3,
  });

test.each([1, 2, 3])('hundreds of writes without a response are decided only with the log (seed %i)', (seed) => {
  const {operations, committed} = run(seed, 600, 80);
  expect(checkByRevision(operations, {stepsMax: 20_000}).kind).toBe('unknown');
  expect(checkByRevision(operations, {stepsMax: 20_000, committed}).kind).toBe('ok');
});

test('a run has a verdict with the log of a generation that has ended', () => {
  const {operations, committed} = run(1, 600, 80);
  expect(checkRun({operations, earlier: [{untilUs: 1e9, committed}]})).toEqual([]);
});

test('no log, right or wrong, changes a verdict', () => {
  const verdicts = Array.from({length: 200}, (_, seed) => {
    const {operations: honest, committed} = run(seed, 25, 25);
    const operations = seed % 2 === 0 ? honest : corruptHistory(honest, seed);
    const logs = [undefined, committed, committed.toReversed()];
    return [...new Set(logs.map((log) => checkByRevision(operations, {stepsMax: 1e6, committed: log}).kind))].join();
  });
  expect(new Set(verdicts)).toEqual(new Set(['ok', 'violation']));
});
