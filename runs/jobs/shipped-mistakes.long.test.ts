// A mistake in a case is bad input only if the case is the user's.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test, vi} from 'vitest';
import {HostLimit, InputError} from '../../base/input-error.ts';
import type {CaseBody, CaseOptions} from '../../library/api/case.ts';
import {loadCases} from '../../library/file/load-case.ts';
import {defineCase} from '../../library/run/define-case.ts';
import {caseOf} from '../shipped-cases.ts';
import type {JobResult} from './job-result.ts';
import {runJob} from './run-job.ts';

vi.mock('../../library/file/load-case.ts', () => ({loadCases: vi.fn()}));

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-mistakes-'));
afterAll(() => rmSync(folder, {recursive: true}));
const OF_USER = join(folder, 'own.case.ts');
writeFileSync(OF_USER, '');
const SHIPPED = caseOf('18667');

/** Runs this code as if it were in that file. */
function runAs(scenario: string, options: CaseOptions, body: CaseBody, isOneOfMany = true): Promise<JobResult> {
  vi.mocked(loadCases).mockResolvedValue([defineCase('a case', {members: 1, ...options}, body)]);
  return runJob({scenario, seed: 1, overrides: [], twice: false, wantRecord: false, isOneOfMany});
}

const wrongArgument: CaseBody = async ({cluster}) => void cluster.client({release: '9.9.9'});

test.each<[string, CaseOptions, CaseBody, string]>([
  ['a wrong argument', {}, wrongArgument, "no etcd release '9.9.9'"],
  ['a crash of its code', {}, async ({cluster}) => cluster.members[5].kill(), 'Cannot read properties of undefined'],
  ['a cluster that cannot start', {flags: {'no-such-flag': 1}}, async () => undefined, 'no-such-flag'],
])('%s ends the job for a case of the user, but only one run for a shipped case', async (_, options, body, text) => {
  await expect(runAs(OF_USER, options, body)).rejects.toThrow(InputError);
  const {verdict, findings} = await runAs(SHIPPED, options, body);
  expect([verdict, findings]).toMatchObject([
    'unknown',
    [{rule: 'case-mistake', message: expect.stringContaining(text)}],
  ]);
});

test('the mistake of a shipped case that runs alone is no bad input either', async () => {
  expect(await runAs(SHIPPED, {}, wrongArgument, false)).toMatchObject({verdict: 'unknown'});
});

test('a limit of the computer is no mistake of a shipped case', async () => {
  const limited: CaseBody = () => Promise.reject(new HostLimit('ulimit -v is too low'));
  await expect(runAs(SHIPPED, {}, limited)).rejects.toThrow(HostLimit);
});
