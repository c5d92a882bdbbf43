// `demo` reports an error of etcdsim as what it is.
import {expect, test, vi} from 'vitest';
import {demoCommand} from './demo-command.ts';

vi.mock('../../runs/jobs/run-job.ts', async (original) => ({
  ...(await original()),
  runJob: async () => ({verdict: 'error', findings: [{kind: 'error', message: 'x is not a function', stack: 'at y'}]}),
}));

test('an error in a run ends the demo with its message and stack trace', async () => {
  vi.spyOn(console, 'log').mockImplementation(() => {});
  await expect(demoCommand()).rejects.toMatchObject({message: 'x is not a function', stack: 'at y'});
});
