// Whether the findings of an experiment fail the job, or only say that behaviour has changed.
import {expect, test} from 'vitest';
import {signatureOf} from '../../../history/findings/same-failure.ts';
import {isOnlyChanged} from './part-search.ts';

test('changed behaviour stays that beside a failure that the baseline has too', () => {
  const changed = {check: 'baseline-outcomes', rule: 'changed-outcome', message: 'a field differs'};
  const stale = {check: 'linearizability', rule: 'stale-read', message: 'a read is stale'};
  expect(isOnlyChanged([changed, stale], new Set([signatureOf(stale)]))).toBe(true);
  expect(isOnlyChanged([changed, stale], new Set())).toBe(false);
});
