// How each output of a campaign shows the costs.
import {expect, test} from 'vitest';
import {annotationLines} from '../campaign/annotations.ts';
import {junitXml} from '../campaign/junit.ts';
import {summaryMarkdown} from '../campaign/markdown.ts';
import {finalLines} from '../campaign/terminal.ts';
import {NIGHT, SAMPLE_COST} from '../campaign/testing/sample-report.ts';
import {costText, shownCosts} from './cost-words.ts';

const [WARNING, BETTER] = SAMPLE_COST.differences;
const reportWith = (cost, outcome = 'passed') => ({
  ...NIGHT,
  outcome,
  causes: [],
  cost: {...SAMPLE_COST, ...cost},
  trust: {changedLines: {lines: [{file: 'server/mvcc/store.go', line: 20, function: 'f', hasRun: true}], warnings: []}},
});

test.each([
  [{differences: []}, 'unchanged in 5 actions'],
  [{differences: [], actionCount: 40}, 'unchanged in 5 actions; 35 others were not compared'],
  [{differences: [], comparedCount: 0}, 'none of 5 actions could be compared'],
  [{differences: [], comparedCount: 0, actionCount: 0}, 'not compared, because no action executes the change'],
  [{differences: [], comparedCount: 0, actionCount: undefined}, 'not compared, because the time has ended'],
])('without a difference, one line says what was compared: %j', (cost, text) => {
  expect(costText({...SAMPLE_COST, ...cost})).toBe(text);
  expect(finalLines(reportWith(cost)).filter((line) => /cost/.test(line))).toEqual([`  cost: ${text}`]);
  expect(summaryMarkdown(reportWith(cost))).not.toContain('### Cost');
});

test('a warning has its amounts, its line, its profile and the line that accepts it', () => {
  const text = finalLines(reportWith({}), 'my out/index.html').join('\n');
  expect(text).toMatch(/^PASSED .*1 warning about cost/);
  expect(text).toContain('memory that remains: 7.0 kB -> 380 kB, WARNING: 54 times, now grows with the revisions');
  expect(text).toContain('373 kB more in mvcc.events (mvcc/events.go:7), called from server/mvcc/store.go:20');
  expect(text).toContain("-diff_base 'my out/cost/1-1-baseline.pb.gz' 'my out/cost/1-1-build.pb.gz'");
  expect(text).toContain("'Etcdsim-Accept: cost-memory'");
  expect(summaryMarkdown(reportWith({}))).toContain('| a read; 3 members | messages between members | 6 | 3 | -50 % |');
});

test('only with --fail-on is it red in JUnit and at its line', () => {
  const place = 'file=server/mvcc/store.go,line=20,endLine=20,title=cost-memory';
  const failed = reportWith({failsJob: true}, 'failed');
  expect(annotationLines(reportWith({}))).toEqual([expect.stringContaining(`::warning ${place}`)]);
  expect(annotationLines(failed)).toEqual([expect.stringContaining(`::error ${place}`)]);
  expect(junitXml(reportWith({}))).toContain('<skipped type="cost"');
  expect(junitXml(failed)).toContain('<failure type="cost"');
});

test('many warnings leave room for the improvements', () => {
  const warnings = Array.from({length: 30}, (_, at) => ({...WARNING, action: `action ${at}`}));
  const {shown, rest} = shownCosts({...SAMPLE_COST, differences: [...warnings, BETTER]});
  expect([shown.length, shown.at(-1), rest]).toEqual([12, BETTER, 'The report has 19 more.']);
});

test('the first line counts accepted warnings too', () => {
  const [first] = finalLines(reportWith({differences: [{...WARNING, isAccepted: true}]}));
  expect(first).toMatch(/^PASSED .*1 accepted warning about cost/);
});
