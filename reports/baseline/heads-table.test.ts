// What a review becomes in the table of many, and where its row stands.
import {expect, test} from 'vitest';
import {text} from '../campaign/markdown.ts';
import {groupedRows, judged, tableLines, tableMarkdown} from './heads-table.ts';

const withTests = (...verdicts) => ({
  outcome: 'passed',
  ownTests: verdicts.map((verdict, at) => ({folder: 'server', name: `Test${at}`, verdict})),
});
const fix = (name, severity, remainsAs) => ({outcome: 'passed', fixed: [{name, title: name, severity, remainsAs}]});
const HARM = {title: 'A write was lost', status: 'new', severity: 'data', comparison: {verdict: 'new'}};

const costs = (...builds) => ({
  outcome: 'passed',
  cost: {
    differences: builds.map((build) => {
      const amounts = {measure: 'allocatedObjects', baseline: 100, build, isWarning: build > 100};
      return {action: 'a range', name: 'allocations', memberCount: 1, ...amounts};
    }),
  },
});

test('a saving comes first, with both amounts', () => {
  const [first] = judged({...costs(40), ownTests: []}, []).lines;
  expect(first).toBe('Cheaper: objects allocated for a range: now 40; before, 100');
});

test('a saving says if other actions were not compared', () => {
  const secondLine = (comparedCount) =>
    judged({...costs(40), cost: {...costs(40).cost, comparedCount, actionCount: 5}, ownTests: []}, []).lines[1];
  expect(secondLine(2)).toBe('Costs were compared for only 2 of 5 actions');
  expect(secondLine(5) ?? '').not.toContain('Costs');
});

test.each([
  [costs(40), 'cheaper'],
  [costs(40, 300), 'no-evidence'],
  [{...withTests('fails-without'), outcome: 'failed', causes: [HARM]}, 'harmful'],
  [withTests('passes-without', 'fails-if-late'), 'fixes'],
  [fix('#1', 'data', 'stale-read'), 'incomplete'],
  [withTests('fails-on-both'), 'not-fixed'],
  [withTests('passes-without'), 'not-shown'],
  [withTests('passes-without', 'needs-change'), 'no-evidence'],
  [{outcome: 'undecided'}, 'not-tested'],
  [{outcome: 'passed', nothingToTest: 'it has no code'}, 'not-tested'],
])('the review %j has the row %s', (review, verdict) => {
  expect(judged(review, []).verdict).toBe(verdict);
});

test('a fix whose search has no result says so, however many other lines it has', () => {
  const review = {
    ...withTests('fails-without', 'flaky', 'passes-without', 'needs-change', 'not-run'),
    outcome: 'undecided',
    reason: 'why',
  };
  const row = {label: '#1', subject: 's', ...judged(review, [])};
  expect([row.isJudged, tableLines([row]).at(-1)]).toEqual([false, '    Harm is not ruled out: why']);
});

const rowOf = (label, review, claims = []) => ({label, commit: label, subject: 'subject', ...judged(review, claims)});

test('harmful changes come first, then fixes by severity, each with the others for its bug', () => {
  const rows = [
    rowOf('unshown', withTests('passes-without'), ['#7']),
    rowOf('minor', fix('#2', 'minor')),
    rowOf('test', withTests('fails-without'), ['#7']),
    rowOf('data', fix('#1', 'data')),
    rowOf('harm', {outcome: 'failed', causes: [HARM]}, ['#1']),
    rowOf('security', fix('#3', 'security')),
    rowOf('half', fix('#1', 'data', 'stale-read')),
  ];
  expect(groupedRows(rows).map((group) => group.map(({label}) => label))).toEqual([
    ['harm'],
    ['security'],
    ['data', 'half'],
    ['test', 'unshown'],
    ['minor'],
  ]);
  expect(tableLines(rows)).toContain('    For the same bug as data, half');
});

test("a stranger's subject stays text", () => {
  const row = {...rowOf('#1', withTests()), subject: 'a | <b> [c](d)'};
  expect(tableMarkdown([row], text)[2]).toContain(String.raw`a \| \<b\> \[c\](d)`);
});
