// A campaign on binaries says if it had no second minor for upgrades and downgrades.
import {expect, test} from 'vitest';
import {buildOverride} from '../../history/overrides.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeSpec} from '../testing/fake-shards.ts';
import {AcceptedFailures} from './accepted-failures.ts';
import {CampaignResults} from './campaign-results.ts';

test.each([
  [['3.8.0-alpha.0'], 'search', /^No upgrade or downgrade was tested.* add --binary previous/],
  [['3.7.4', '3.7.5'], 'search', /^No upgrade from another minor and no downgrade was tested/],
  [['3.7.5', '3.8.0-alpha.0'], 'search', /^$/],
  [['3.7.5'], 'healthy', /^$/],
  [[], 'search', /^$/],
])('with the binaries %j, the warnings of %s are %s', (versions, scenario, expected) => {
  const overrides = versions.map((version) => buildOverride(version, {file: 'etcd', sha256: version, version}));
  const spec = fakeSpec({overrides, targets: [{scenario}]});
  const options = {out: '.', spec, state: NO_STATE, program: 'etcdsim', command: '', accepted: new AcceptedFailures()};
  expect(new CampaignResults(options).report(fakeFile(spec)).trust.warnings.join()).toMatch(expected);
});
