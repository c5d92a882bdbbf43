// Totals and first failures do not depend on the order of the results, and their size not on the number of runs.
import {expect, test} from 'vitest';
import type {Finding} from '../../history/findings/finding.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {junitXml} from '../../reports/campaign/junit.ts';
import {runReport} from './run-report.ts';
import type {JobResult} from './runs/job.ts';
import {CampaignSummary} from './summary.ts';

function result(scenario: string, seed: number, verdict: VerdictKind): JobResult {
  const findings: Finding[] = verdict === 'ok' ? [] : [{check: 'a-check', kind: verdict, message: `seed ${seed}`}];
  const statistics = {seconds: 1, simulatedUs: 1, eventCount: 1, operationCount: 1, marks: {m: 1}};
  return {scenario, seed, verdict, findings, digest: '0', record: 'x'.repeat(1000), ...statistics};
}

function summaryOf(results: readonly JobResult[], options?: {keepDigests: boolean}): CampaignSummary {
  const summary = new CampaignSummary(['swarm', 'healthy'], options);
  for (const one of results) summary.add(one);
  return summary;
}

test.each<[VerdictKind, readonly VerdictKind[]]>([
  ['ok', ['ok', 'ok']],
  ['unknown', ['ok', 'unknown']],
  ['error', ['error', 'unknown', 'ok']],
  ['violation', ['error', 'violation', 'unknown']],
  ['unknown', []],
])('the verdict is %s if those of the runs are %j', (verdict, verdicts) => {
  expect(summaryOf(verdicts.map((one, seed) => result('swarm', seed, one))).verdict).toBe(verdict);
});

test('violations are listed first, then errors; then by scenario and seed', () => {
  const results = [
    result('healthy', 2, 'violation'),
    result('swarm', 9, 'violation'),
    result('swarm', 1, 'unknown'),
    result('swarm', 3, 'violation'),
    result('healthy', 1, 'error'),
    result('healthy', 3, 'ok'),
  ];
  const listed = (summary: CampaignSummary) => summary.failures.map(({scenario, seed}) => `${scenario} ${seed}`);
  const expected = ['swarm 3', 'swarm 9', 'healthy 2', 'healthy 1', 'swarm 1'];
  expect(listed(summaryOf(results))).toEqual(expected);
  expect(listed(summaryOf(results.toReversed()))).toEqual(expected);
});

test('ten times the failures need no more memory', () => {
  const sizeOf = (count: number) => {
    const summary = summaryOf(Array.from({length: count}, (_, index) => result('swarm', count - index, 'violation')));
    expect([summary.failureCount, summary.failures[0]?.seed, summary.digestLines()]).toEqual([count, 1, []]);
    return JSON.stringify([summary, summary.scenarios, summary.failures]).length;
  };
  expect(sizeOf(10_000)).toBeLessThan(sizeOf(1_000) + 100);
});

test('digests are kept on request', () => {
  const results = [result('swarm', 2, 'ok'), result('swarm', 1, 'violation')];
  expect(summaryOf(results, {keepDigests: true}).digestLines()).toEqual(['swarm 1 0', 'swarm 2 0']);
});

test('accepted failures do not count, but are no success either', () => {
  const summary = summaryOf([result('swarm', 1, 'ok')]);
  summary.add(result('swarm', 2, 'violation'), {isAccepted: true});
  expect(summary).toMatchObject({verdict: 'ok', failureCount: 0, failures: []});
  expect(summary.scenarios[0]).toMatchObject({runCount: 2, okCount: 1, violationCount: 0, acceptedCount: 1});
  const facts = {command: '', out: '.', reproduce: () => '', isInterrupted: false};
  expect(junitXml(runReport(summary, facts))).toMatch(/<testsuite name="swarm" .* failures="0" errors="0" skipped="1"/);
  expect(junitXml(runReport(summary, {...facts, isInterrupted: true}))).toMatch(/<testsuites .* errors="1"/);
  for (const seed of [10, 0]) summary.add(result('swarm', seed, 'violation'), {isAccepted: true});
  expect(summary.scenarios[0]?.acceptedSeeds).toEqual([0, 2, 10]);
});
