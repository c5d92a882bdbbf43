// A job has a result whatever the simulator does.
import {afterEach, expect, test, vi} from 'vitest';
import {InputError, MissingProgram} from '../../base/input-error.ts';
import type {Finding} from '../../history/findings/finding.ts';
import * as recordText from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {verdictOf} from '../../history/verdict.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import type {Job} from './job.ts';
import {runJob} from './run-job.ts';

vi.mock('../../scenarios/plan/run-plan.ts', () => ({runPlan: vi.fn()}));
vi.mock('../../history/record-text.ts', {spy: true});
vi.mock('../../reports/bundle.ts', () => ({renderRunPage: async () => '<!doctype html>'}));

const job: Job = {scenario: 'healthy', seed: 7, overrides: [], twice: false, wantRecord: false};
const lost: Finding = {check: 'durability', kind: 'violation', message: 'a write was lost'};

function record(findings: readonly Finding[], digest = '0000000000000001'): RunRecord {
  const statistics = {simulatedUs: 5, eventCount: 4, operationCount: 3, marks: {}};
  return {
    scenario: 'healthy',
    seed: 7,
    findings,
    verdict: verdictOf(findings),
    digest,
    statistics,
    timeline: [],
    plan: {},
    members: [],
    operations: [],
  } as unknown as RunRecord;
}

afterEach(() => {
  vi.mocked(runPlan).mockReset();
  vi.mocked(recordText.encodeRunRecord).mockReset();
});

test('an exception in the simulator is the verdict error, with the stack trace', async () => {
  vi.mocked(runPlan).mockImplementation(() => {
    throw new TypeError('x is not a function');
  });
  const {verdict, findings} = await runJob(job);
  const stack = expect.stringContaining('job.long.test.ts');
  const message = 'TypeError: x is not a function';
  expect([verdict, findings]).toEqual([
    'error',
    [{check: 'simulator', kind: 'error', rule: 'simulator-failed', message, stack}],
  ]);
});

test('input that does not fit the plan of this seed is no result', async () => {
  vi.mocked(runPlan).mockImplementation(() => {
    throw new InputError('--set faults.3: the plan has 2 faults');
  });
  await expect(runJob(job)).rejects.toThrow(InputError);
});

test('two runs with different digests are an error of the simulator, not of etcd', async () => {
  vi.mocked(runPlan)
    .mockReturnValueOnce({record: record([])})
    .mockReturnValueOnce({record: record([], '0000000000000002')});
  const {verdict, findings, digest, otherDigest} = await runJob({...job, twice: true});
  expect([verdict, digest, otherDigest]).toEqual(['error', '0000000000000001', '0000000000000002']);
  expect(findings).toMatchObject([{check: 'determinism', kind: 'error'}]);
});

test('a record that is too large for one string: the verdict stays, and the user learns why there is no record', async () => {
  vi.mocked(runPlan).mockReturnValue({record: record([lost])});
  // What JSON.stringify() does with such a record, without the memory that it needs.
  vi.mocked(recordText.encodeRunRecord).mockImplementation(() => 'x'.padEnd(2 ** 30));
  const result = await runJob(job);
  expect([result.verdict, result.findings, result.record]).toEqual(['violation', [lost], undefined]);
  expect(result.recordProblem).toContain('the record is larger than 400 MiB; a smaller traffic.valueSizeBytes');
});

test('any other exception while the record is encoded is an error next to the findings', async () => {
  vi.mocked(runPlan).mockReturnValue({record: record([lost])});
  vi.mocked(recordText.encodeRunRecord).mockImplementation(() => {
    throw new TypeError('circular');
  });
  const {verdict, findings} = await runJob(job);
  expect([verdict, findings]).toMatchObject(['error', [lost, {kind: 'error', message: 'TypeError: circular'}]]);
});

test('a missing binary is bad input for a single run, and only the verdict of one among many', async () => {
  vi.mocked(runPlan).mockImplementation(() => {
    throw new MissingProgram('no binary of etcd 3.6.14');
  });
  await expect(runJob(job)).rejects.toThrow(InputError);
  const result = await runJob({...job, isOneOfMany: true});
  expect(result).toMatchObject({verdict: 'unknown', findings: [{message: 'no binary of etcd 3.6.14'}]});
});
