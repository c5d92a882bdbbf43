import {expect, test} from 'vitest';
import {hasNeedlessFile} from './wal-purge.ts';

test.each([
  [true, 'the second file has all that follows the snapshot', [0, 10, 30]],
  [false, 'the first file has the snapshot', [10, 30, 40]],
  [false, 'only later files begin before the snapshot, because entries were replaced', [10, 30, 15, 17]],
  [false, 'there are no more files than --max-wals', [0, 10]],
])('a file should have been purged: %s, if %s', (expected, _, indexes) => {
  expect(hasNeedlessFile(indexes, 2, 20)).toBe(expected);
});
