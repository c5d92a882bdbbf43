// What the entry of a cause says, from tonight's runs and from the state.
import {expect, test, vi} from 'vitest';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {BASELINE, madeUpCampaign} from '../testing/made-up-campaign.ts';
import {stateOfVersion1} from '../trials/version-1.ts';
import {CampaignCauses} from './campaign-causes.ts';
import {factsOf, reportedCause} from './describe.ts';
import {entriesOf} from './entries.ts';
import {FirstLooks} from './first-looks.ts';
import {nameOfFinding} from './names.ts';

test('with a baseline, a cause keeps the name of its finding, and the deliberate defect has its own', () => {
  const baseline = {build: {sha256: 'a'}, release: '3.4.20', replaces: '3.4.20', changed: []};
  const spec = fakeSpec({seeds: {first: 1, last: 1}, plant: 'apply-twice', baseline});
  const common = {out: 'out', program: 'etcdsim', state: NO_STATE, accepted: new AcceptedFailures()};
  const causes = new CampaignCauses({...common, spec});
  for (const line of fakeLines(spec, () => STALE)) causes.add(line);
  const {found} = causes;
  found.causes[0].diagnosis = {plant: 'apply-twice', cure: {kind: 'no-defect'}, certainty: 'proven'};
  const [entry] = entriesOf({...common, spec, found});
  const {name, defect} = reportedCause(entry, {...common, found}, {date: '2026-12-03', spec});
  expect([name, defect]).toEqual(['stale-read', 'apply-twice']);
});

test('a stored severity falls if the same finding has got a lower one, and not for a milder symptom', () => {
  const refused = {check: 'audit', rule: 'audit-wrong-result', message: '', error: 'no', expectation: 'put: ok'};
  const name = nameOfFinding(refused, 'swarm');
  const own = {name, runs: [], counts: [{like: {finding: refused, findingName: name, releases: []}, count: 1}]};
  const severityAfter = (stored) => {
    const cause = {
      name,
      formerNames: [],
      title: '',
      check: 'audit',
      certainty: 'unknown',
      severity: 'data',
      findingNames: [name],
    };
    const [earlier] = stateOfVersion1(() => []).parse({causes: [{...cause, ...stored}], nights: []}).causes;
    return factsOf({name, own, resembling: [], earlier}).severity;
  };
  expect([{}, {findingNames: [name, 'stale-read']}, {severity: 'security'}].map(severityAfter)).toEqual([
    'availability',
    'data',
    'security',
  ]);
});

test('an old cause of a review gets a page too', () => {
  const {causes} = madeUpCampaign([{findings: [STALE], old: [STALE]}], {baseline: BASELINE});
  const nextPage = vi.spyOn(FirstLooks.prototype, 'nextPage');
  causes.take(600);
  const [group] = causes.found.causes;
  expect(nextPage.mock.calls.map(([, isWanted]) => isWanted(group))).toEqual([false, true]);
  nextPage.mockRestore();
});
