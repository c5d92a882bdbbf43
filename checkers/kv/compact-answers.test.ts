// Wrong responses to Compact, and the legal ones next to them.
import {expect, test} from 'vitest';
import type {CallOutcome} from '../../history/call-log.ts';
import type {Operation} from '../../history/operation.ts';
import type {Compaction} from '../../history/run-record.ts';
import {checkRun} from '../check-run.ts';

const put = (id: number, callUs: number): Operation => ({
  id,
  client: 0,
  request: {kind: 'put', key: 'a', value: `${id}`},
  callUs,
  returnUs: callUs + 5,
  outcome: {kind: 'ok', response: {kind: 'put', revision: id + 2, member: 'm1'}},
});

/** Revisions 2 and 3 exist before the call, which lasts from 100 to 200. Revision 4 is written during it, and 5 after it. */
const operations = [put(0, 10), put(1, 20), put(2, 150), put(3, 300)];

const OK: CallOutcome = {kind: 'ok', response: {}};
const rejected = (text: string): CallOutcome => ({kind: 'error', error: `mvcc: required ${text}`, effect: 'none'});
const FUTURE = rejected('revision is a future revision');
const COMPACTED = rejected('revision has been compacted');
const at = (revision: number, atUs: number): Compaction => ({revision, atUs});
const anyTime = (revision: number): Compaction => ({revision, atUs: 0, latestUs: Number.POSITIVE_INFINITY});

function found(revision: number, outcome: CallOutcome, compactions: readonly Compaction[] | undefined): string[] {
  const call = {client: 1, method: 'KV/Compact', request: {revision}, callUs: 100, returnUs: 200, outcome};
  return checkRun({operations, calls: [call], compactions}).map(({check, message}) => `${check}: ${message}`);
}

test.each<[string, number, CallOutcome, readonly Compaction[] | undefined]>([
  ['a success', 3, OK, [at(2, 50), at(3, 120), at(4, 180)]],
  ['a success at a revision that is written during the call', 4, OK, [at(4, 160)]],
  ['a success without a log', 3, OK, undefined],
  ['revision 0', 0, OK, []],
  ['a future revision that is written during the call', 4, FUTURE, []],
  ['a repeated call that has taken effect', 3, COMPACTED, [at(3, 120)]],
  ['a higher compaction at an unknown time', 2, COMPACTED, [anyTime(4)]],
  ['a timeout', 3, {kind: 'error', error: 'request timed out', effect: 'unknown'}, []],
])('%s: no finding', (_, revision, outcome, compactions) => {
  expect(found(revision, outcome, compactions)).toEqual([]);
});

test.each<[number, CallOutcome, readonly Compaction[], string]>([
  [3, OK, [], 'the log has no such compaction'],
  [3, OK, [at(4, 160)], 'the log has no such compaction'],
  [3, OK, [at(3, 250)], 'the log has no such compaction'],
  [3, OK, [at(3, 50)], 'although revision 3 had been compacted'],
  [5, OK, [anyTime(5)], 'before a write up to that revision was requested'],
  [4, {kind: 'ok', response: {header: {revision: 3}}}, [at(4, 120)], 'the store had only revision 3'],
  [3, FUTURE, [], 'a client had received that revision before'],
  [3, COMPACTED, [at(2, 50), at(3, 250)], 'no compaction at or above that revision'],
  [2, COMPACTED, [anyTime(5)], 'no compaction at or above that revision'],
])('revision %i, %j after %j: %s', (revision, outcome, compactions, text) => {
  expect(found(revision, outcome, compactions)).toEqual([expect.stringMatching(`^compaction: .*${text}`)]);
});
