// An answer with steps fits one screen of a terminal.
import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {expect, onTestFinished, test, vi} from 'vitest';
import {temporaryFolder} from '../../deployment/files/temporary-folder.ts';
import {screenLines} from './steps-output.ts';

const numbered = (name, length) => Array.from({length}, (_, at) => `${name} ${at + 1}`);

test.each([
  [200, 12, 0, 'step 12'],
  [3, 45, 0, 'step 45'],
  [200, 200, 15, 'reason 19'],
])('%i reasons and %i steps after %i lines still show %s', (reasonCount, stepCount, usedCount, line) => {
  const folder = temporaryFolder();
  const script = {path: join(folder, 'steps.sh'), list: numbered('step', stepCount), usage: numbered('usage', 4)};
  const lines = screenLines(script, numbered('reason', reasonCount), ['everything'], usedCount);
  expect(usedCount + lines.length).toBeLessThan(60);
  expect(lines).toEqual(expect.arrayContaining(['reason 1', 'step 1', 'usage 4', line]));
  expect(readFileSync(join(folder, 'steps.txt'), 'utf8')).toBe('everything\n');
});

test('if the answer cannot be saved, the terminal gets all of it', () => {
  const error = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => error.mockRestore());
  const script = {path: join(import.meta.filename, 'steps.sh'), list: [], usage: []};
  expect(screenLines(script, ['verdict'], ['everything'])).toEqual(['everything']);
  expect(error).toHaveBeenCalledWith(expect.stringContaining('add --out'));
});
