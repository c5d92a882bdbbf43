// A watch from revision 2 gets one response at revision 9, and then ends as compacted at revision 5.
import {expect, test} from 'vitest';
import type {WatchLog, WatchLogEntry} from '../../history/watch-log.ts';
import {attemptsOf} from './attempts.ts';
import {checkCompacted} from './compaction.ts';

function judge(response: WatchLogEntry): string[] {
  const entries = [response, {kind: 'compacted', atUs: 2, revision: 0, compactRevision: 5} as const];
  const watch: WatchLog = {id: 0, client: 0, request: {key: 'a', startRevision: 2}, openedUs: 0, entries};
  return [...checkCompacted(watch, attemptsOf(watch), undefined)].map(({rule}) => rule);
}

test('only an event shows that a watch has passed the compacted revision', () => {
  const event = {type: 'put', key: 'a', value: '', modRevision: 9, createRevision: 9, version: 1} as const;
  expect(judge({kind: 'events', atUs: 1, revision: 9, events: [event]})).toEqual(['watch-compacted-needlessly']);
  expect(judge({kind: 'progress', atUs: 1, revision: 9})).toEqual([]);
});
