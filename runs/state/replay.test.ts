// Which runs a small case gets in a later night, and when it has passed.
import {expect, test} from 'vitest';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {fakeSpec} from '../testing/fake-shards.ts';
import {replayEarlier} from './replay.ts';

/** A shrunk plan can have less time to recover than a new one may. */
const PLAN = {
  ...{planVersion: PLAN_VERSION, scenario: 'healthy', safetyUs: 100_000, livenessUs: 5_000_000},
  cluster: {memberCount: 1, release: '3.4.10'},
};

function replayOn(releases: string[], bugs: string[], changes = {}, ofTask = {}) {
  const small = {
    scenario: 'healthy',
    seed: 1,
    plan: PLAN,
    releases: ['3.4.10'],
    symptom: '',
    isReal: false,
    ...changes,
  };
  const spec = fakeSpec({targets: releases.map((release) => ({scenario: 'swarm', release}))});
  return replayEarlier({
    kind: 'replay',
    name: 'x',
    small,
    spec,
    local: {},
    bugs,
    folder: 'out',
    isResolved: true,
    ...ofTask,
  });
}

test.each([
  [['3.4.21', '3.5.0'], undefined],
  [['3.4.20', '3.5.16'], 'it passes, but etcd 3.4.20 has this bug'],
  [['3.5.16', '3.5.0'], 'it passes, but etcd 3.5.0 has this bug'],
])('a case of 3.4.10 for #14370 that passes on %j', async (releases, why) => {
  expect(await replayOn(releases, ['14370'])).toEqual({result: why === undefined ? 'passes' : 'not-run', why});
});

test.each([
  [{scenario: 'other.case.ts'}, 'other.case.ts is no case of this campaign'],
  [{isReal: true}, 'real binaries failed, and this campaign has none'],
])('%j is not run', async (changes, message) => {
  await expect(replayOn(['3.5.16'], [], changes)).rejects.toThrow(message);
});

test('a rare failure passes only after enough seeds, which nights add up', async () => {
  const open = {isResolved: false, inNights: {runCount: 0, failedCount: 0}};
  const trials = {runCount: 20, failedCount: 2, passedCount: 170};
  expect(await replayOn(['3.5.16'], [], {trials}, {...open, secondsMax: 0})).toEqual({
    result: 'not-run',
    why: 'too few seeds have passed',
    neededCount: 176,
    trials,
  });
  expect(await replayOn(['3.5.16'], [], {trials}, open)).toMatchObject({result: 'passes'});
});

test.each([
  [9, 'not-run'],
  [10, 'passes'],
])('a failure that has never repeated, after 300 seeds and %i nights: %s', async (quietNightCount, result) => {
  const open = {isResolved: false, inNights: {runCount: 0, failedCount: 0}, quietNightCount, secondsMax: 0};
  const trials = {runCount: 20, failedCount: 0, passedCount: 300};
  expect(await replayOn(['3.5.16'], [], {trials}, open)).toMatchObject({result});
});

test('a seed without a verdict does not keep the other seeds from resolving a cause', async () => {
  // The quorum is lost, and the verdict is unknown, unless m1 is the member that the first step has stopped.
  const steps = [{kind: 'wait-healthy'}, {kind: 'stop', member: 'follower'}, {kind: 'stop', member: 'm1'}];
  const plan = {...PLAN, cluster: {memberCount: 3, release: '3.4.10'}, steps};
  const open = {isResolved: false, inNights: {runCount: 0, failedCount: 0}};
  const trials = {runCount: 5, failedCount: 5, passedCount: 0};
  const first = {...open, secondsMax: 0};
  let seed = 1;
  while (seed < 20 && !(await replayOn(['3.5.16'], [], {plan, trials, seed}, first)).why.includes('unknown')) seed++;
  expect(seed).toBeLessThan(20);
  expect(await replayOn(['3.5.16'], [], {plan, trials, seed}, open)).toMatchObject({result: 'passes'});
});

test.each([
  [{situation: ['the kill followed a compaction']}, 'the kill followed a compaction'],
  [{reached: [{kind: 'snapshot-installed'}], situation: ['any words']}, 'a member installed a snapshot'],
])('a reproduction with %j stays open while its runs miss that', async (stored, words) => {
  const open = {isResolved: false, inNights: {runCount: 9, failedCount: 9}, quietNightCount: 1, secondsMax: 0};
  const {result, why} = await replayOn(['3.5.16'], [], stored, open);
  expect([result, why]).toEqual(['not-run', expect.stringContaining(words)]);
});
