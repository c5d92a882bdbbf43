// The benchmark really puts a bug back into a release that has its fix.
import {expect, test} from 'vitest';
import {ROOT} from '../../source-files.ts';
import {trialInProcess} from './model.ts';

test('the first audit of users finds a bug of permissions', async () => {
  // A trial always finishes its first run.
  const {found, runCount} = await trialInProcess({
    checkout: ROOT,
    id: 'test',
    scenarios: ['audit-users'],
    cpuSeconds: 0,
    bugs: ['CVE-2026-33413'],
  });
  expect(runCount).toBe(1);
  expect(Object.keys(found)).toEqual(['CVE-2026-33413']);
});
