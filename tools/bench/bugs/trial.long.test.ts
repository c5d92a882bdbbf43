// The benchmark really puts bugs back into current releases, which have none of these.
import {expect, test} from 'vitest';
import {ROOT} from '../../source-files.ts';
import {trialInProcess} from './model.ts';

test('the first audit of users finds bugs of permissions', async () => {
  // A trial always finishes its first run.
  const {found, runCount} = await trialInProcess({
    checkout: ROOT,
    id: 'test',
    scenarios: ['audit-users'],
    cpuSeconds: 0,
  });
  expect(runCount).toBe(1);
  expect(Object.keys(found)).toContain('CVE-2026-33413');
});
