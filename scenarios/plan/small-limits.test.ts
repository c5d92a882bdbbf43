import {expect, test} from 'vitest';
import {noteOf} from '../../history/notes.ts';
import {withSmallLimits} from './small-limits.ts';

const LOST = {check: 'durability', rule: 'write-lost'};
const EXIT = {check: 'panic', rule: 'member-exited'};
const EXPIRED = {check: 'lease', rule: 'lease-ended-early'};

const [RESPONSE, DATABASE] = ['response-differs', 'stored-state-differs'].map((rule) => ({check: 'model', rule}));

function judged(found, value, {set = ['wal:65536'], differences = [RESPONSE]} = {}) {
  const timeline = [noteOf(0, 'm1', {kind: 'go-variables', set, missing: []})];
  const findings = [{...found, kind: 'violation', message: 'it broke'}];
  const record = {timeline, findings, verdict: 'violation', differences};
  return withSmallLimits(record, {cluster: {loweredLimits: {'wal:65536': value}}});
}

test.each([
  [LOST, 16, 'violation'],
  [LOST, 200e6, 'violation'],
  [EXIT, 16, 'unknown'],
  [EXPIRED, 16, 'violation'],
  [EXPIRED, 200e6, 'unknown'],
])('%j at a limit of %i is %s, and says so', (found, value, verdict) => {
  const record = judged(found, value);
  expect([record.verdict, record.differences]).toEqual([verdict, undefined]);
  expect(record.findings[0].message).toContain(`it broke; the limit wal:65536 was lowered to ${value}`);
});

test('a limit that the binary lacks excuses nothing', () => {
  expect(judged(EXIT, 16, {set: []})).toMatchObject({verdict: 'violation', findings: [{message: 'it broke'}]});
});

test.each([
  [[DATABASE], 'violation', 1],
  [[RESPONSE, DATABASE], 'unknown', undefined],
])('an exit after the differences %j is %s', (differences, verdict, keptCount) => {
  const record = judged(EXIT, 16, {differences});
  expect([record.verdict, record.differences?.length]).toEqual([verdict, keptCount]);
});
