// Totals and first failures do not depend on the order of the results, and their size not on the number of runs.
import {expect, test} from 'vitest';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {junitXml} from '../../reports/campaign/junit.ts';
import {firstLine} from '../../reports/campaign/words.ts';
import {CANNOT_RUN, CASE_MISTAKE, type JobResult} from '../jobs/job-result.ts';
import {lineOf} from '../output/result-line.ts';
import {fakeFile, fakeResults, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {CampaignResults} from './campaign-results.ts';
import {Tally} from './tally.ts';

function result(scenario: string, seed: number, verdict: VerdictKind): JobResult {
  const findings: Finding[] = verdict === 'ok' ? [] : [{...STALE, kind: verdict, message: `seed ${seed}`}];
  const statistics = {seconds: 1, simulatedUs: 1, eventCount: 1, operationCount: 1, marks: {m: 1}};
  return {scenario, seed, verdict, findings, digest: '0', record: 'x'.repeat(1000), ...statistics};
}

function resultsOf(runs: readonly JobResult[], scenarios = ['swarm']) {
  const results = fakeResults(scenarios);
  for (const one of runs) results.add(lineOf(one), {result: one});
  return results;
}

const reportOf = (results, changes = {}) => results.report(fakeFile(results.options.spec, changes));

test.each<[string, readonly VerdictKind[]]>([
  ['passed', ['ok', 'ok']],
  ['undecided', ['ok', 'unknown']],
  ['etcdsim-failed', ['error', 'unknown', 'ok']],
  ['failed', ['error', 'violation', 'unknown']],
  ['not-enough', []],
])('the outcome is %s if the verdicts of the runs are %j', (outcome, verdicts) => {
  expect(reportOf(resultsOf(verdicts.map((one, seed) => result('swarm', seed, one)))).outcome).toBe(outcome);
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
  const listed = (runs: readonly JobResult[]) =>
    resultsOf(runs, ['swarm', 'healthy']).tally.failures.map(({scenario, seed}) => `${scenario} ${seed}`);
  const expected = ['swarm 3', 'swarm 9', 'healthy 2', 'healthy 1', 'swarm 1'];
  expect(listed(results)).toEqual(expected);
  expect(listed(results.toReversed())).toEqual(expected);
});

test('ten times the failures need no more memory', () => {
  const sizeOf = (count: number) => {
    const tally = new Tally(fakeSpec());
    for (let seed = count; seed > 0; seed--) tally.add(lineOf(result('swarm', seed, 'violation')));
    expect([tally.failureCount, tally.failures[0]?.seed]).toEqual([count, 1]);
    return JSON.stringify([tally.scenarios, tally.failures]).length;
  };
  expect(sizeOf(10_000)).toBeLessThan(sizeOf(1_000) + 100);
});

test('accepted failures do not count, but are no success either, and hide no other failure', () => {
  const results = resultsOf([result('swarm', 1, 'ok')]);
  const accept = (seed: number) => results.add({...lineOf(result('swarm', seed, 'violation')), accepted: true});
  accept(2);
  expect(firstLine(reportOf(results))).toBe('PASSED  2 runs, no failure except 1 accepted one');
  expect(results.tally).toMatchObject({failureCount: 0, failures: []});
  expect(results.tally.scenarios[0]).toMatchObject({runCount: 2, okCount: 1, violationCount: 0, acceptedCount: 1});
  expect(junitXml(reportOf(results))).toMatch(/<testsuite name="swarm" .* failures="0" errors="0" skipped="1"/);
  expect(junitXml(reportOf(results, {ended: 'interrupted'}))).toMatch(/<testsuites .* errors="1"/);
  for (const seed of [10, 0]) accept(seed);
  expect(results.tally.scenarios[0]?.acceptedSeeds).toEqual([0, 2, 10]);
  results.add(lineOf(result('swarm', 3, 'violation')));
  expect(reportOf(results).outcome).toBe('failed');
});

test('a shipped case that cannot run is skipped with its reason; one that the user named is undecided', () => {
  const needy = {
    ...result('scenarios/cases/a.case.ts', 1, 'unknown'),
    findings: [finding(CANNOT_RUN, {thrown: 'no binary of 3.6'})],
  };
  const reportWith = (turns: {takesTurns?: true}) => {
    const {options} = fakeResults(['swarm']);
    const targets = [{scenario: 'swarm'}, {scenario: needy.scenario, ...turns}];
    const results = new CampaignResults({...options, spec: {...options.spec, targets, limits: {requireAll: true}}});
    for (const one of [result('swarm', 1, 'ok'), needy]) results.add(lineOf(one), {result: one});
    return reportOf(results);
  };
  expect(reportWith({takesTurns: true})).toMatchObject({outcome: 'passed', skipped: ['a: no binary of 3.6']});
  expect(reportWith({})).toMatchObject({outcome: 'undecided', skipped: undefined});
});

test('a shipped case with a mistake is named as not tested, whatever its other seeds lack, and the campaign passes', () => {
  const {options} = fakeResults(['swarm']);
  const targets = [{scenario: 'swarm'}, {scenario: 'a.case.ts', takesTurns: true as const}];
  const results = new CampaignResults({...options, spec: {...options.spec, targets}});
  const ended = [finding(CASE_MISTAKE, {thrown: 'a wrong option'}), finding(CANNOT_RUN, {thrown: 'no binary of 3.6'})];
  const ofCase = ended.map((one, at) => ({...result('a.case.ts', at + 1, 'unknown'), findings: [one]}));
  for (const one of [result('swarm', 1, 'ok'), ...ofCase]) results.add(lineOf(one), {result: one});
  expect(reportOf(results)).toMatchObject({
    outcome: 'passed',
    skipped: undefined,
    untested: [{scenario: 'a.case.ts', why: 'a wrong option'}],
  });
});
