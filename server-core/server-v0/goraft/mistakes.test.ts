// When the known bugs of 0.4's raft act.
import {expect, test} from 'vitest';
import {actsInto} from '../../../base/testing/acts.ts';
import {GoraftLog} from './log.ts';
import {reportCut, reportTornEntries} from './mistakes.ts';

const entry = (index: number, term = 1) => ({index, term, command: 'etcd:set', content: Uint8Array.of(123, 125)});

function actsOf(entries, report: (env, log) => void): string[] {
  const log = Object.create(GoraftLog.prototype, {
    startIndex: {value: 0},
    commitIndex: {value: 1},
    entries: {value: entries.map((one) => ({entry: one}))},
  });
  const acts: string[] = [];
  report({trace: {act: actsInto(acts)}}, log);
  return acts;
}

test('a late message acts if it cuts entries that do not conflict with it', () => {
  const cutBy = (...entries) =>
    actsOf([entry(1), entry(2), entry(3)], (env, log) => reportCut(env, log, {prevIndex: 1, prevTerm: 1, entries}));
  expect([cutBy(entry(2)), cutBy(entry(2, 2))]).toEqual([['late-messages-on-0.4'], []]);
});

test('an entry that was written in part acts at the start', () => {
  expect(actsOf([entry(1), entry(2)], reportTornEntries)).toEqual([]);
  expect(actsOf([entry(1), {...entry(2), content: Uint8Array.of(123, 0)}], reportTornEntries)).toEqual([
    'torn-entries-on-0.4',
  ]);
});
