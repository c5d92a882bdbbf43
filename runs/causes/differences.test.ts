// A difference from the model fails a campaign without a baseline only if --fail-on difference has made it a violation.
import {expect, test} from 'vitest';
import {identitiesOf} from '../output/result-line.ts';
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

const NO_ENTRY = 'response-differs-no-entry-in-the-log';
const DENIED = 'response-differs-success-instead-of-denied';
const OF_TXN = 'response-differs-kv-txn-the-result.success';

test.each([
  [[], [`${NO_ENTRY} 1`, `${DENIED} 1`]],
  [[NO_ENTRY], [`${NO_ENTRY} accepted`, `${DENIED} 1`]],
  [[OF_TXN], [`${NO_ENTRY} 1`, `${OF_TXN} accepted`, `${DENIED} 1`]],
])('differences with one reason are one cause, and accepting %j hides no other', (lines, expected) => {
  const findings = [
    ...['KV/Put', 'KV/Txn', 'Lease/LeaseGrant'].map((rpc) => [rpc, 'no entry in the log']),
    ['KV/Put', 'success instead of denied'],
  ].map(([rpc, reason]) => ({
    ...DIFFERENCE,
    kind: 'violation',
    expectation: `${rpc} the result`,
    detail: 'success',
    reason,
  }));
  const accepted = new AcceptedFailures(lines);
  const causes = new CampaignCauses({out: 'out', spec: fakeSpec(), state: NO_STATE, accepted});
  causes.add({run: 'swarm/1', verdict: 'ok', differences: identitiesOf({verdict: 'violation', findings})});
  const found = causes.found.causes.flatMap(({name, counts}) =>
    counts.map(({like, count}) => `${name} ${like.isAccepted ? 'accepted' : count}`),
  );
  expect(found).toEqual(expected);
});
