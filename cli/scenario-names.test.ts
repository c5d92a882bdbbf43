// What `all` means with options that not every scenario takes.
import {expect, onTestFinished, test, vi} from 'vitest';
import {scenarioNames} from './scenario-names.ts';

test('all with --release has the scenarios of one release, and names the others', () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => printed.mockRestore());
  const options = {seed: 1, overrides: [{path: 'cluster.release', value: '3.5.33'}]};
  const names = scenarioNames(['all'], options);
  expect(names).toEqual(expect.arrayContaining(['swarm', 'replace-all-members', 'v2-clients']));
  expect(names).not.toContain('rolling-upgrade');
  expect(printed).toHaveBeenLastCalledWith(expect.stringMatching(/cannot run with these options.*: rolling-upgrade, /));
  // It reports the mistake itself then.
  expect(scenarioNames(['all,rolling-upgrade'], options)).toContain('rolling-upgrade');
});
