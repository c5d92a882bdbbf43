// With a baseline, a cause keeps the name of its finding, also if an experiment has blamed a deliberate defect.
import {expect, test} from 'vitest';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeLines, fakeSpec, STALE} from '../testing/fake-shards.ts';
import {CampaignCauses} from './campaign-causes.ts';
import {reportedCause} from './describe.ts';
import {entriesOf} from './entries.ts';

test('the deliberate defect has its own name', () => {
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
