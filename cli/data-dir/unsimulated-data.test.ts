// An assertion that a user's data trips is no verdict about etcd, and no crash.
import {rmSync} from 'node:fs';
import {dirname} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {InvariantError} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import {walkFailureOf} from '../../deployment/steps/failure.ts';
import {simulatorFailure} from '../../library/run/outcome.ts';
import {orUndecided} from './unsimulated-data.ts';

test('an assertion in a run on data is UNDECIDED, and bad input stays bad input', async () => {
  const [log, error] = ['log', 'error'].map((name) => vi.spyOn(console, name).mockImplementation(() => undefined));
  onTestFinished(() => void vi.restoreAllMocks());
  const findings = [simulatorFailure(new InvariantError('the term falls'), 0)];
  const run = async () => walkFailureOf({verdict: 'error', findings}, undefined, {stage: 1, done: 0});
  expect(await orUndecided(run, {}, {})).toBe(3);
  expect(log.mock.calls[0][0]).toMatch(/^UNDECIDED\. etcdsim cannot simulate this data \(.*the term falls/);
  rmSync(dirname(/^Please report it with this file: (.*)$/.exec(error.mock.calls[0][0])[1]), {recursive: true});
  await expect(orUndecided(() => Promise.reject(new InputError('no such file')), {}, {})).rejects.toThrow(InputError);
});
