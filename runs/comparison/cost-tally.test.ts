// What a comparison of costs means for its campaign.
import {expect, onTestFinished, test, vi} from 'vitest';
import {fakeFile, fakeResults} from '../testing/fake-shards.ts';
import {saveProfiles} from './cost-tally.ts';

const PART = {index: 0, partCount: 1, actionCount: 2, comparedCount: 1, skipped: [], differences: []};

function reportOf(cost) {
  const results = fakeResults(['cost']);
  results.add({run: 'cost/1', releases: ['3.7.5'], verdict: 'ok', seconds: 1, cost});
  return results.report(fakeFile(results.options.spec));
}

test('a campaign does not pass if only the build has crashed while it was measured', () => {
  expect(reportOf(PART).outcome).toBe('passed');
  expect(reportOf({...PART, failure: 'm1 exited unexpectedly'})).toMatchObject({
    outcome: 'undecided',
    reason: expect.stringContaining('m1 exited unexpectedly'),
  });
});

test('a folder that takes no profiles gets a warning', () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => {});
  onTestFinished(() => printed.mockRestore());
  saveProfiles(import.meta.filename, {...PART, differences: [{profiles: {baseline: '', build: ''}}]});
  expect(printed.mock.calls).toEqual([[expect.stringContaining('warning: no profiles of costs')]]);
});
