// runs/testing/made-up-campaign.ts: the results of a campaign whose runs have the findings that a test gives them.

import {type Identity, identityOf, signatureOf} from '../../history/findings/same-failure.ts';
import type {CampaignReport} from '../../reports/campaign/campaign-report.ts';
import type {CampaignCauses} from '../causes/campaign-causes.ts';
import {AcceptedFailures} from '../results/accepted-failures.ts';
import {CampaignResults} from '../results/campaign-results.ts';
import type {CampaignSpec} from '../spec.ts';
import {NO_STATE} from '../state/state.ts';
import {fakeFile, fakeLines, fakeSpec} from './fake-shards.ts';

const BUILD = {sha256: 'ab'.repeat(32), version: '3.4.20'};
export const BASELINE = {build: BUILD, release: '3.4.20', replaces: '3.4.20', changed: []};

interface MadeUpRun {
  readonly findings: readonly Identity[];
  /** Those that the baseline has with the same seed. */
  readonly old?: readonly Identity[];
}

interface MadeUpOptions {
  readonly accept?: readonly string[];
  readonly baseline?: CampaignSpec['baseline'];
}

/** `runs`: those of the first seeds. All others pass. */
export function madeUpCampaign(
  runs: readonly MadeUpRun[],
  {accept = [], baseline}: MadeUpOptions = {},
): {readonly causes: CampaignCauses; readonly report: () => CampaignReport} {
  const spec = fakeSpec({baseline});
  const results = new CampaignResults({
    ...{out: '.', spec, state: NO_STATE, stateFolder: undefined, program: 'etcdsim', command: ''},
    failOn: baseline === undefined ? 'any' : 'new',
    accepted: new AcceptedFailures(accept),
    local: baseline && {baseline: {...BUILD, file: 'etcd'}},
  });
  for (const [at, line] of [...fakeLines(spec, (seed) => runs[seed - 1]?.findings[0])].entries()) {
    const {findings, old = []} = runs[at] ?? {};
    const twin = baseline && {verdicts: Object.fromEntries(old.map((one) => [signatureOf(one), 'old' as const]))};
    results.add(
      findings === undefined
        ? line
        : {...line, findings: findings.map(identityOf), ...(twin && {twin}), executesChange: true},
    );
  }
  return {causes: results.causes, report: () => results.report(fakeFile(spec))};
}
