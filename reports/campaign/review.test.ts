// The text of a pull request is short, however much has changed.
import {expect, test} from 'vitest';
import {reviewLines} from './review.ts';

const change = (number) => ({
  name: `changed-${number}`,
  text: `Change ${number}`,
  line: 'server/v3rpc/member.go:95',
  others: ['something else'],
  isAccepted: false,
});
const line = (number, hasRun) => ({file: 'server/snap/db.go', line: number, function: 'save', hasRun});
const reportOf = ({count = 0, lines = [line(64, true), line(65, false), line(66, false)], leftOut = []}) => ({
  outcome: 'passed',
  causes: [],
  scenarios: [],
  change: {executedCount: 1, differences: Array.from({length: count}, (_, at) => change(at + 1))},
  differential: {hasBegun: true, leftOut, lacks: [], obstacles: [], actionCount: 5_000, comparedCount: 70},
  trust: {changedLines: {lines, warnings: []}},
});

test('a change has its line, and the lines that never ran follow', () => {
  expect(reviewLines(reportOf({count: 1}), 'index.html')).toEqual([
    'PASSED, with 1 change of behaviour',
    '  Change 1 (v3rpc/member.go:95)',
    '    and something else',
    "If a change is intended, accept it with a line such as 'Etcdsim-Accept: changed-1'",
    'Never ran: save at snap/db.go:65-66',
    'Tested: 5,000 actions, 70 of them on both builds.  Report: index.html',
  ]);
});

test.each([15, 21, 22, 300])('%i changes fit into 25 lines, and none vanishes unmentioned', (count) => {
  const lines = reviewLines(reportOf({count}));
  const more = Number(/and (\d+) more/.exec(lines.join('\n'))?.[1] ?? 0);
  expect([lines.length, lines.filter((one) => one.startsWith('  Change')).length + more]).toEqual([25, count]);
});

test('the first line counts the changed branches, and the second names what the change fixes', () => {
  const branch = (number, hasRun) => ({...line(number, hasRun), beginsBranch: true});
  const report = reportOf({lines: [branch(64, true), line(65, true), branch(66, false)]});
  expect(reviewLines({...report, fixed: [{name: '#18055'}]}).slice(0, 2)).toEqual([
    'PASSED; 1 of 2 changed branches ran',
    '  Fixes #18055: it fails on the base, and passes here',
  ]);
});

test('a job with too little time says what it has left out', () => {
  const lines = reviewLines(reportOf({leftOut: ['TLS', 'etcdctl']}));
  expect(lines[0]).toBe('PASSED, but the differential test has not ended');
  expect(lines).toContain('Left out, because the job ended first: TLS and etcdctl');
});

test('a review says how many known bugs it has not tried', () => {
  expect(reviewLines({...reportOf({}), untriedFixCount: 2})).toContain(
    'Left out, because the job ended first: 2 known failures that the change may fix',
  );
});

test('a function of which nothing has run is named, and so are those of a dependency', () => {
  const report = reportOf({
    lines: [
      {...line(64, true), beginsBranch: true},
      {...line(90, false), function: 'load'},
    ],
  });
  const coverage = {changed: {withoutLines: {count: 3, neverRan: ['runtime.Annotate']}}};
  const lines = reviewLines({...report, trust: {...report.trust, coverage}});
  expect(lines[0]).toBe('PASSED; 1 of 1 changed branch ran; 2 of 3 changed functions of dependencies ran');
  expect(lines).toContain('Never ran: load and runtime.Annotate');
});

test('a new gate and a new flag are named', () => {
  expect(reviewLines({...reportOf({}), baseline: {newSettings: ['Fast', '--fast-limit']}})).toContain(
    '  Adds the feature gate Fast and the flag --fast-limit',
  );
});
