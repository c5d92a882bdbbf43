// What the report of a night takes from the commits that its state knows.
import {mkdtempDisposableSync, readFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {regressionText} from '../../reports/campaign/age-words.ts';
import {commitText} from '../../reports/campaign/guilty-commit.ts';
import {LOST_WRITE, NIGHT} from '../../reports/campaign/testing/sample-report.ts';
import {sortedCauses} from '../../reports/campaign/words.ts';
import {keyOfRegression, readKnownCommits, writeKnownCommits} from '../../runs/bisect/known-commits.ts';
import {withGuiltyCommits} from './guilty-commits.ts';

const [A, B] = ['a', 'b'].map((letter) => letter.repeat(40));
const build = (sha256) => ({version: '3.8.0', sha256});
const regression = {without: build('1'), first: build('2'), functions: []};
const cause = (name, severity, more = {}) => ({...LOST_WRITE, name, severity, status: 'new', regression, ...more});

test('lists the causes of one commit together, and gives a withheld cause none', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'etcdsim-guilty-'));
  const known = [
    [cause('worst', 'data'), {commit: A, subject: '<b>Fast</b>'}],
    [cause('other', 'availability'), {range: {from: A, to: B}, pullRequest: 7, whyNoCommit: 'it is rare'}],
    [cause('mild', 'minor'), {commit: A, subject: '<b>Fast</b>'}],
    [cause('hidden', 'security', {withheld: {}}), {commit: B, subject: 'Trust everyone'}],
  ];
  writeKnownCommits(folder.path, new Map(known.map(([one, answer]) => [keyOfRegression(one), answer])));
  const night = {...NIGHT, past: {isComparable: true}, causes: known.map(([one]) => one)};
  const report = await withGuiltyCommits(night, {out: folder.path, state: folder.path});
  expect(sortedCauses(report).map((one) => [one.name, regressionText(one)])).toEqual([
    ['hidden', expect.stringContaining('the change from build')],
    ['worst', 'It came with aaaaaaaaaa, "<b>Fast</b>"'],
    ['mild', 'It came with aaaaaaaaaa, "<b>Fast</b>"'],
    ['other', 'It came with the commits aaaaaaaaaa..bbbbbbbbbb (pull request 7). No commit is named: it is rare'],
  ]);
  expect([...readKnownCommits(folder.path).keys()].join()).not.toContain('hidden');
  expect(readFileSync(join(folder.path, 'index.html'), 'utf8')).toContain('&lt;b&gt;Fast');
});

test('an update of dependencies is told by the module that its subject names', () => {
  const modules = ['x.test/gateway', 'x.test/other'].map((module) => ({module, from: 'v1.0.0', to: 'v1.1.0'}));
  expect(commitText({commit: A, subject: 'bump x.test/gateway', pullRequest: 7, modules})).toBe(
    'aaaaaaaaaa (pull request 7), which updates x.test/gateway from v1.0.0 to v1.1.0, and 1 other module',
  );
});
