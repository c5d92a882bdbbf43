// Failures whose cause is easy to get wrong: fixed bugs that no list has, new defects in the code of a known bug, and fixes that help in part.

import {expect, test, vi} from 'vitest';
import {THE_CAUSE} from '../../reports/story/cause-text.ts';
import {storyLines} from '../../reports/story/story-text.ts';
import {parsePlan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {NEWEST_35, NEWEST_37} from '../../server-core/release/testing/newest.ts';
import type {Explanation} from '../explain.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {causeOf} from '../story/cause-of.ts';
import {
  CUT_RECORD,
  explainPlan,
  LEASES_IN_SNAPSHOT,
  LOST_PEER_URL,
  STALLED_LEADER,
  TRANSACTIONS,
  withHalfFix,
  withLostLeases,
  withStrippedDeletes,
} from '../testing/misleading-failures.ts';
import {failedRunIn, withFirstFinding} from './failure.ts';
import {movedPlan} from './other-release.ts';
import {planRepeatable} from './plan-runs.ts';
import {prove} from './proof.ts';
import {variantsOf} from './variants.ts';

vi.setConfig({testTimeout: 600_000});

const textOf = ({story}: Explanation) => storyLines(story, {reproduce: ''}).join('\n');

function verdictOn(to: string, {small}: Explanation) {
  const plan = movedPlan(parseRecordedPlan(small.plan, 'small'), {from: '3.4.10', to});
  return plan && runPlan(plan, {seed: small.seed}).record.verdict;
}

test('an exit with --unsafe-no-fsync is fixed in 3.4.16', async () => {
  const explained = await explainPlan(CUT_RECORD, 1);
  expect(textOf(explained)).toMatch(/\nFixed in 3\.4\.16 by commit 94634fc25 \(wal\/wal\.go: sync\): .*\nProof: /);
  expect([verdictOn('3.4.15', explained), verdictOn('3.4.16', explained)]).toEqual(['violation', 'ok']);
});

test('a lost peer URL is fixed in 3.4.16, and its small case loses the finding that every release has', async () => {
  const explained = await explainPlan(LOST_PEER_URL, 1);
  expect(explained.failure).toMatchObject({cure: {release: '3.4.16', change: '94634fc25'}, certainty: 'proven'});
  expect(explained.small.findings.map(({rule}) => rule)).toEqual(['other-members-too-long']);
  expect(verdictOn(NEWEST_35, explained)).toBe('ok');
});

test('a new defect in the code of #18667 does not get that number', async () => {
  const explained = await withStrippedDeletes(() => explainPlan(TRANSACTIONS, 15));
  expect(explained.story.cause).toMatchObject({kind: 'new', certainty: 'unknown'});
  expect(textOf(explained)).toContain('removeNeedlessRangeReqs');
  expect(textOf(explained)).not.toMatch(/18667|ixed in/);
  // The harm is added to the first finding.
  expect(explained.small.findings[0]?.rule).toBe('keys-differ');
  expect(explained.story.second?.role).toBe('harm');
});

test('leases that differ after a snapshot stay the failure', async () => {
  const {story, small} = await withLostLeases(() => explainPlan(LEASES_IN_SNAPSHOT, 5));
  expect(small.findings[0]?.message).toMatch(/^the leases differ/);
  expect(story.guarantee.check).toBe('state-agreement');
  expect(story.cause).toMatchObject({kind: 'new', alsoIn: expect.arrayContaining([NEWEST_37])});
  expect(story.variants).toContainEqual(
    expect.objectContaining({change: 'without a snapshot every 5 entries', failed: 0}),
  );
});

test('a fix that leaves a failure is possibly the cause, in the text and in the table', () =>
  withHalfFix(async () => {
    const traffic = {...STALLED_LEADER.traffic, workloads: {leaseHolders: 5}};
    const plan = parsePlan({planVersion: 1, ...STALLED_LEADER, traffic}, 'plan');
    const failed = failedRunIn(runPlan(plan, {seed: 1}).record, plan);
    if (failed === undefined) throw new Error('the run does not fail');
    const run = planRepeatable(withFirstFinding(failed));
    const suspected = {
      cure: {kind: 'fixes', ids: ['15247'], needs: [], evidence: 'likely'},
      certainty: 'possible',
    } as const;
    const sample = {runs: 6, failing: [0, 1, 2, 3, 4, 5]};
    // With the fix, the third and the sixth seed still fail. Two of six are too many for that bug; one of five is not.
    expect((await prove(run, suspected, sample, UNLIMITED)).diagnosis.certainty).toBe('unknown');
    const verdict = await prove(run, suspected, {runs: 5, failing: [0, 1, 2, 3, 4]}, UNLIMITED);
    const failure = verdict.diagnosis;
    expect(causeOf(failure)).toMatchObject({
      ids: ['15247'],
      certainty: 'possible',
      doubt: expect.stringContaining('with its fix too'),
    });
    expect(failure.act?.change).toBe('15247');
    // The table needs six seeds that fail.
    const rows = variantsOf({...verdict, sample, cured: {...verdict.cured, runs: 6}});
    expect(rows.map(({failed}) => failed)).toEqual([6, 1]);
    expect(rows.filter(({note}) => note === THE_CAUSE)).toEqual([]);
  }));

test('a run that continues lists the write that was lost at its first finding', () => {
  const fields = {
    cluster: {memberCount: 1, release: '3.4.20'},
    world: {fsyncUsMin: 500, fsyncUsSpread: 100, linkLatencyUsMin: 50, linkLatencyUsSpread: 50},
    traffic: {clientCount: 1, keyCount: 1, operationsPerSecond: 10},
    faults: [
      {
        kind: 'power-off-before-fsync',
        atUs: 1_500_000,
        durationUs: 500_000,
        target: {who: 'all'},
        file: 'wal',
        afterWrites: 1,
      },
    ],
    safetyUs: 2_900_000,
  };
  const rulesOf = (seed: number, continues: boolean) =>
    runPlan(parsePlan({planVersion: 1, ...fields, continues}, 'plan'), {seed}).record.findings.map(({rule}) => rule);
  const seed = Array.from({length: 20}, (_, at) => at + 1).find((one) =>
    rulesOf(one, false).includes('write-lost-by-member'),
  );
  expect(seed && rulesOf(seed, true)[0]).toBe('write-lost-by-member');
});
