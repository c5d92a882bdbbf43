// Changed lines that never ran, in each output.
import {expect, test} from 'vitest';
import {annotationLines} from './annotations.ts';
import {summaryMarkdown} from './markdown.ts';
import {finalLines} from './terminal.ts';
import {NIGHT} from './testing/sample-report.ts';

const line = (number: number, hasRun = false) => ({file: 'a,b/x.go', line: number, function: 'x.F', hasRun});
const reportOf = (lines, warnings = []) => ({
  ...NIGHT,
  outcome: 'passed',
  causes: [],
  trust: {changedLines: {lines, warnings}},
});

test('neighbouring lines are one range, unless a line between them has run', () => {
  const report = reportOf([line(3), line(5), line(6, true), line(7), line(40)]);
  expect(finalLines(report)).toContain(
    '  changed lines that were executed: 1 of 5; never ran: a,b/x.go:3-5, a,b/x.go:7, a,b/x.go:40',
  );
  expect(summaryMarkdown(report)).toContain('\na,b/x.go:3-5 in x.F\n');
  expect(annotationLines(report)[0]).toMatch(/^::warning file=a%2Cb\/x.go,line=3,endLine=5,title=.*::.*x\.F/);
});

test('a diff that does not fit is said first, and the places that GitHub would drop are counted', () => {
  const lines = Array.from({length: 12}, (_, at) => line(10 * at + 1));
  const report = reportOf(lines, ['It does not fit.']);
  const annotations = annotationLines(report);
  expect(annotations).toHaveLength(10);
  expect([annotations[0], annotations[9]]).toEqual([
    expect.stringContaining('::It does not fit.'),
    expect.stringContaining('never ran in 4 more places'),
  ]);
  expect(finalLines(report)).toContain('  warning: It does not fit.');
});
