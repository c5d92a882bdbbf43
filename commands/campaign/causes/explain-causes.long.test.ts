// `etcdsim run` groups failed runs by experiment; without time for that, by their findings.
import {mkdtempSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {planFileOverride} from '../../../history/overrides.ts';
import {LAGGING_FOLLOWERS, planText} from '../../../scenarios/testing/plans.ts';
import {runJob} from '../runs/job.ts';
import {CampaignSummary} from '../summary.ts';
import {titleOf} from './causes.ts';
import {explainCampaign} from './explain-causes.ts';

test('failures with different symptoms and one cause are one group', async () => {
  const plan = JSON.parse(planText({...LAGGING_FOLLOWERS, safetyUs: 1_000_000}));
  const started = {plant: 'stale-read', overrides: [planFileOverride('plan.json', plan)]};
  const summary = new CampaignSummary(['healthy']);
  for (let seed = 1; summary.failureCount < 2 && seed <= 20; seed++) {
    const result = await runJob({
      ...started,
      scenario: 'healthy',
      seed,
      twice: false,
      wantRecord: false,
      hasNoPage: true,
    });
    const other = [{...result.findings[0], check: 'revision-monotonic', rule: 'client-revision-went-back'}];
    if (result.verdict === 'violation')
      summary.add(summary.failureCount === 0 ? result : {...result, findings: other as never});
  }
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  const groupsWith = async (secondsLeft: number) => {
    const causes = await explainCampaign(
      {summary, out, startOf: () => started, reproduce: () => '', seeds: undefined},
      {
        stopper: {secondsLeft, isOver: secondsLeft === 0, over: new AbortController().signal},
        ...{threadCount: 1, program: 'etcdsim', warn: expect.fail, onExplanation: () => expect.fail('too little time')},
      },
    );
    return causes.map((cause) => [cause.failure && titleOf(cause), cause.runs.length]);
  };
  expect(await groupsWith(14)).toEqual([['deliberate defect stale-read', 2]]);
  expect(await groupsWith(0)).toEqual([
    [undefined, 1],
    [undefined, 1],
  ]);
});
