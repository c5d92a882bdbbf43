// A difference from the model fails a campaign without a baseline only if --fail-on difference has made it a violation.
import {expect, test} from 'vitest';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeSpec} from '../testing/fake-shards.ts';
import {CampaignCauses} from './campaign-causes.ts';

const DIFFERENCE = {rule: 'response-differs', check: 'model', message: 'it differs', expectation: 'KV/Range count'};

test.each([
  [{verdict: 'ok', differences: [DIFFERENCE]}, 0],
  [{verdict: 'violation', findings: [DIFFERENCE]}, 1],
])('a run with %j gives %i causes that fail the job', (result, count) => {
  const spec = fakeSpec({seeds: {first: 1, last: 1}});
  const accepted = new AcceptedFailures();
  const causes = new CampaignCauses({out: 'out', spec, program: 'etcdsim', state: NO_STATE, accepted, failOn: 'any'});
  causes.add({run: `${spec.targets[0].scenario}/1`, seconds: 1, ...result});
  const task = causes.take(60, {explains: false});
  if (task !== undefined) causes.finish(task, {kind: 'attribute', diagnosis: {certainty: 'unknown'}, hasOther: false});
  expect([causes.found.causes.length, causes.failingCount]).toEqual([1, count]);
});
