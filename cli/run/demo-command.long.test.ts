// `demo` is green only if it has found its bug.
import {expect, test, vi} from 'vitest';
import {EXIT_ERROR, EXIT_OK} from '../exit-code.ts';
import {demoCommand} from './demo-command.ts';
import {runCommand} from './run-command.ts';

vi.mock('./run-command.ts', () => ({runCommand: vi.fn()}));

test('an error of the run, or a pass, is an error of the demo', async () => {
  vi.spyOn(console, 'log').mockImplementation(() => {});
  runCommand.mockResolvedValueOnce(EXIT_ERROR).mockResolvedValueOnce(EXIT_OK);
  expect(await demoCommand()).toBe(EXIT_ERROR);
  await expect(demoCommand()).rejects.toThrow('the run of the demo fails');
});
