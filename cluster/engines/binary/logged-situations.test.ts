import {expect, test} from 'vitest';
import {markOfLine, snapshotOfLine} from './logged-situations.ts';

test.each([
  [
    '{"level":"info","msg":"resume scheduled compaction","scheduled-compact-revision":9}',
    'mvcc: interrupted compaction resumed',
  ],
  ['I | mvcc: finished scheduled compaction at 9 (took 1ms)', 'mvcc: compaction finished'],
  ['{"level":"info","msg":"compact tree index","revision":9}', undefined],
])('%s has the mark %s', (line, mark) => {
  expect(markOfLine(line)).toBe(mark);
});

test('only the end of the installation of a snapshot counts', () => {
  const line = (message) => `{"msg":"${message}","current-snapshot-index":3,"incoming-leader-snapshot-index":120}`;
  expect([snapshotOfLine(line('applying snapshot')), snapshotOfLine(line('applied snapshot'))]).toEqual([
    undefined,
    120,
  ]);
});
