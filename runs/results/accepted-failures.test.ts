// A line of the list accepts the violations of one run, and no part of them.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import type {Finding} from '../../history/findings/finding.ts';
import {AcceptedFailures, acceptedLines, parseAccepted, readAccepted} from './accepted-failures.ts';

const TIMEOUT: Finding = {check: 'liveness', rule: 'no-leader', kind: 'violation', message: 'm1 does not respond'};
const EXIT: Finding = {check: 'panic', rule: 'member-exited', kind: 'violation', message: 'm2 exited'};
const OTHER_EXIT: Finding = {...EXIT, message: 'm3 exited'};
const ASSERTION: Finding = {
  check: 'expectation',
  rule: 'case-failed',
  kind: 'violation',
  message: 'expected 2, received 1 (a.case.ts:4)',
};
const OTHER_ASSERTION: Finding = {...ASSERTION, message: 'expected 5, received 1 (b.case.ts:9)'};

test.each<[what: string, listed: Finding[][], findings: Finding[], release: string, isAccepted: boolean]>([
  ['the same violations', [[TIMEOUT, EXIT]], [EXIT, OTHER_EXIT, TIMEOUT], '3.5.1', true],
  ['the same violations in another minor release', [[TIMEOUT, EXIT]], [TIMEOUT, EXIT], '3.6.0', false],
  ['one of them alone', [[TIMEOUT, EXIT]], [TIMEOUT], '3.5.0', false],
  ['the same failed assertion', [[ASSERTION]], [ASSERTION], '3.5.0', true],
  ['another failed assertion', [[ASSERTION]], [OTHER_ASSERTION], '3.5.0', false],
  ['a further violation', [[EXIT]], [TIMEOUT, EXIT], '3.5.0', false],
  ['the violations of two listed runs', [[EXIT], [TIMEOUT]], [TIMEOUT, EXIT], '3.5.0', true],
])('a run has %s', (_what, listed, findings, release, isAccepted) => {
  const lines = listed.flatMap((known) => acceptedLines({findings: known, releases: ['3.5.0']}));
  expect(new AcceptedFailures(lines).has({verdict: 'violation', findings, releases: [release]})).toBe(isAccepted);
});

test.each([
  ['14370, 19557', ['14370'], ['line 1: 19557 is ignored']],
  ['14370 and #19557,stale-read', ['14370'], ['19557 is ignored', 'stale-read is ignored']],
  ['\n#14370', [], ['line 2: #14370 is a comment']],
  ['# 13766\n#ours\n14370  # like 19557', ['14370'], []],
  ['14370 like 19557\n19557', ['14370', '19557'], []],
])('%j accepts %j, and warns about what it ignores', (text, entries, warnings) => {
  const printed: string[] = [];
  expect(parseAccepted(text, 'a.txt', (line) => printed.push(line))).toEqual(entries);
  expect(printed).toEqual(warnings.map((part) => expect.stringContaining(part)));
});

test('the name that all withheld causes share cannot be accepted', () => {
  expect(() => parseAccepted('withheld  # security', 'accept.txt')).toThrow(
    /line 1: this would accept every vulnerability/,
  );
  expect(parseAccepted('withheld.0a1b2c3d', 'accept.txt')).toEqual(['withheld.0a1b2c3d']);
});

test('a link in a comment belongs to the entry of its line', () => {
  const folder = mkdtempSync(join(tmpdir(), 'accept-'));
  const lines = ['member-exited  # see (https://example.org/issues/7).', 'service-hangs  # javascript:alert(1)'];
  writeFileSync(join(folder, 'accept.txt'), lines.join('\r\n'));
  const accepted = readAccepted(join(folder, 'accept.txt'));
  rmSync(folder, {recursive: true});
  expect(['member-exited.mvcc-put', 'service-hangs.lock'].map((name) => accepted.linkOf(name))).toEqual([
    'https://example.org/issues/7',
    undefined,
  ]);
});
