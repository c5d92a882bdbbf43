// What `run` prints about a case whose code has failed.
import {expect, test} from 'vitest';
import {excused} from '../../history/findings/excuse.ts';
import {finding} from '../../history/findings/finding.ts';
import {runLines} from './print-run.ts';

const job = {scenario: 'my.case.ts', seed: 1, overrides: [], program: 'etcdsim'};
const failed = finding('case-failed', {thrown: 'deadline exceeded', source: 'my.case.ts:4'});

function linesAbout(one) {
  const failureLines = ['my.case.ts:4:3: deadline exceeded'];
  const result = {...job, verdict: one.kind, findings: [one], failureLines, operationCount: 1, simulatedUs: 1};
  return runLines(result, job, undefined).filter((line) => line.includes('deadline exceeded'));
}

test('the failure is said once', () => expect(linesAbout(failed)).toHaveLength(1));

test('the reason for the verdict `unknown` is said too', () => {
  const busy = excused(failed, {name: 'busy-computer', description: 'this computer is too busy'});
  expect(linesAbout(busy).at(-1)).toBe('expectation: deadline exceeded; this computer is too busy');
});
