// What runs without a verdict mean for a review.
import {expect, test} from 'vitest';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {AcceptedFailures} from './accepted-failures.ts';
import {CampaignResults} from './campaign-results.ts';

test.each([
  [1, {}, 'undecided'],
  [5, {isAlsoUnknown: true}, 'passed'],
  [6, {isAlsoUnknown: true}, 'undecided'],
])('%i of 100 runs without a verdict, of which the baseline says %j, leave it %s', (count, twin, expected) => {
  const build = {sha256: 'a', version: '3.4.20', commit: 'a'.repeat(9)};
  const baseline = {build, release: '3.4.20', replaces: '3.4.20', changed: []};
  const spec = fakeSpec({baseline, seeds: {first: 1, last: 100}});
  const common = {out: '.', program: 'etcdsim', command: '', state: NO_STATE, stateFolder: undefined};
  const results = new CampaignResults({...common, spec, failOn: 'new', accepted: new AcceptedFailures()});
  for (const [at, line] of [...fakeLines(spec, () => undefined)].entries())
    results.add(at < count ? {...line, verdict: 'unknown', message: 'gave up', findings: [STALE], twin} : line);
  expect(results.report(fakeFile(spec)).outcome).toBe(expected);
});
