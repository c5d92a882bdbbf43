// A failed expectation names both values and the line of the case: the case is often all that a reader has.
import assert from 'node:assert/strict';
import {expect, test} from 'vitest';
import type {CaseRun} from '../api/case.ts';
import {outcomeOf} from './outcome.ts';

function reasonOf(check: () => void): string {
  // As for a case (import-case.ts): with source maps, assert.ok() of Node 26 throws a TypeError.
  const hasSourceMaps = process.sourceMapsEnabled;
  process.setSourceMapsEnabled(false);
  try {
    check();
  } catch (failure) {
    if (failure instanceof Error)
      failure.stack = failure.stack?.replaceAll(/outcome\.test\.ts[^:]*/g, 'my.case.ts') ?? '';
    return outcomeOf({failure, findings: [], virtualUs: 0} as unknown as CaseRun, {}).reason;
  } finally {
    process.setSourceMapsEnabled(hasSourceMaps);
  }
  throw new Error('the check did not fail');
}

test.each([
  [() => assert.equal(2, 1), /^expected 1, received 2 \(my\.case\.ts:\d+\)$/],
  [() => assert.deepEqual([{key: 'a'}], []), /^expected \[\], received \[ \{ key: 'a' \} \] \(my\.case\.ts:\d+\)$/],
  [() => assert.ok(Number('0')), /\(my\.case\.ts:\d+\)$/],
  [() => assert.equal(2, 1, 'one key is left'), /^one key is left/],
])('%s', (check, expected) => {
  expect(reasonOf(check)).toMatch(expected);
});
